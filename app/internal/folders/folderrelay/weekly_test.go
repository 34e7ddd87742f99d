package folderrelay

import (
	"errors"
	"math"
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
