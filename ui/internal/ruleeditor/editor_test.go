package ruleeditor

import (
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// The form and the source stay in sync, and errors link to their lines.
func TestRuleEditor(t *testing.T) {
	s := screentest.New(t)
	s.Publish(screentest.NumberedEvents("service.error", 3)...)
	closed := false
	e := NewRule(s.Env, s.Relay.Automations(), Callbacks{
		Exists:  func(console.RuleRef) bool { return false },
		OnClose: func() { closed = true },
	})
	s.Show(e.Content, nil)
	e.Create(nil)
	s.Drain()
	if e.form.streams.Text != "house" {
		t.Errorf("default stream = %q, want house", e.form.streams.Text)
	}
	e.form.name.SetText("alarm")
	e.form.types.SetText("service.error, door.opened")
	e.form.params[actionNotify]["title"].SetText("Oh")
	s.Drain()
	uitest.WantText(t, e.source.footer, "Would have fired 3 times")
	broken := strings.Replace(e.source.text.Text, `"notify"`, `7`, 1)
	e.source.text.SetText(broken)
	s.Drain()
	uitest.WantText(t, e.panel.content, "the form cannot show")
	uitest.WantText(t, e.source.footer, "1 problem", "then.action")
	test.Tap(e.save)
	s.Drain()
	test.Tap(e.source.errors.Objects[0].(*widgets.Clickable))
	if got := e.source.text.SelectedText(); !strings.Contains(got, `"action": 7`) {
		t.Errorf("selected %q, want the action line", got)
	}
	e.source.text.SetText(strings.Replace(broken, "7", `"publish"`, 1))
	s.Drain()
	if got := widgets.SelectedValue(actionNames, e.form.action); got == actionPublish {
		t.Error("the form accepted unsupported parameters")
	}
	e.source.text.SetText(Templates[2].rule.marshal(ruleJSON{}))
	s.Drain()
	if e.form.content.Hidden || e.form.times.Text != "3" || e.form.within.Text != "5" {
		t.Errorf("form shows %q within %q, want 3 within 5", e.form.times.Text, e.form.within.Text)
	}
	test.Tap(uitest.FindButton(t, e.Content, "Rules"))
	uitest.WantText(t, s.Canvas.Overlays().Top(), "Discard changes?")
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Discard"))
	if !closed {
		t.Error("the editor is still open")
	}
}

// The form and the source stay in sync, and the preview follows both.
func TestScheduleEditor(t *testing.T) {
	s := screentest.New(t)
	var saved console.RuleRef
	e := NewSchedule(s.Env, s.Relay.Automations(), Callbacks{
		Exists:  func(ref console.RuleRef) bool { return ref == saved },
		OnSaved: func(ref console.RuleRef) { saved = ref },
		OnClose: func() {},
	})
	s.Show(e.Content, nil)
	e.Create()
	s.Drain()
	wantSource := func(want string) {
		t.Helper()
		s.Drain()
		if !strings.Contains(e.source.text.Text, want) {
			t.Errorf("%s is not in the text:\n%s", want, e.source.text.Text)
		}
	}
	e.form.clock.SetText("7:05")
	test.Tap(e.form.days[5])
	test.Tap(e.form.days[6])
	wantSource(`"cron": "5 7 * * 1-5"`)
	uitest.WantText(t, e.source.footer, "Next ticks", "07:05")
	e.form.clock.SetText("seven")
	s.Drain()
	uitest.WantText(t, e.panel.content, "Enter a time such as 07:30")
	uitest.WantNoText(t, e.source.footer, "Next ticks")
	e.form.clock.SetText("7:05")
	e.form.kind.SetSelected(tickNames[2].Name)
	e.form.cron.SetText(e.form.cron.Text + "#2")
	s.Drain()
	uitest.WantText(t, e.source.footer, "1 problem", "cron")
	e.form.kind.SetSelected(tickNames[1].Name)
	e.form.count.SetText("90")
	e.form.catchUp.SetSelected(catchUpNames[1].Name)
	e.form.streams.SetText("house")
	e.form.name.SetText("pulse")
	wantSource(`"every": "PT90M"`)
	test.Tap(e.save)
	s.Drain()
	list, err := s.Relay.Automations().Schedules(t.Context())
	if err != nil || len(list) != 1 || saved.Name != "pulse" || !slices.Equal(list[0].Streams, []string{"house"}) {
		t.Fatalf("schedules = %+v, %v; want pulse on house", list, err)
	}

	e.Edit(list[0])
	s.Drain()
	if e.form.count.Text != "90" || e.form.content.Hidden {
		t.Errorf("interval = %q, want 90", e.form.count.Text)
	}
	e.form.name.SetText("beat")
	uitest.WantText(t, e.panel.content, "“pulse” is kept")
	e.source.text.SetText(strings.Replace(e.source.text.Text, "PT90M", "P1Y", 1))
	s.Drain()
	uitest.WantText(t, e.panel.content, "the form cannot show")
	e.source.text.SetText(scheduleTemplates[1].schedule.marshal(scheduleJSON{}))
	s.Drain()
	if e.form.content.Hidden || e.form.clock.Text != "09:00" || !e.form.days[0].Title.Style.Bold || e.form.days[1].Title.Style.Bold {
		t.Errorf("time = %q, want Monday 09:00", e.form.clock.Text)
	}
}
