package adminservice

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
)

const (
	day = 24 * time.Hour

	// A scheduled backup may be late by one interval, but within minGrace and maxGrace.
	minGrace = time.Hour
	maxGrace = 2 * day

	// maxBackupAge is the age from which a backup is not recent. It fits a monthly cron job.
	maxBackupAge = 35 * day

	// After a start or a sleep, the relay has wakeGrace to begin a missed backup, and
	// catchUpGrace to finish it.
	wakeGrace    = 15 * time.Minute
	catchUpGrace = day

	// maxIdle is how long a running backup may report no progress. At the lowest upload limit,
	// the first blobs take two hours.
	maxIdle = 6 * time.Hour

	overdueCheckInterval = time.Minute

	// stopped is the uptime of a relay that does not run.
	stopped time.Duration = -1
)

// uptime measures the time since the relay started or the computer woke. Monotonic clocks differ
// in whether they count sleep, so it looks for gaps between readings of the wall clock.
type uptime struct {
	mu    sync.Mutex
	read  time.Time // the last reading of the wall clock
	since time.Time // on the monotonic clock
}

// get must be called every overdueCheckInterval.
func (u *uptime) get() time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()

	now := clock.Now()
	if now.Sub(u.read) > overdueCheckInterval+clock.Tolerance {
		u.since = time.Now()
	}
	u.read = now
	return time.Since(u.since)
}

// late reports whether the newest backup is older than its schedule, or the lack of one, allows.
func late(s backup.State) bool {
	limit := maxBackupAge
	if s.Every > 0 {
		limit = s.Every + min(max(s.Every, minGrace), maxGrace)
	}
	return len(s.Kept) > 0 && age(s) > limit
}

func progressing(s backup.State) bool { return s.Running && time.Since(s.ProgressAt) < maxIdle }

// catchingUp reports whether a start or a sleep still excuses a late backup.
func catchingUp(s backup.State, awake time.Duration) bool {
	return awake != stopped && (awake < wakeGrace || awake < catchUpGrace && progressing(s))
}

// overdueBackups returns the destinations whose backups are overdue. One without a schedule is
// not, while the other protects the data.
func (svc *Service) overdueBackups(ctx context.Context) []backup.State {
	states := svc.backupStates()
	awake := svc.uptime.get()
	protected := slices.ContainsFunc(states, func(s backup.State) bool { return judge(s, awake).Protected })

	overdue := slices.DeleteFunc(states, func(s backup.State) bool {
		stuck := s.Running && !progressing(s)
		excused := catchingUp(s, awake) || s.Every == 0 && protected
		return excused || !late(s) && !stuck
	})
	if len(overdue) == 0 {
		return nil
	}

	if hasData, err := svc.hasData(ctx); err == nil && !hasData {
		return nil
	}
	return overdue
}

// overdueProblems leaves out the destinations whose failure or takeover has its own problem.
func (svc *Service) overdueProblems(ctx context.Context) (list problem.List) {
	for _, s := range svc.overdueBackups(ctx) {
		if s.Failed == nil {
			list = append(list, overdueProblem(s, svc.uptime.get()))
		}
	}
	return list
}

func overdueProblem(s backup.State, awake time.Duration) admin.Problem {
	advice := overdueAdvice(s, awake)
	if len(s.Kept) > 0 {
		advice = "The last one " + describeAge(s) + ". " + advice
	}
	return problem.New(problem.BackupOverdue, "The backup to "+s.Folder+" is overdue.", advice)
}

// overdueAdvice returns the likely cause of a late backup and the next step, in sentences.
func overdueAdvice(s backup.State, awake time.Duration) string {
	switch {
	case progressing(s):
		return "The next backup is " + describeProgress(s) + "."
	case s.Running:
		return "The next one makes no progress: check the destination, and restart Hearth."
	case errors.Is(s.Failed, bucket.ErrOtherCopy):
		return problem.KindOf(problem.Takeover).Advice
	case s.Failed != nil:
		return sentence(s.Failed)
	case s.Every == 0:
		return "Choose a schedule, or check the job that runs hearth backup."
	case awake == stopped:
		return "Start the relay, or back up now."
	}
	return "Back up now, and check the log."
}
