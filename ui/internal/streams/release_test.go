package streams

import (
	"context"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func TestReleaseErasedNames(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"diary", "notes"} {
		err := relay.Edit(t.Context(), dir, func(editor admin.StoppedEditor) error {
			return editor.EraseStream(t.Context(), admin.StreamRef{Space: "default", Name: name})
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	h := screentest.NewIn(t, dir)
	s := screentest.Open(h, New(h.Env))
	s.Reload()

	test.Tap(uitest.FindButton(t, s.View.content, "More"))
	s.TapMenu("Release the name “diary”…")
	s.TapDialog("Release name")
	s.Write("diary", "one")
	s.Reload()

	widgets.ShowMenu(s.View.filter, s.View.listActions()...)
	s.TapMenu("Release the name “notes”…")
	s.TapDialog("Release name")
	s.Write("notes", "one")
	s.Reload()
	if len(s.View.releaseActions()) > 0 {
		t.Errorf("still blocked: %v", s.View.erased)
	}
}

// releaseSpy records the released names.
type releaseSpy struct {
	admin.Owner
	names []string
}

func (r *releaseSpy) ReleaseStream(_ context.Context, name admin.StreamRef) error {
	r.names = append(r.names, name.Name)
	return nil
}

func TestReleaseAfterErasing(t *testing.T) {
	s := newFixture(t)
	s.Write("diary", "one")
	new(recordingEraser).open(s, "diary")
	uitest.FindAll[*widgets.Entry](s.Dialog())[0].SetText("diary")
	s.TapDialog("Erase and restart")

	restarted := &releaseSpy{Owner: s.Env.Owner}
	s.Env.Owner = restarted
	s.TapDialog("Release the name…")
	uitest.WantText(t, s.Dialog(), "will upload their data again")
	s.TapDialog("Release name")
	if len(restarted.names) != 1 || restarted.names[0] != "diary" {
		t.Errorf("released %q", restarted.names)
	}
}
