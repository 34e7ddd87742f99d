package adminservice

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/clock"
	"hearth/internal/base/wake"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/store"
)

const (
	// clockCheckInterval is the longest delay before a clock change is logged.
	clockCheckInterval = time.Minute

	// maxSuspects limits the streams that each check reads. An unset clock affects all.
	maxSuspects = 100

	// maxNamed limits the streams that the warning names.
	maxNamed = 10
)

// ClockMonitor finds event streams that are dated in the future. It reads all streams once,
// and again only after the wall clock was set back. It is safe for concurrent use.
type ClockMonitor struct {
	Store  Reader
	Logger *slog.Logger

	latest atomic.Int64 // latest wall clock at a commit or scan, in Unix seconds; 0 before the first scan
	steady clock.Steady

	mu       sync.Mutex
	suspects []store.Ref // streams that led the wall clock at the last scan
	logged   bool
}

// NoteCommit records the time of a commit. It runs on the path of every write.
func (m *ClockMonitor) NoteCommit() {
	now := clock.Now().Unix()
	if latest := m.latest.Load(); latest != 0 && latest < now {
		m.latest.Store(now)
	}
}

// Now returns the date without recent forward jumps; see [clock.Steady].
func (m *ClockMonitor) Now() time.Time { return m.steady.Now() }

// Run checks the streams until ctx is done, so that the log reports them too.
func (m *ClockMonitor) Run(ctx context.Context) {
	m.Now() // observes jumps
	for wake.Sleep(ctx, clockCheckInterval) {
		m.Problems(ctx)
		m.Now()
	}
}

// Problems returns a problem if streams are dated in the future, and logs it once.
func (m *ClockMonitor) Problems(ctx context.Context) problem.List {
	m.mu.Lock()
	defer m.mu.Unlock()

	now := clock.Now()
	limit := now.Add(clock.Tolerance)
	if latest := m.latest.Load(); latest == 0 || latest > limit.Unix() {
		m.latest.Store(now.Unix())
		if err := m.scan(ctx, limit); err != nil {
			m.latest.Store(latest) // the next check tries again
		}
	}

	var names []string
	newest := limit
	for _, ref := range m.suspects {
		head, ok := m.head(ctx, ref)
		if !ok || !head.Last.After(limit) {
			continue
		}

		names = append(names, qualifiedName(ref))
		if head.Last.After(newest) {
			newest = head.Last
		}
	}

	if len(names) > 0 && !m.logged {
		m.Logger.Warn("events are dated in the future; check this computer's clock", "streams", listNames(names), "newest", newest)
	}
	m.logged = len(names) > 0
	if len(names) == 0 {
		return nil
	}
	return problem.List{clockProblem(names, newest, now)}
}

// scan collects the streams that are dated after limit or can get such events.
func (m *ClockMonitor) scan(ctx context.Context, limit time.Time) error {
	const pageSize = 1000
	m.suspects = nil
	for after := (store.Ref{}); ; {
		page, err := m.Store.Streams(ctx, after, pageSize)
		if err != nil || len(page) == 0 {
			return err
		}

		for _, s := range page {
			after = s.Ref
			if s.Kind != store.Events {
				continue
			}

			head, ok := m.head(ctx, s.Ref)
			if ok && (head.Last.After(limit) || head.Lead() > 0) {
				m.suspects = append(m.suspects, s.Ref)
			}
			if len(m.suspects) == maxSuspects {
				return nil
			}
		}
	}
}

// head returns the times of a stream's latest event. Other checks report a stream that
// cannot be read.
func (m *ClockMonitor) head(ctx context.Context, ref store.Ref) (_ clock.Stream, ok bool) {
	list, err := m.Store.Back(ctx, ref, 0, 1)
	if err != nil || len(list) == 0 {
		return clock.Stream{}, false
	}

	e, err := store.ReadEnvelope(list[0].Data)
	return clock.Stream{Last: e.TS, Wall: list[0].WrittenAt}, err == nil
}

func clockProblem(names []string, newest, now time.Time) admin.Problem {
	lead := strings.TrimSpace(humanize.RelTime(now, newest.Add(newest.Sub(now)/50), "", "")) // RelTime rounds down
	title := fmt.Sprintf("Events in %s are dated up to %s in the future.", listNames(names), lead)
	advice := "If the relay's clock is wrong, set it. Otherwise it was ahead earlier. Event times never go back, so new " +
		"events stay ahead too, by 14 minutes less each day. Rules still wait for the right durations, but see these dates in ts. " +
		"For correct dates at once, use a new stream, also in your rules and hooks. This problem lasts until the clock has caught up."
	return problem.New(problem.Clock, title, advice)
}

// qualifiedName returns a stream's name, with its space unless that is the default.
func qualifiedName(ref store.Ref) string {
	if ref.Space == access.DefaultSpace {
		return ref.Name
	}
	return ref.Space + "/" + ref.Name
}

// listNames joins up to maxNamed names.
func listNames(names []string) string {
	if len(names) > maxNamed {
		return strings.Join(names[:maxNamed], ", ") + " and other streams"
	}
	return strings.Join(names, ", ")
}
