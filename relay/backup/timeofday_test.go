package backup

import (
	"testing"
	"time"
	_ "time/tzdata"
)

// Each day has one backup, also where daylight saving time skips or repeats its hour, or midnight.
func TestNextAtAcrossZoneChanges(t *testing.T) {
	for _, name := range []string{"UTC", "Europe/Berlin", "America/New_York", "America/Santiago", "America/Nuuk", "Australia/Lord_Howe"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}

		for _, at := range []string{"00:00", "01:30", "02:15", "03:00", "23:30"} {
			p := Plan{Every: day, At: at}
			last := p.nextAt(time.Date(2026, 1, 1, 12, 0, 0, 0, zone))
			var moved int
			for range 365 {
				next := p.nextAt(last)
				if gap := next.Sub(last); (gap - day).Abs() > time.Hour {
					t.Fatalf("%s, %s: %v follows %v", name, at, next, last)
				}
				if late := p.nextAt(next.Add(-time.Second)); !late.Equal(next) {
					t.Fatalf("%s, %s: a backup just before %v moves it to %v", name, at, next, late)
				}
				if next.Format(atLayout) != at {
					moved++
				}
				last = next
			}
			if moved > 1 {
				t.Errorf("%s: %d backups are not at %s, want only that of a skipped hour", name, moved, at)
			}
		}
	}
}

func TestNextAtWeekly(t *testing.T) {
	p := Plan{Every: 7 * day, At: "03:00"}
	sunday := time.Date(2026, 5, 10, 3, 0, 0, 0, time.UTC)
	for last := sunday.Add(-7 * day); last.Before(sunday); last = last.Add(5 * time.Hour) {
		if got := p.nextAt(last); !got.Equal(sunday) {
			t.Errorf("after %v: got %v, want %v", last, got, sunday)
		}
	}
}
