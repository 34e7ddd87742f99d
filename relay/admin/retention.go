package admin

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/internal/retention"
)

// noBackupListed is the result of [DescribeExpiry] for a relay without backups.
const noBackupListed = "The relay lists no backup that keeps the data."

// UnknownExpiry replaces the result of [DescribeExpiry] on a computer that cannot read the plans.
const UnknownExpiry = "Backups keep the data until they expire, which can take years. This computer cannot read the relay's backup plans."

// RetentionOf returns the policy of a backup plan.
func RetentionOf(b Backups) retention.Policy {
	return retention.Policy{Keep: b.Keep, Weekly: b.KeepWeekly, Monthly: b.KeepMonthly}
}

// AtLeastRecommended returns the policy of a plan, raised to the recommended numbers.
func AtLeastRecommended(plan Backups) retention.Policy {
	return retention.Policy{
		Keep:    max(plan.Keep, retention.Recommended.Keep),
		Weekly:  max(plan.KeepWeekly, retention.Recommended.Weekly),
		Monthly: max(plan.KeepMonthly, retention.Recommended.Monthly),
	}
}

// SelectBackups applies a policy to [Backups.Kept]. Pruning deletes the backups without
// a reason, unless the newest is incomplete.
func SelectBackups(p retention.Policy, kept []Backup) []retention.Reason {
	backups := make([]retention.Backup, len(kept))
	for i, b := range kept {
		backups[i] = retention.Backup{Made: b.Made, Skew: b.Skew, Interim: b.Interim, Extra: b.Extra, Incomplete: b.LostBlobs > 0 || len(b.Lacking) > 0}
	}
	return p.Select(backups)
}

// DescribeLoss says what the next backup deletes under p, or returns "" if the plan's policy deletes that too.
func DescribeLoss(p retention.Policy, plan Backups, now time.Time, formatDate func(time.Time) string) string {
	current := RetentionOf(plan)
	unlisted := len(plan.Kept) == 0 && plan.Failed != ""
	if unlisted && p.Shorter(current) {
		return "Hearth cannot list the saved backups now. The next backup deletes any others."
	}

	deleted := deletedByNextBackup(p, plan.Kept, now)
	anyway := deletedByNextBackup(current, plan.Kept, now)
	if !slices.ContainsFunc(deleted, func(i int) bool { return !slices.Contains(anyway, i) }) {
		return ""
	}
	return fmt.Sprintf("The next backup deletes %d of the %d saved backups. The oldest of these is from %s.",
		len(deleted), len(plan.Kept), formatDate(plan.Kept[slices.Max(deleted)].Made))
}

// deletedByNextBackup returns the indexes of the backups that p deletes after a backup at now.
// Times would not tell apart two backups of the same second.
func deletedByNextBackup(p retention.Policy, kept []Backup, now time.Time) (deleted []int) {
	if len(kept) == 0 {
		return nil
	}

	backups := slices.Concat([]Backup{{Made: now, Skew: kept[0].Skew}}, kept)
	for i, reason := range SelectBackups(p, backups)[1:] {
		if reason == "" {
			deleted = append(deleted, i)
		}
	}
	return deleted
}

// DescribeExpiry says in sentences how long the backups in the folder and in the bucket keep data
// that the relay deletes now.
func DescribeExpiry(folder, offsite Backups) string {
	var sentences []string
	var ages bool
	add := func(subject string, b Backups) {
		if len(b.Kept)+len(b.Uncounted) == 0 && b.Failed == "" && !b.Running { // after a failure, the list may be missing
			return
		}

		policy := RetentionOf(b)
		if b.Every == 0 && !policy.Periodic() {
			sentences = append(sentences, fmt.Sprintf("%s keep the data until you have made %d more.", subject, b.Keep))
			return
		}
		sentences = append(sentences, fmt.Sprintf("%s keep the data for up to %s.", subject, longestAge(policy, b.Every)))
		ages = true
	}
	add("Backups", folder)
	add("Off-site backups", offsite)

	if ages {
		sentences = append(sentences, "If scheduled backups pause or are postponed, the data stays longer.")
	}
	if len(folder.Others)+len(offsite.Others) > 0 {
		sentences = append(sentences, "Backups from before a restore or a lost database stay until you delete them.")
	}
	if slices.ContainsFunc(slices.Concat(folder.Uncounted, offsite.Uncounted), func(b Backup) bool { return b.Unrecorded }) {
		sentences = append(sentences, "Unrecorded backups stay until you delete their files.")
	}
	if len(sentences) == 0 {
		return noBackupListed
	}
	return strings.Join(sentences, " ")
}

// longestAge returns the age at which a backup is deleted at the latest, such as "12 months".
func longestAge(p retention.Policy, every time.Duration) string {
	const day = 24 * time.Hour

	if p.Periodic() {
		every = max(every, day)
	}

	// These are floats, because a thousand years overflow a Duration.
	days := float64(p.Keep) * every.Hours() / 24
	weeks := float64(p.Weekly) * max(7, every.Hours()/24)
	months := float64(p.Monthly) * max(365.25/12, every.Hours()/24)
	switch longest := max(days, weeks, months); {
	case longest < 2: // days
		return english.Plural(int(math.Ceil(float64(p.Keep)*every.Hours())), "hour", "")
	case longest == months && every <= 31*day:
		return english.Plural(p.Monthly, "month", "")
	case longest == weeks && every <= 7*day:
		return english.Plural(p.Weekly, "week", "")
	default:
		return fmt.Sprintf("%.0f days", math.Ceil(longest))
	}
}
