package backupcmd

import (
	"context"
	"slices"

	"hearth/relay/admin"
)

// A new incremental schedule without numbers of its own gets the recommended retention, as in the
// window. A full schedule does not get it, because each of about 21 backups would hold all files.
//
// The retention follows in a second change, because the saved destination may remember higher numbers.

// completeFolderPlan sets the retention if a change of the settings has started such a schedule.
func completeFolderPlan(ctx context.Context, o admin.Owner, before, after admin.Values) error {
	origins := []admin.Origin{after.BackupKeep.Origin, after.BackupKeepWeekly.Origin, after.BackupKeepMonthly.Origin}
	hasNumbers := slices.ContainsFunc(origins, func(origin admin.Origin) bool { return origin != admin.OriginDefault })
	if hasNumbers || hasIncrementalSchedule(before) || !hasIncrementalSchedule(after) {
		return nil
	}

	plan, err := currentPlan(ctx, o, false)
	if err != nil {
		return err
	}

	p := admin.AtLeastRecommended(plan)
	change := admin.BackupChange{BackupKeep: &p.Keep, BackupKeepWeekly: &p.Weekly, BackupKeepMonthly: &p.Monthly}
	_, err = o.Change(ctx, admin.Change{BackupChange: change})
	return err
}

func hasIncrementalSchedule(v admin.Values) bool {
	return v.BackupEvery.Value > 0 && v.BackupIncremental.Value
}

// completeBucketPlan sets the retention of a new bucket's schedule.
func completeBucketPlan(ctx context.Context, o admin.Owner) error {
	plan, err := currentPlan(ctx, o, true)
	if err != nil {
		return err
	}

	p := admin.AtLeastRecommended(plan)
	return o.ChangeOffsite(ctx, admin.OffsiteChange{Keep: &p.Keep, KeepWeekly: &p.Weekly, KeepMonthly: &p.Monthly})
}
