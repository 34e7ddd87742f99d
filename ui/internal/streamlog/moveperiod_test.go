package streamlog

import (
	"errors"
	"testing"
	"time"

	"fyne.io/fyne/v2/canvas"

	"hearth/internal/base/testhook"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

var midnight = time.Date(2026, 6, 15, 0, 0, 0, 0, time.Local)

// newHarnessAt starts a relay and a window whose clocks show a time.
func newHarnessAt(t *testing.T, now time.Time) *screentest.Harness {
	testhook.ClockOffset.Store(int64(time.Until(now)))
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	h := screentest.New(t)
	h.Now = now
	return h
}

// pass moves the clocks of the relay and the window, and lets the window's timer tick.
func (s fixture) pass(d time.Duration) {
	s.Now = s.Now.Add(d)
	testhook.ClockOffset.Store(int64(time.Until(s.Now)))
	s.RefreshTimes()
}

// step runs the oldest background work, if there is any.
func (s fixture) step() {
	if len(s.Queue) > 0 {
		work := s.Queue[0]
		s.Queue = s.Queue[1:]
		work()
	}
}

func TestPeriodsStartAtRoundTimes(t *testing.T) {
	for _, c := range [][4]string{
		{"Europe/Berlin", "2027-01-02 18:44:59", lastHour, "Since 2 Jan 17:40"},
		{"Europe/Berlin", "2027-01-02 18:45:00", lastHour, "Since 2 Jan 17:45"},
		{"Europe/Berlin", "2026-03-29 03:12:00", lastHour, "Since 29 Mar 01:10"},
		{"Europe/Berlin", "2027-01-02 18:41:56", lastWeek, "Since 26 Dec 18:00"},
		{"Asia/Kathmandu", "2027-01-02 18:41:56", lastWeek, "Since 26 Dec 18:00"},
		{"Asia/Kathmandu", "2027-01-02 18:41:56", lastHour, "Since 2 Jan 17:40"},
	} {
		now := timeIn(t, c[0], c[1])
		if got := presetPeriod(c[2], now).label(now); got != c[3] {
			t.Errorf("at %v, %s is %q, want %q", now, c[2], got, c[3])
		}
	}
}

func TestTodayMovesAtMidnight(t *testing.T) {
	h := newHarnessAt(t, midnight.Add(-time.Hour))
	h.Publish(doors("closed")...)
	s := openLog(h)
	s.choose(allTime, today)
	if icons := uitest.FindAll[*canvas.Image](s.filter.period.remove); len(icons) != 1 {
		t.Errorf("the button that removes the period has %d icons", len(icons))
	}
	s.scroll(100)
	uitest.WantText(t, s.toolbar, "14 Jun")

	s.pass(2 * time.Hour)
	h.Publish(doors("open")[0])
	h.Reload()
	uitest.WantText(t, s.Content, "14 Jun", "60 matches", "paused")

	s.scroll(-100)
	h.Drain()
	s.wantRows(61)
	uitest.WantText(t, s.toolbar, today)
}

func TestMovingPeriodKeepsItsPlace(t *testing.T) {
	h := newHarnessAt(t, midnight)
	h.Publish(doors("closed")...)
	spy := spyOn(h)
	s := openLog(h)
	s.pass(time.Hour)
	h.Publish(doors("open")...)
	h.Reload()
	s.choose(allTime, lastHour)
	s.choose("Group by", "By type")
	s.choose("Chart", "state")
	s.scroll(600)

	spy.queries = nil
	s.pass(4 * time.Minute)
	h.Reload()
	uitest.WantText(t, s.Content, "in 120 matches")
	if len(spy.queries) > 0 {
		t.Errorf("unchanged bounds took %d scans", len(spy.queries))
	}

	spy.err = errors.New("no answer")
	s.pass(time.Minute)
	h.Drain()
	uitest.WantText(t, s.Content, "no answer", "Since 15 Jun", "in 120 matches")

	spy.err = nil
	s.RefreshTimes()
	for len(h.Queue) > 0 {
		s.step()
		uitest.WantText(t, s.list, "door 30")
		if offset := s.list.GetScrollOffset(); offset != 600 || s.charted() == 0 {
			t.Fatalf("the offset is %v, and the chart has %d values", offset, s.charted())
		}
	}
	uitest.WantText(t, s.Content, lastHour, "in 60 matches")
	uitest.WantNoText(t, s.Content, "no answer")

	s.pass(8 * 24 * time.Hour) // no value lasts this long
	h.Publish(doors("ajar")[0])
	h.Reload()
	uitest.WantText(t, s.list, "ajar")
	if offset := s.list.GetScrollOffset(); offset != 0 {
		t.Errorf("a single row has the offset %v", offset)
	}
}

// After a sleep, the timer can tick before the window has learned of the night's entries.
func TestGroupsKeepTheirPlaceOverASleep(t *testing.T) {
	h := newHarnessAt(t, midnight.Add(-time.Hour))
	h.Publish(doors("closed")...)
	s := openLog(h)
	s.choose(allTime, today)
	s.choose("Group by", "By type")
	s.scroll(600)

	s.pass(9 * time.Hour)
	h.Publish(doors("open")...)
	h.Drain()
	h.Reload()
	uitest.WantText(t, s.Content, today, "state open", "in 60 matches")
	if offset := s.list.GetScrollOffset(); offset != 600 {
		t.Errorf("the offset is %v, want 600", offset)
	}
}
