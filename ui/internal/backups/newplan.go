package backups

import (
	"context"

	"hearth/relay/admin"
)

// A new plan gets its retention after its destination is saved. The destination may hold the
// backups of an earlier plan, and remember to keep them longer.

// readDestinations makes the relay read what its destinations remember.
func readDestinations(ctx context.Context, relay admin.Owner) error {
	_, err := relay.Protection(ctx, admin.ProtectionQuery{Recheck: true})
	return err
}

// folderRetention returns the change that completes a new plan for the backup folder.
func folderRetention(ctx context.Context, relay admin.Owner) (admin.BackupChange, error) {
	if err := readDestinations(ctx, relay); err != nil {
		return admin.BackupChange{}, err
	}

	plan, err := relay.Backups(ctx)
	p := admin.AtLeastRecommended(plan)
	return admin.BackupChange{BackupKeep: &p.Keep, BackupKeepWeekly: &p.Weekly, BackupKeepMonthly: &p.Monthly}, err
}

// saveBucket applies a change of the bucket. One with a schedule starts a new plan.
func saveBucket(ctx context.Context, relay admin.Owner, change admin.OffsiteChange) error {
	if err := relay.ChangeOffsite(ctx, change); err != nil || change.Every == nil {
		return err
	}

	if err := readDestinations(ctx, relay); err != nil {
		return err
	}

	offsite, err := relay.Offsite(ctx)
	if err != nil {
		return err
	}

	p := admin.AtLeastRecommended(offsite.Backups)
	return relay.ChangeOffsite(ctx, admin.OffsiteChange{Keep: &p.Keep, KeepWeekly: &p.Weekly, KeepMonthly: &p.Monthly})
}
