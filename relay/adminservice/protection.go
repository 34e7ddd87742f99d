package adminservice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/wording"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/store"
)

const (
	// recheckWait is how long a query waits for the lists of backups. A sleeping disk needs most
	// of it to spin up, and a client gives up after ten seconds.
	recheckWait = 8 * time.Second

	// maxSystemStreams is the number of streams above which some must hold user data.
	maxSystemStreams = 16
)

var errNoAnswer = errors.New("there is no answer")

// protectionRanks orders the states of the two destinations. The first one describes the relay.
var protectionRanks = []string{
	admin.ProtectionOK, admin.ProtectionKeyPending, admin.ProtectionPending,
	admin.ProtectionSameDisk, admin.ProtectionFirstBackup, admin.ProtectionTakeover,
	admin.ProtectionUnavailable, admin.ProtectionOverdue, admin.ProtectionIncomplete, admin.ProtectionFailed,
	admin.ProtectionInsideData, admin.ProtectionInMemory, admin.ProtectionUnscheduled, admin.ProtectionNoBackup,
}

// Protection implements [admin.Reader].
func (sv StoreView) Protection(ctx context.Context, _ admin.ProtectionQuery) (admin.Protection, error) {
	return sv.protection(ctx, sv.recheck(ctx, ctx), stopped)
}

// Protection implements [admin.Reader].
func (svc *Service) Protection(ctx context.Context, q admin.ProtectionQuery) (admin.Protection, error) {
	states := svc.backupStates()
	if q.Recheck {
		states = svc.recheck(ctx, svc.relay.Context)
	}
	return svc.protection(ctx, states, svc.uptime.get())
}

// backupStates returns the states of the folder and the bucket.
func (sv StoreView) backupStates() []backup.State {
	return []backup.State{sv.backups.State(), sv.offsite.State()}
}

// recheck is like backupStates after listing the backups again. A slow listing continues until
// background is done.
func (sv StoreView) recheck(ctx, background context.Context) []backup.State {
	ctx, cancel := context.WithTimeout(ctx, recheckWait)
	defer cancel()

	listings := []<-chan struct{}{sv.backups.Recheck(background), sv.offsite.Recheck(background)}
	for _, done := range listings {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}

	states := sv.backupStates()
	for i, done := range listings {
		select {
		case <-done:
		default:
			s := &states[i]
			s.Absent = s.Absent || s.Unlisted == nil && s.Bucket.URL == ""
			s.Unlisted = errNoAnswer
		}
	}
	return states
}

// protection is the only judge of whether the data is protected. The evidence for "Protected" is a
// backup that was read back when it was written, and whose age the summary gives, and the last listing
// of its destination. "hearth status" and each visit to Overview renew that listing, and a visible
// Overview does so hourly. Otherwise it is as old as the last backup or the relay's start.
func (sv StoreView) protection(ctx context.Context, states []backup.State, awake time.Duration) (admin.Protection, error) {
	hasData, err := sv.hasData(ctx)
	if err != nil {
		return admin.Protection{}, err
	}

	recipient := states[0].Recipient
	covered, uncovered, err := sv.coverage(ctx, recipient)
	if err != nil {
		return admin.Protection{}, err
	}

	p := bestProtection(states, awake, covered...)
	if !hasData && !p.Protected {
		p = admin.Protection{State: admin.ProtectionEmpty, Summary: "There is no data to back up yet."}
	}

	p = judgeCopies(p, recipient, datafolder.ReadRecoveryCopies(sv.dir))
	p.HasRecoveryKey = recipient != ""
	p.Uncovered = uncovered
	return p, nil
}

// hasData reports whether the relay has a stream that is not its own.
func (sv StoreView) hasData(ctx context.Context) (bool, error) {
	streams, err := sv.store.Streams(ctx, store.Ref{}, maxSystemStreams+1)
	ofUser := func(s store.Stream) bool { return s.Name != admin.RelayStream && s.Name != admin.RecoveryStream }
	return len(streams) > maxSystemStreams || slices.ContainsFunc(streams, ofUser), err
}

// verdict is the protection that one destination gives.
type verdict struct {
	admin.Protection
	reason string // why the data is not protected, as a clause
}

// unprotected returns the verdict on a destination that does not protect the data.
func unprotected(state, reason, advice string) verdict {
	p := admin.Protection{State: state, Summary: "Not protected: " + reason + ".", Advice: advice}
	return verdict{Protection: p, reason: reason}
}

// causedBy adds the code of a failure.
func (v verdict) causedBy(code cause.Code) verdict {
	v.Cause = code
	return v
}

// bestProtection judges each destination, and returns the best result. The folder is first.
func bestProtection(states []backup.State, awake time.Duration, covered ...coveredFolder) admin.Protection {
	var all []verdict
	var places []string
	for _, s := range states {
		p := judgeDisk(judgeKeys(judge(s, awake), s, covered), s)
		all = append(all, p)
		if p.Protected {
			places = append(places, s.Folder)
		}
	}

	best := slices.MinFunc(all, func(a, b verdict) int {
		return slices.Index(protectionRanks, a.State) - slices.Index(protectionRanks, b.State)
	}).Protection
	best.ProtectedBy = places
	best.AbsentDisk = absentDisk(states[0], awake, covered)

	for _, s := range states {
		if len(s.Reported) > 0 && s.Loss == "" {
			best.Gap = "The earlier backup " + s.Reported[0] + " in " + s.Folder + " is damaged."
			best.GapAdvice = "Check its disk, and back up there now."
		}
	}

	for i, s := range states {
		p := all[i]
		covers := p.State == best.State
		if best.AbsentDisk != nil { // it explains the folder, and hides nothing about the bucket
			covers = i == 0 || all[0].State != best.State
		}
		if covers || p.reason == "" || !isGap(p.Protection, s, awake) {
			continue
		}

		best.Gap = wording.Sentence(p.reason)
		best.GapAdvice = "Back up there now."
		switch p.State {
		case admin.ProtectionFirstBackup:
			best.Gap = "There is no backup in " + s.Folder + "." // a URL keeps its case
		case admin.ProtectionUnavailable:
			best.GapAdvice = p.Advice
			if s.Bucket.URL != "" {
				best.GapAdvice += " Check the connection, the bucket and its key."
			}
		}
	}
	return best
}

// isGap reports whether the verdict p on a destination is a problem that no warning covers.
func isGap(p admin.Protection, s backup.State, awake time.Duration) bool {
	if p.State != admin.ProtectionUnavailable && p.State != admin.ProtectionFirstBackup {
		return p.State == admin.ProtectionKeyPending || p.Loss
	}
	if s.Bucket.URL == "" { // a folder without a backup gets one at once
		return p.State == admin.ProtectionUnavailable && s.Failed == nil && !late(s)
	}
	if len(offsiteProblems(s)) > 0 {
		return false
	}
	if awake == stopped {
		return true
	}

	firstIsDue := len(s.Kept) == 0 && (s.Running || !s.Next.After(clock.Now()))
	return !firstIsDue && !late(s) && awake >= wakeGrace
}

// judge says whether one destination protects the data.
func judge(s backup.State, awake time.Duration) verdict {
	switch {
	case s.Folder == "" || s.Every == 0 && len(s.Kept) == 0:
		return unprotected(admin.ProtectionNoBackup, "no backup is scheduled", "Schedule backups to another disk or to a bucket.")
	case s.InsideData:
		return unprotected(admin.ProtectionInsideData, "the backups are inside the data folder", "Schedule backups to another disk or to a bucket.")
	case s.InMemory:
		return unprotected(admin.ProtectionInMemory, s.Folder+" is in memory, so a restart deletes its backups", "Schedule backups to another disk or to a bucket.")
	case errors.Is(s.Failed, bucket.ErrOtherCopy):
		return unprotected(admin.ProtectionTakeover, "backups to "+s.Folder+" wait for a takeover", problem.KindOf(problem.Takeover).Advice)
	case s.Every == 0:
		return unprotected(admin.ProtectionUnscheduled, "backups are not scheduled, and the last one "+describeAge(s), "Choose a schedule. Hearth needs one even if a cron job makes the backups.")
	case s.Unlisted != nil:
		return unprotected(admin.ProtectionUnavailable, "the backups in "+s.Folder+" are not available", sentence(s.Unlisted))
	case !s.Listed:
		return verdict{State: admin.ProtectionPending, Summary: "Checking the backups in " + s.Folder + "."}
	case s.Loss != "" && len(s.Damaged)+len(s.Unrecorded) > 0: // the last backup may not be in Kept
		return judgeLoss(s)
	case len(s.Kept) == 0 && progressing(s):
		return unprotected(admin.ProtectionFirstBackup, "the first backup to "+s.Folder+" is "+describeProgress(s), "Keep the relay running. It counts once it is complete.")
	case len(s.Kept) == 0 && s.Failed != nil:
		return unprotected(admin.ProtectionFailed, "the backup to "+s.Folder+" failed", sentence(s.Failed)).causedBy(cause.Of(s.Failed))
	case len(s.Kept) == 0:
		return unprotected(admin.ProtectionFirstBackup, s.Folder+" has no backup", "Back up now.")
	case late(s) && catchingUp(s, awake) && s.Failed == nil:
		return unprotected(admin.ProtectionPending, "the last backup "+describeAge(s), "Hearth is about to make the next one, or is making it.")
	case late(s):
		return unprotected(admin.ProtectionOverdue, "the backup to "+s.Folder+" is overdue, and the last one "+describeAge(s), overdueAdvice(s, awake)).
			causedBy(cause.Of(s.Failed))
	case age(s) > maxBackupAge:
		return unprotected(admin.ProtectionOverdue, "the last backup "+describeAge(s), "Choose a shorter interval.")
	}

	last := s.Kept[0]
	switch {
	case s.Loss != "":
		return judgeLoss(s)
	case len(last.Lacking) > 0 || last.LostBlobs > 0 || last.Risk != "":
		s.Failed = nil // describe the backup, not a later attempt
		return unprotected(admin.ProtectionIncomplete, "the last backup in "+s.Folder+" is incomplete or at risk", backupProblem(s)).causedBy(backupCause(s))
	}

	summary := fmt.Sprintf("Protected: the last backup in %s %s", s.Folder, describeAge(s))
	if s.Comparing {
		summary += " (the check of its files has not finished)"
	}
	return verdict{Protected: true, State: admin.ProtectionOK, Summary: summary + "."}
}

// judgeDisk corrects the verdict p on a destination that shares the data's disk.
func judgeDisk(p verdict, s backup.State) verdict {
	if !p.Protected || !s.SameDisk {
		return p
	}

	summary := "Not fully protected: the last backup in " + s.Folder + " " + describeAge(s) + ", but on the same disk as the data."
	p = verdict{State: admin.ProtectionSameDisk, Summary: summary, Accepted: s.AcceptSameDisk}
	if !p.Accepted {
		p.Advice = problem.KindOf(problem.SameDisk).Advice + " To do so, run hearth backup --accept-same-disk."
	}
	return p
}

// judgeLoss returns the verdict on a destination whose last backup has lost something.
func judgeLoss(s backup.State) verdict {
	reason := "the last backup in " + s.Folder + " has lost " + string(s.Loss)
	v := unprotected(admin.ProtectionIncomplete, reason, "Back up now, which copies what is missing.")
	v.Loss = true
	return v
}

// age returns the age of the newest backup, which must exist.
func age(s backup.State) time.Duration { return clock.Now().Sub(s.Kept[0].Made) }

// describeAge completes "the last backup".
func describeAge(s backup.State) string {
	switch d := age(s); {
	case d >= 2*day:
		return fmt.Sprintf("is %d days old", d/day)
	case d >= 2*time.Hour:
		return fmt.Sprintf("is %d hours old", d/time.Hour)
	case d >= time.Hour:
		return "is an hour old"
	}
	return "is less than an hour old"
}

// describeProgress completes "the backup is".
func describeProgress(s backup.State) string {
	if s.Total == 0 {
		return "running"
	}
	return fmt.Sprintf("running, and %d%% done", 100*s.Done/s.Total)
}

// sentence reports an error as a sentence. It keeps the case of its first word, which may be a name.
func sentence(err error) string { return "Cause: " + wording.WithPeriod(cause.Text(err)) }

// RereadCopies implements [admin.Keeper].
func (sv StoreView) RereadCopies(_ context.Context, r admin.Reread) error {
	if r.Offsite {
		sv.offsite.Reread()
	} else {
		sv.backups.Reread()
	}
	return nil
}

// ReportDamage implements [admin.Keeper].
func (sv StoreView) ReportDamage(_ context.Context, d admin.BackupDamage) (bool, error) {
	if d.Offsite {
		return sv.offsite.ReportDamage(d.Place, d.Backup, d.Blobs), nil
	}
	return sv.backups.ReportDamage(d.Place, d.Backup, d.Blobs), nil
}
