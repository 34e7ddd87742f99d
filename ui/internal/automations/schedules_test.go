package automations

import (
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
)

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
	uitest.WantText(t, v.body, v.schedules.all[0].Told, "house")
	if v.schedules.next.Text == next {
		t.Errorf("next tick is still %s", next)
	}
	test.Tap(uitest.FindButton(t, v.schedules.detail, "Delete…"))
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Delete"))
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.body, "No schedules yet")
}
