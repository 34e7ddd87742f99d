package ruleeditor

import (
	"fmt"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

func TestNotesDroppedTick(t *testing.T) {
	now := time.Date(2027, 1, 1, 7, 10, 0, 0, time.UTC)
	eight := now.Add(50 * time.Minute)

	for _, test := range []struct {
		text  string
		next  time.Time
		drops bool
	}{
		{`{"name": "off", "cron": "0 8 * * *", "every": null}`, eight.Add(23 * time.Hour), true},
		{`{"name": "off", "cron": "0 8 * * *", "every": null}`, eight.Add(time.Hour), false},
		{`{"name": "off", "cron": null, "every": "PT1H"}`, eight.Add(23 * time.Hour), false},
	} {
		change := tickChange{next: []time.Time{test.next}}
		change.compare(admin.Schedule{Text: test.text, Next: eight}, now)
		if change.dropped.Equal(eight) != test.drops {
			t.Errorf("%+v: dropped = %v", test, change.dropped)
		}
	}
}

// Both editors ask before a device loses a tick, and neither asks for a reminder.
func TestAsksBeforeDroppingTick(t *testing.T) {
	url, _ := startReceiver(t)
	s, v := newRuleFixture(t)
	soon, passed := time.Now().Add(50*time.Minute), time.Now().Add(-10*time.Minute)
	const question = "Save, although a device may stay on?"
	create := func(name string) {
		v.Create(nil)
		s.set("Name", name)
		s.set("When", "At a set time")
		s.set("Time", soon.Format("15:04"))
	}
	move := func() {
		s.reopen(v)
		s.set("Time", passed.Format("15:04"))
		s.wantPreview("This change drops the tick on " + soon.Format("Mon 15:04"))
	}

	create("heater off")
	s.set("Then", "Call a webhook")
	s.set("URL", url)
	s.set("Method", "PUT")
	s.tap("Send test")
	s.TapDialog("Allow")
	s.mustSave()
	move()
	s.tap("Save")
	uitest.WantText(t, s.Dialog(), question, "“heater off”")
	s.TapDialog("Cancel")

	create("reminder")
	s.mustSave()
	move()
	s.mustSave()

	saved := false
	schedules := NewSchedule(s.Env, Callbacks{Exists: func(admin.RuleRef) bool { return false }, OnSaved: func(admin.RuleRef) { saved = true }, OnClose: func() {}})
	s.Show(schedules.Content, func() {})
	schedules.Edit(admin.Schedule{
		Space: house.Space, Name: "heater off",
		Text: fmt.Sprintf("{name: heater off, streams: [clock], cron: '%d %d * * *'}", passed.Minute(), passed.Hour()),
	})
	s.Drain()
	schedules.submit()
	s.Drain()
	uitest.WantText(t, s.Dialog(), question)
	s.TapDialog("Save anyway")
	if !saved {
		t.Error("the schedule was not saved")
	}
}
