package ruleeditor

import (
	"slices"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestFormOffersAQuietType(t *testing.T) {
	needtest.Long(t, "publishes more events than one scan reads")
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"bell","data":{"button":"front"}}`)
	const batch = 100
	for range shell.FacetScanLimit/batch + 1 {
		s.Publish(slices.Repeat([]string{`{"type":"plug"}`}, batch)...)
	}

	wantSample := func() {
		t.Helper()
		s.WaitFor("the bell's fields", func() bool { return slices.Equal(v.ruleForm.samples.values("data.button"), []string{"front"}) })
	}
	v.CreateFor(house, "bell") // the type is known before the scan finds it
	wantSample()

	v.Create(nil)
	s.choose(v.ruleForm.streams, "house")
	s.choose(v.ruleForm.types, "bell")
	wantSample()
}

func TestOpenListGainsTypes(t *testing.T) {
	s, v := newRuleFixture(t)
	v.Create(nil)
	s.Drain()

	types := v.ruleForm.types
	test.Tap(types.ActionItem.(*widgets.Button))
	menu := s.Canvas.Overlays().Top()
	uitest.WantText(t, menu, "No suggestions yet")

	types.Note = "Looking for more…"
	types.Suggest(nil)
	uitest.WantText(t, menu, types.Note)

	types.Note = ""
	types.Suggest([]string{"doorbell"})
	uitest.WantText(t, menu, "doorbell")
	uitest.WantNoText(t, menu, "Looking")
}

func TestTypingInTheOpenStreamList(t *testing.T) {
	s, v := newRuleFixture(t)
	for _, name := range []string{"garden", "house", "greenhouse"} {
		stream := admin.StreamRef{Space: "default", Name: name}
		if _, err := s.Env.Owner.PublishEvent(t.Context(), stream, `{"type":"bell"}`); err != nil {
			t.Fatal(err)
		}
	}
	v.Create(nil)
	s.Drain()

	streams := v.ruleForm.streams
	for typed, want := range map[string]string{"gre": "greenhouse", "house": "house", "cellar": "cellar"} {
		test.Tap(streams.ActionItem.(*widgets.Button))
		uitest.WantText(t, s.Dialog(), "garden")
		test.Type(s.Canvas.Focused(), typed)
		uitest.WantNoText(t, s.Dialog(), "garden")

		s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
		if streams.Text != want || s.Canvas.Focused() != streams {
			t.Errorf("after %q: got %q and the keyboard at %T, want %q", typed, streams.Text, s.Canvas.Focused(), want)
		}
	}
}
