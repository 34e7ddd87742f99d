package backupcmd

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hearth/app/internal/terminal"
	"hearth/internal/bucket"
	"hearth/internal/retention"
	"hearth/relay/admin"
	"hearth/relay/backup"
)

func (c Backup) setsRetention() bool {
	return c.Keep != nil || c.KeepWeekly != nil || c.KeepMonthly != nil
}

// confirmRetention warns if the flags delete backups that the saved plan keeps, and asks in a
// terminal. to is the destination, or empty for the saved folder.
func (c Backup) confirmRetention(ctx context.Context, o admin.Reader, to string) error {
	if !c.setsRetention() {
		return nil
	}

	plan, err := currentPlan(ctx, o, bucket.IsURL(to))
	if err != nil {
		return err
	}

	p := retention.Policy{
		Keep:    *cmp.Or(c.Keep, &plan.Keep),
		Weekly:  *cmp.Or(c.KeepWeekly, &plan.KeepWeekly),
		Monthly: *cmp.Or(c.KeepMonthly, &plan.KeepMonthly),
	}
	if p.Check() != nil {
		return nil //nolint:nilerr // the relay refuses the change
	}

	if plan.Every > 0 && len(plan.Kept) == 0 { // as on an unplugged disk
		plan.Failed = cmp.Or(plan.Failed, "no backup is listed")
	}

	var loss string
	switch {
	case to == "" || to == plan.Folder:
		loss = admin.DescribeLoss(p, plan, time.Now(), terminal.FormatTime)
	case backup.Newest(to) != "", bucket.IsURL(to) && len(plan.Kept) > 0 && p.Shorter(admin.RetentionOf(plan)):
		loss = "The next backup keeps " + p.String() + " in " + to + ", and deletes any other backups of this relay there."
	}
	if loss == "" {
		return nil
	}

	offsite, _ := o.Offsite(ctx) // it only adds to the warning
	if slices.Contains(offsite.Foreign, cmp.Or(to, plan.Folder)) {
		loss = "Another copy of this relay owns these backups, so the following applies only after a takeover. " + loss
	}
	return terminal.WarnAndConfirm(ctx, c.Yes, loss+" You cannot get them back.", "Keep fewer backups?")
}

// currentPlan returns the plan of the folder or the bucket, after listing its backups again.
func currentPlan(ctx context.Context, o admin.Reader, offsite bool) (admin.Backups, error) {
	_, _ = o.Protection(ctx, admin.ProtectionQuery{Recheck: true}) // after a failure, the last list applies
	if !offsite {
		return o.Backups(ctx)
	}

	s, err := o.Offsite(ctx)
	return s.Backups, err
}
