package localrelay

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/internal/base/clock"
)

func TestWeeklySchedule(t *testing.T) {
	const day = 24 * time.Hour
	state := t.TempDir()
	if err := SetWeeklyPeriod(state, new(30*day)); err != nil {
		t.Fatal(err)
	}
	saved, _ := readWeekly(state)
	for _, step := range []struct {
		name     string
		at, keep time.Duration // keep is 0 if no clean-up is due
		err      error
	}{
		{name: "not yet due", at: 6 * day},
		{name: "failure", at: 7 * day, keep: 37 * day, err: errors.New("offline")},
		{name: "retry", at: 8 * day, keep: 38 * day},
		{name: "just applied", at: 9 * day},
		{name: "the clock jumps ahead", at: 1008 * day, keep: 1030 * day},
		{name: "the clock is corrected", at: 10 * day},
		{name: "a week after the correction", at: 17 * day, keep: 37 * day},
		{name: "the clock jumps back", at: -1000 * day},
		{name: "the clock is corrected again", at: 18 * day, keep: 1048 * day},
		{name: "the end of time", at: math.MaxInt64, keep: math.MaxInt64},
	} {
		var got time.Duration
		due, err := applyWeekly(state, saved.Last.Add(step.at), func(keep time.Duration) error {
			got = keep
			return step.err
		})
		if got != step.keep || due != (step.keep > 0) || !errors.Is(err, step.err) {
			t.Errorf("%s: keep %v, due %v, error %v; want %v and %v", step.name, got, due, err, step.keep, step.err)
		}
	}
}

func TestWeeklyRefusesAmbiguousMinutes(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for keep, want := range map[time.Duration]bool{6 * time.Minute: false, year + 6*time.Minute: false, 0: true, time.Hour: true, year: true} {
		state := t.TempDir()
		cleans := func() (cleaned bool) {
			_, err := applyWeekly(state, clock.Now().Add(2*week), func(time.Duration) error {
				cleaned = true
				return nil
			})
			if cleaned != (err == nil) {
				t.Errorf("%v: cleaned %v, error %v", keep, cleaned, err)
			}
			return cleaned
		}

		earlier := fmt.Appendf(nil, `{"keep_ns": %d, "last": "2020-01-01T00:00:00Z"}`, keep)
		if err := os.WriteFile(filepath.Join(state, weeklyFile), earlier, 0o600); err != nil {
			t.Fatal(err)
		}
		if got := cleans(); got != want {
			t.Errorf("%v from release 0.11: cleaned %v", keep, got)
		}
		if shown, err := WeeklyPeriod(state); err != nil || (shown != nil) != want {
			t.Errorf("%v from release 0.11: period %v, error %v", keep, shown, err)
		}

		if err := SetWeeklyPeriod(state, &keep); err != nil {
			t.Fatal(err)
		}
		if !cleans() {
			t.Errorf("%v is refused after it was set again", keep)
		}
	}
}

func TestWeeklyStaysOffIfTurnedOffWhileRunning(t *testing.T) {
	state := t.TempDir()
	if err := SetWeeklyPeriod(state, new(time.Hour)); err != nil {
		t.Fatal(err)
	}
	due, err := applyWeekly(state, clock.Now().Add(2*week), func(time.Duration) error { return SetWeeklyPeriod(state, nil) })
	if keep, _ := WeeklyPeriod(state); !due || err != nil || keep != nil {
		t.Errorf("due %v, error %v, period %v", due, err, keep)
	}
}
