package backups

import (
	"context"
	"slices"

	"hearth/relay/admin"
)

// A new plan gets its retention after its destination is saved. The destination may hold the
// backups of an earlier plan, and remember to keep them longer.

// readDestinations makes the relay read what its destinations remember.
func readDestinations(ctx context.Context, relay admin.Owner) error {
	_, err := relay.Protection(ctx, admin.ProtectionQuery{Recheck: true})
	return err
}

// hasPlan reports whether the user has ever set up backups at home.
func hasPlan(v admin.BackupValues) bool {
	return v.BackupEvery.Value != 0 || v.BackupFolder.Origin != admin.OriginDefault || v.BackupIncremental.Origin != admin.OriginDefault
}

// saveFolder applies a change to the settings v. The first folder or schedule starts a new plan,
// which is incremental. It gets the recommended retention unless the user has chosen one.
func saveFolder(ctx context.Context, relay admin.Owner, v admin.BackupValues, change admin.BackupChange) error {
	isNew := !hasPlan(v) && (change.BackupFolder != nil || change.BackupEvery != nil)
	if isNew {
		change.BackupIncremental = new(true)
	}

	origins := []admin.Origin{v.BackupKeep.Origin, v.BackupKeepWeekly.Origin, v.BackupKeepMonthly.Origin}
	chosen := slices.ContainsFunc(origins, func(o admin.Origin) bool { return o != admin.OriginDefault })
	if _, err := relay.Change(ctx, admin.Change{BackupChange: change}); err != nil || !isNew || chosen {
		return err
	}

	if err := readDestinations(ctx, relay); err != nil {
		return err
	}

	plan, err := relay.Backups(ctx)
	if err != nil {
		return err
	}

	p := admin.AtLeastRecommended(plan)
	_, err = relay.Change(ctx, admin.Change{BackupKeep: &p.Keep, BackupKeepWeekly: &p.Weekly, BackupKeepMonthly: &p.Monthly})
	return err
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
