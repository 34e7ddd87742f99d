package foldermanager

import (
	"context"
	"slices"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/relay/admin/computer"
)

// WeeklyPeriod implements [computer.Folders].
func (m *Manager) WeeklyPeriod(dir string) (*time.Duration, error) {
	return localrelay.WeeklyPeriod(foldersync.StateDir(m.data, dir))
}

// SetWeeklyPeriod implements [computer.Folders].
func (m *Manager) SetWeeklyPeriod(dir string, keep *time.Duration) error {
	f, err := m.find(dir)
	if err != nil {
		return err
	}
	if err := localrelay.SetWeeklyPeriod(f.stateDir, keep); err != nil {
		return err
	}

	f.reportWeekly(0, nil)
	return nil
}

// PlanCleanup implements [computer.Folders].
func (m *Manager) PlanCleanup(ctx context.Context, dir string, p computer.CleanupPolicy) (result computer.CleanupPlan, err error) {
	err = m.withCleanup(ctx, dir, func(_ *folder, c *foldersync.Cleanup) error {
		plan, err := c.Plan(ctx, p)
		if err != nil {
			return err
		}

		byAge := plan
		if len(p.Purge) > 0 || p.Unfinished || p.Marked {
			byAge, err = c.Plan(ctx, computer.CleanupPolicy{Keep: p.Keep})
			if err != nil {
				return err
			}
		}

		result = computer.CleanupPlan{CleanupEffect: plan.CleanupEffect, FreesAge: byAge.Frees, BackupExpiry: c.BackupExpiry(ctx)}
		result.Run = func(ctx context.Context, progress func(done, total uint64)) (int64, error) {
			return m.runCleanup(ctx, dir, plan, progress)
		}

		result.Deleted, err = c.Deleted()
		return err
	})
	return result, err
}

func (m *Manager) runCleanup(ctx context.Context, dir string, plan foldersync.Plan, progress func(done, total uint64)) (freed int64, err error) {
	err = m.withCleanup(ctx, dir, func(f *folder, c *foldersync.Cleanup) (err error) {
		if freed, err = c.Run(ctx, plan, unsigned(progress)); err != nil {
			return err
		}

		f.reportWeekly(0, nil)
		if plan.EndsMassChanges { // the sync may not make another pass for a long time
			last := plan.MassChanges[len(plan.MassChanges)-1].Number
			f.update(func(d *computer.Folder) {
				d.MassChanges = slices.DeleteFunc(slices.Clone(d.MassChanges), func(c computer.MassChange) bool { return c.Number <= last })
			})
		}
		return nil
	})
	return freed, err
}

func (m *Manager) withCleanup(ctx context.Context, dir string, do func(*folder, *foldersync.Cleanup) error) error {
	f, o, err := m.unlock(ctx, dir)
	if err != nil {
		return err
	}

	f.cleaning.Lock()
	defer f.cleaning.Unlock()
	err = localrelay.WithCleanup(m.limited(ctx), o, m.data, func(c *foldersync.Cleanup) error { return do(f, c) })
	return reword(err)
}
