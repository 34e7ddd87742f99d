package ruleeditor

import (
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

func TestTimedRule(t *testing.T) {
	s, v := newRuleFixture(t)
	a, ctx := s.Relay.Owner(), t.Context()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	wantSchedules := func(want int) {
		t.Helper()
		if list, err := a.Schedules(ctx); err != nil || len(list) != want {
			t.Fatalf("schedules = %+v, %v; want %d", list, err, want)
		}
	}
	create := func(name string) {
		v.Create(nil)
		s.set("Name", name)
		s.set("When", "At a set time")
	}
	edit := func() {
		r, err := Load(ctx, a, s.saved)
		must(r, err)
		v.Edit(r)
	}

	create("Wake up ⏰")
	s.set("Time", "6:45")
	uitest.WantText(t, v.Content, "Next runs")
	s.mustSave()
	edit()
	uitest.WantText(t, s.row("Time"), "06:45")
	s.set("Repeat", "At an interval")
	s.set("Every", "200 ms")
	s.mustSave()
	wantSchedules(1)
	s.WaitFor("a notification", func() bool {
		notices, err := a.Notifications(ctx, 0)
		return err == nil && len(notices) > 0 && notices[0].Title == "Wake up ⏰"
	})

	// Another trigger makes the schedule unnecessary.
	edit()
	s.set("When", "An event")
	s.set("Event type", "sunrise")
	s.mustSave()
	wantSchedules(0)

	// Archiving deletes the schedule, unless another rule uses it.
	create("shared")
	s.mustSave()
	shared := s.saved
	create("alone")
	s.mustSave()
	must(nil, Archive(ctx, a, s.saved))
	wantSchedules(1)
	must(a.PutRule(ctx, admin.StreamRef{Name: "clock"}, `{name: other, then: {action: worker}, when: {filter: `+string(tickFilter("shared"))+`}}`))
	must(nil, Archive(ctx, a, shared))
	wantSchedules(1)

	create("shared")
	s.tap("Save")
	uitest.WantText(t, s.row("Name"), "A schedule with this name already exists")
}
