package automations

import (
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
)

func TestTimedRuleShowsAndDeletesItsSchedule(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(`[{name: wake, every: 2h, streams: [clock]}, {name: wake, streams: [clock], then: {action: worker},
  when: {filter: {kind: all, of: [{kind: on, types: [tick]}, {kind: where, field: schedule, op: eq, value: wake}]}}}]`)
	uitest.WantText(t, v.body, "Schedule: Every 2 hours.")
	uitest.TapText(t, v.body, "Archive…")
	uitest.WantText(t, s.Dialog(), "switch the device off")
	s.TapDialog("Archive")
	v.selectTab(tabSchedules)
	s.Drain()
	uitest.WantText(t, v.body, "No schedules yet")
}

func TestRuleForOtherEventsHidesScheduleOfSameName(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(`[{name: desk, every: 2h, streams: [clock]},
  {name: desk, streams: [clock], then: {action: worker}, when: {filter: {kind: on, types: [ticket.opened]}}}]`)
	uitest.WantText(t, v.body, "ticket.opened")
	uitest.WantNoText(t, v.body, "Schedule:")
}

// A schedule can be created from a template, edited and deleted.
func TestSchedules(t *testing.T) {
	s, v := openAutomations(t)
	v.selectTab(tabSchedules)
	s.Drain()
	uitest.WantText(t, v.body, "No schedules yet")
	test.Tap(v.add)
	uitest.TapText(t, v.body, "Save")
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.body, "every-morning", "Next tick", "07:00")
	next := v.schedules.next.Text
	test.Tap(uitest.FindButton(t, v.schedules.detail, "Edit"))
	s.SetSource(`{"name": "every-morning", "cron": "0 77 * * *", "streams": ["house"]}`)
	uitest.TapText(t, v.body, "Save")
	s.Drain()
	uitest.WantText(t, v.body, "1 problem", "cron")
	s.SetSource(`{"name": "every-morning", "every": "PT90M", "streams": ["house"]}`)
	uitest.TapText(t, v.body, "Save")
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.body, v.schedules.all[0].Summary, "house")
	if v.schedules.next.Text == next {
		t.Errorf("next tick is still %s", next)
	}
	test.Tap(uitest.FindButton(t, v.schedules.detail, "Delete…"))
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Delete"))
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.body, "No schedules yet")
}
