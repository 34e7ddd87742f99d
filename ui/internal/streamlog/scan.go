package streamlog

import (
	"context"
	"errors"
	"time"

	"hearth/internal/browse"
	"hearth/ui/internal/shell"
)

// stepTime is how long a scan runs between two updates of the window.
const stepTime = 200 * time.Millisecond

// scan visits each match of a query once, in background steps: from the head back to the start of
// the stream, and then the new entries as they arrive. Use it on the UI thread.
type scan struct {
	env    *shell.Env
	reader *browse.Reader
	query  browse.Query
	motion *motion

	newStep  func(backward bool) step
	onChange func()

	head           uint64
	oldest, newest uint64 // the scanned positions
	job            *shell.Job
	stopped        bool
	truncated      bool  // the scan skips the older entries, but still visits new entries
	err            error // pauses the scan until the next advance
}

// A step processes some matches of a scan. The steps of a scan never overlap. A step that fails is
// repeated, so visit must leave no trace.
type step struct {
	// visit receives each match in the background.
	visit func(browse.Record) error

	// finish runs in the background after the last match. Its result runs on the UI thread.
	finish func() (apply func(), err error)
}

func (s *scan) start(head uint64) {
	s.oldest, s.newest = head+1, head
	s.advance(head)
}

// advance extends the scan to head, and retries a failed step.
func (s *scan) advance(head uint64) {
	s.head = head
	if errors.Is(s.err, browse.ErrLocked) || s.hasTooManyValues() { // only another reader or query helps
		return
	}

	s.err = nil
	s.step()
}

func (s *scan) hasTooManyValues() bool { return errors.Is(s.err, browse.ErrTooManyValues) }

// stop ends the scan for good.
func (s *scan) stop() {
	s.stopped = true
	s.job.Cancel()
}

// complete reports whether the scan has reached the start of the stream.
func (s *scan) complete() bool { return s.oldest <= 1 }

// scanned returns the number of scanned positions.
func (s *scan) scanned() uint64 { return s.newest + 1 - s.oldest }

func (s *scan) step() {
	backward := !s.complete() && !s.truncated
	upToDate := !backward && s.newest >= s.head
	if s.stopped || s.job.Running() || upToDate {
		return
	}

	q := s.query
	q.Backward = backward
	q.After, q.Before = 0, s.oldest
	if !q.Backward {
		q.After, q.Before = s.newest, s.head+1
	}
	first := s.scanned() == 0
	current := s.newStep(q.Backward)

	s.job = s.env.StartJob(func(ctx context.Context) (func(), error) {
		last, err := s.readStep(ctx, q, first, current.visit)
		if err != nil {
			return nil, err
		}

		apply, err := current.finish()
		return func() {
			if q.Backward {
				s.oldest = last
			} else {
				s.newest = last
			}
			apply()
			s.step()
			s.onChange()
		}, err
	}, func(err error) {
		s.err = err
		s.onChange()
	})
}

// clamp limits a step to the positions that the scan's query allows.
func (s *scan) clamp(step browse.Query) browse.Query {
	step.After = max(step.After, s.query.After)
	if s.query.Before != 0 {
		step.Before = min(step.Before, s.query.Before)
	}
	return step
}

// readStep visits matches for about stepTime, and returns the last scanned position. The first
// step ends with the first matches, so that they appear at once. It runs in the background.
func (s *scan) readStep(ctx context.Context, q browse.Query, first bool, visit func(browse.Record) error) (uint64, error) {
	if !first {
		s.motion.wait(ctx)
	}

	start := time.Now()
	for page, err := range s.reader.Pages(ctx, s.clamp(q)) {
		if err != nil {
			return 0, err
		}
		for _, record := range page.Records {
			if err := visit(record); err != nil {
				return 0, err
			}
		}

		if page.Done == page.Total {
			break
		}
		if time.Since(start) >= stepTime || first && len(page.Records) > 0 {
			return page.Last, nil
		}
		s.motion.wait(ctx)
	}

	if q.Backward {
		return q.After + 1, nil
	}
	return q.Before - 1, nil
}
