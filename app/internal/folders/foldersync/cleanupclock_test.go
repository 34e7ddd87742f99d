package foldersync

import (
	"testing"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

// A computer without a clock starts in the past, and misdates both the relay's entries and its own.
func TestKeepPeriodAfterStartInThePast(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	const unset = -50 * 365 * day
	for name, test := range map[string]struct{ created, replaced time.Duration }{
		"idle folder":        {created: -100 * day, replaced: unset},
		"date of the system": {created: -100 * day, replaced: -400 * day},
		"new folder":         {created: unset, replaced: unset},
	} {
		t.Run(name, func(t *testing.T) {
			defer testhook.ClockOffset.Store(0)
			testhook.ClockOffset.Store(int64(test.created))
			w, a, _ := pair(t, files{"thesis": "1"})
			restartAt := func(offset time.Duration) {
				testhook.ClockOffset.Store(int64(offset))
				w.restore(w.dir)
			}

			restartAt(test.replaced)
			f, err := a.db.file("thesis")
			check(t, err)
			a.push(entryOf(record{Path: "thesis", Vector: successor(f.head.Vector, nil, 1), Synced: clock.Now().Unix()}))

			restartAt(0)
			if plan, _ := w.runCleanup(a, computer.CleanupPolicy{Keep: new(90 * day)}); plan.Expired != 0 {
				t.Fatalf("%d versions expired right after they were replaced", plan.Expired)
			}

			// The next change dates those before it.
			a.apply(files{"note": "2"})
			syncAll(a)
			restartAt(91 * day)
			if plan, _ := w.runCleanup(a, computer.CleanupPolicy{Keep: new(90 * day)}); plan.Expired != 1 {
				t.Errorf("%d versions expired after the period, want 1", plan.Expired)
			}
		})
	}
}
