package backup

import (
	"fmt"
	"slices"

	"hearth/internal/retention"
)

func (p Plan) retention() retention.Policy {
	return retention.Policy{Keep: p.Keep, Weekly: p.KeepWeekly, Monthly: p.KeepMonthly}
}

// retentionFor returns the policy by which r prunes. A number may have been raised since r began.
func (mgr *Manager) retentionFor(r *run) retention.Policy {
	now := mgr.State().Plan
	return retention.Policy{
		Keep:    max(r.plan.Keep, now.Keep),
		Weekly:  max(r.plan.KeepWeekly, now.KeepWeekly),
		Monthly: max(r.plan.KeepMonthly, now.KeepMonthly),
	}
}

// history returns the backups that the relay's database continues, newest first.
func (m marker) history() (backups []retention.Backup) {
	for _, e := range slices.Backward(m.Backups) {
		if !e.Other {
			backups = append(backups, retention.Backup{Made: e.Made, Skew: e.Skew, Incomplete: e.LostBlobs > 0 || len(e.Lacking) > 0})
		}
	}
	return backups
}

// explainFull adds to the error of a full destination that its weekly and monthly backups stay.
// Only the owner gives them up.
func (r *run) explainFull(err error) error {
	policy := r.plan.retention()
	if r.chosen || !policy.Periodic() || !r.dest.isFull(err) {
		return err
	}
	return fmt.Errorf("%w; the backups of %v stay until you lower those numbers (--keep, --keep-weekly, --keep-monthly)", err, policy)
}
