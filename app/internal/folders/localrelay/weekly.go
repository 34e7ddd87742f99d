package localrelay

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/input"
	"hearth/internal/data/appstate"
	"hearth/relay/client"
)

const (
	weeklyFile = "weekly.json" // in the state directory
	week       = 7 * 24 * time.Hour

	// weeklyRetry is the time between checks for a due clean-up, and so between attempts.
	weeklyRetry = time.Hour
)

type weeklyState struct {
	Keep time.Duration `json:"keep_ns"`
	Last time.Time     `json:"last"` // when the period was last applied

	// Unambiguous is false up to release 0.11, which saved "--keep 6m" as six minutes.
	Unambiguous bool `json:"unambiguous"`
}

// checkPeriod fails if the period has minutes that the owner may have meant as months.
func (s *weeklyState) checkPeriod() error {
	hasMinutes := s.Keep%time.Minute == 0 && s.Keep%time.Hour != 0
	if s.Unambiguous || !hasMinutes {
		return nil
	}
	return cause.New("its period is "+input.SpellDuration(s.Keep)+", but months may have been meant", `set it again with "hearth cleanup DIR --keep PERIOD --weekly"`)
}

// readWeekly returns nil if no period is saved.
func readWeekly(state string) (*weeklyState, error) {
	var saved weeklyState
	found, err := appstate.ReadRequired(state, weeklyFile, &saved)
	if err != nil || !found {
		return nil, err
	}
	return &saved, nil
}

// WeeklyPeriod returns the period that is saved in a state directory. It returns nil if there is
// none, or if [Weekly] does not apply it.
func WeeklyPeriod(state string) (*time.Duration, error) {
	saved, err := readWeekly(state)
	if saved == nil || saved.checkPeriod() != nil {
		return nil, err
	}
	return &saved.Keep, nil
}

// SetWeeklyPeriod saves the period for [Weekly], which first applies it in a week. A nil
// period turns the weekly clean-up off.
func SetWeeklyPeriod(state string, keep *time.Duration) error {
	if keep == nil {
		return appstate.Remove(filepath.Join(state, weeklyFile))
	}
	return appstate.WriteJSON(state, weeklyFile, weeklyState{Keep: *keep, Last: clock.Now(), Unambiguous: true})
}

// Weekly applies a folder's saved period in the background, beside its sync.
type Weekly struct {
	RelayData string                       // the data folder of the relay or link that gives the owner's rights
	OnResult  func(freed int64, err error) // called in the background after each attempt

	next    time.Time // of the next check, by the monotonic clock
	running atomic.Bool
	group   sync.WaitGroup
}

// Start begins a clean-up if one is due, and s follows a pass that has succeeded or has only
// found the relay full. Call it with each status, and the folder's current stream and key.
func (w *Weekly) Start(ctx context.Context, o foldersync.Options, s foldersync.Status) {
	synced := s.Phase == foldersync.Idle || errors.Is(s.Err, client.ErrQuota)
	if !synced || time.Now().Before(w.next) || w.running.Load() {
		return
	}
	if o.Metered != nil && o.Metered() {
		return // a clean-up copies what stays
	}

	w.next = time.Now().Add(weeklyRetry)
	w.running.Store(true)
	o.OnStatus = nil

	w.group.Go(func() {
		defer w.running.Store(false)
		var freed int64
		var notice error
		due, err := applyWeekly(foldersync.StateDir(o.Data, o.Dir), clock.Now(), func(keep time.Duration) error {
			return WithCleanup(ctx, o, w.RelayData, func(c *foldersync.Cleanup) (err error) {
				freed, notice, err = c.RunUnattended(ctx, keep)
				return err
			})
		})
		switch {
		case ctx.Err() != nil:
		case err != nil:
			w.OnResult(freed, fmt.Errorf("the weekly clean-up failed and will be retried: %w", err))
		case notice != nil:
			w.OnResult(freed, nil)
			w.OnResult(0, notice)
		case due:
			w.OnResult(freed, nil)
		}
	})
}

// Wait waits for a running clean-up.
func (w *Weekly) Wait() { w.group.Wait() }

// applyWeekly calls clean if a clean-up is due. It measures the period back from the previous
// clean-up, not from now, so that a clock that has jumped ahead since then expires nothing.
func applyWeekly(state string, now time.Time, clean func(keep time.Duration) error) (due bool, err error) {
	saved, err := readWeekly(state)
	if saved == nil {
		return false, err
	}

	elapsed := now.Sub(saved.Last)
	if elapsed >= 0 && elapsed < week {
		return false, nil
	}

	due = elapsed > 0 // a date in the future is only reset
	if due {
		if err := saved.checkPeriod(); err != nil {
			return true, err
		}
		if err := clean(saved.Keep + min(elapsed, math.MaxInt64-saved.Keep)); err != nil {
			return true, err
		}
	}

	saved, err = readWeekly(state) // the user may have changed it meanwhile
	if saved == nil {
		return due, err
	}
	saved.Last = now
	return due, appstate.WriteJSON(state, weeklyFile, saved)
}
