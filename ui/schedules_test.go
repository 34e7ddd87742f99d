package ui

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"
)

// A schedule can be created from a template, edited and deleted.
func TestSchedules(t *testing.T) {
	s, v := openAutomations(t)
	v.selectTab(tabSchedules)
	s.drain()
	wantText(t, v.body, "No schedules yet")
	test.Tap(v.add)
	test.Tap(v.schedule.save)
	s.drain()
	s.reload()
	wantText(t, v.body, "every-morning", "Next tick", "07:00")
	next := v.schedules.next.text
	test.Tap(findButton(t, v.schedules.detail, "Edit"))
	v.schedule.source.text.SetText(strings.Replace(v.schedule.source.text.Text, "0 7", "0 77", 1))
	test.Tap(v.schedule.save)
	s.drain()
	wantText(t, v.schedule.source.footer, "1 problem", "cron")
	v.schedule.source.text.SetText(strings.Replace(v.schedule.source.text.Text, "0 77", "30 8", 1))
	test.Tap(v.schedule.save)
	s.drain()
	s.reload()
	if v.schedules.next.text == next {
		t.Errorf("next tick is still %s", next)
	}
	test.Tap(findButton(t, v.schedules.detail, "Delete…"))
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Delete"))
	s.drain()
	s.reload()
	wantText(t, v.body, "No schedules yet")
}

// The form and the source stay in sync, and the preview follows both.
func TestScheduleEditor(t *testing.T) {
	s, v := openAutomations(t)
	v.selectTab(tabSchedules)
	test.Tap(v.add)
	s.drain()
	e := v.schedule
	wantSource := func(want string) {
		t.Helper()
		s.drain()
		if !strings.Contains(e.source.text.Text, want) {
			t.Errorf("%s is not in the text:\n%s", want, e.source.text.Text)
		}
	}
	e.form.clock.SetText("7:05")
	test.Tap(e.form.days[5])
	test.Tap(e.form.days[6])
	wantSource(`"cron": "5 7 * * 1-5"`)
	wantText(t, e.source.footer, "Next ticks", "07:05")
	e.form.clock.SetText("seven")
	s.drain()
	wantText(t, e.panel.content, "Enter a time such as 07:30")
	wantNoText(t, e.source.footer, "Next ticks")
	e.form.clock.SetText("7:05")
	e.form.kind.SetSelected(tickNames[2].name)
	e.form.cron.SetText(e.form.cron.Text + "#2")
	s.drain()
	wantText(t, e.source.footer, "1 problem", "cron")
	e.form.kind.SetSelected(tickNames[1].name)
	e.form.count.SetText("90")
	e.form.catchUp.SetSelected(catchUpNames[1].name)
	e.form.streams.SetText("house")
	e.form.name.SetText("pulse")
	wantSource(`"every": "PT90M"`)
	test.Tap(e.save)
	s.drain()
	s.reload()
	wantText(t, v.body, "pulse", "Every 1 hour 30 minutes.", "house")
	test.Tap(findButton(t, v.schedules.detail, "Edit"))
	s.drain()
	if e.form.count.Text != "90" || e.form.content.Hidden {
		t.Errorf("interval = %q, want 90", e.form.count.Text)
	}
	e.form.name.SetText("beat")
	wantText(t, e.panel.content, "“pulse” is kept")
	e.source.text.SetText(strings.Replace(e.source.text.Text, "PT90M", "P1Y", 1))
	s.drain()
	wantText(t, e.panel.content, "the form cannot show")
	e.source.text.SetText(scheduleTemplates[1].schedule.marshal(scheduleJSON{}))
	s.drain()
	if e.form.content.Hidden || e.form.clock.Text != "09:00" || !e.form.days[0].selected || e.form.days[1].selected {
		t.Errorf("time = %q, want Monday 09:00", e.form.clock.Text)
	}
}
