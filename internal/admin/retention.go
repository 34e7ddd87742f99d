package admin

import (
	"hearth/internal/retention"
	"hearth/relay/console"
)

// RetentionOf returns the policy of a backup plan.
func RetentionOf(b console.Backups) retention.Policy {
	return retention.Policy{Keep: b.Keep, Weekly: b.KeepWeekly, Monthly: b.KeepMonthly}
}

// SelectBackups applies a policy to [console.Backups.Kept]. Pruning deletes the backups without
// a reason, unless the newest is incomplete.
func SelectBackups(p retention.Policy, kept []console.Backup) []retention.Reason {
	backups := make([]retention.Backup, len(kept))
	for i, b := range kept {
		backups[i] = retention.Backup{Made: b.Made, Skew: b.Skew, Incomplete: b.LostBlobs > 0 || len(b.Lacking) > 0}
	}
	return p.Select(backups)
}
