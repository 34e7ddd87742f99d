package events

import (
	"context"
	"fmt"
	"slices"
	"sort"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

const (
	// searchStep is the number of events scanned per request, so that early results appear
	// quickly.
	searchStep = 20_000

	// scanBudget is the number of events scanned before the user must ask for more:
	// about a second of work.
	scanBudget = 100_000

	// maxResults bounds the results to a few megabytes.
	maxResults = 10_000

	// maxNewResults limits the new matches added at once. Beyond it the search restarts.
	maxNewResults = 1000
)

// search incrementally finds the events that match a query, newest first. Use it on the UI
// thread.
type search struct {
	query     console.EventQuery
	list      func(context.Context, console.EventQuery) (console.EventList, error)
	runAsync  shell.AsyncFunc
	onChange  func()
	cancelled bool

	events     []console.Event
	head       uint64 // newest position scanned
	oldest     uint64 // oldest position scanned
	budget     int    // events left to scan before pausing
	remaining  int    // matches left to find before pausing
	busy       bool   // scanning older events
	loadingNew bool   // scanning new events
	err        error  // the error that stopped the scan
}

// start discards the results and scans backward from head.
func (s *search) start(head uint64) {
	s.head, s.oldest, s.budget, s.remaining = head, head+1, scanBudget, shell.PageRows
	s.events = nil
	s.scan()
}

// more requests another page when the user scrolls near the end.
func (s *search) more() {
	if s.remaining <= 0 {
		s.remaining = shell.PageRows
		s.scan()
	}
}

// extend renews the scan budget and clears the error.
func (s *search) extend() {
	s.budget, s.remaining, s.err = scanBudget, max(s.remaining, 1), nil
	s.scan()
	s.onChange()
}

// scan continues backward until it has enough matches or the budget is spent.
func (s *search) scan() {
	if s.busy || s.cancelled || s.complete() || s.full() || s.budget <= 0 || s.remaining <= 0 || s.err != nil {
		return
	}
	s.busy = true
	q := s.query
	q.Before, q.Limit, q.Scan = s.oldest, shell.PageRows, min(searchStep, s.budget)
	s.runAsync(func(ctx context.Context) (func(), error) {
		found, err := s.list(ctx, q)
		return func() {
			s.busy = false
			if s.oldest != q.Before { // restarted or trimmed meanwhile
				s.scan()
				return
			}
			s.budget -= int(s.oldest - found.Down)
			s.remaining -= len(found.Events)
			s.oldest = found.Down
			s.events = append(s.events, found.Events...)
			if s.remaining <= 0 {
				s.budget = scanBudget // a full page renews the budget
			}
			s.scan()
			s.onChange()
		}, err
	}, func(err error) {
		s.busy, s.err = false, err
		s.onChange()
	})
}

// advance scans new events up to head, then calls done with the number of matches, or -1
// if the search restarted.
func (s *search) advance(head uint64, done func(found int), onError func(error)) {
	if s.loadingNew || head <= s.head {
		return
	}
	if head-s.head > searchStep {
		s.start(head)
		done(-1)
		return
	}
	s.loadingNew = true
	from := s.head
	q := s.query
	q.Before, q.Limit, q.Scan = head+1, maxNewResults, int(head-from)
	s.runAsync(func(ctx context.Context) (func(), error) {
		found, err := s.list(ctx, q)
		return func() {
			s.loadingNew = false
			switch {
			case s.cancelled || s.head != from:
			case found.Down > from+1:
				s.start(head)
				done(-1)
			default:
				s.head = head
				s.events = slices.Concat(found.Events, s.events)
				s.trim()
				done(len(found.Events))
			}
		}, err
	}, func(err error) {
		s.loadingNew = false
		onError(err)
	})
}

// trim drops the oldest results beyond maxResults.
func (s *search) trim() {
	if len(s.events) > maxResults {
		s.events = s.events[:maxResults]
		s.oldest = s.events[maxResults-1].Position
	}
}

// complete reports whether the scan has reached the start of the stream.
func (s *search) complete() bool { return s.oldest <= 1 }

// full reports whether the result limit is reached.
func (s *search) full() bool { return len(s.events) >= maxResults }

// index returns the row of a position, or -1.
func (s *search) index(position uint64) int {
	i := sort.Search(len(s.events), func(i int) bool { return s.events[i].Position <= position })
	if i < len(s.events) && s.events[i].Position == position {
		return i
	}
	return -1
}

// summary formats the numbers of matched and scanned events.
func (s *search) summary() string {
	found, scanned := format.Number(len(s.events)), s.head+1-s.oldest
	switch {
	case s.full():
		return "Showing the newest " + found + ". Narrow the filter to see older events."
	case s.complete():
		return fmt.Sprintf("%s of %s", found, format.Plural(s.head, "event", "events"))
	case s.busy:
		return fmt.Sprintf("%s of the newest %s, searching…", found, format.Number(scanned))
	default:
		return fmt.Sprintf("%s of the newest %s", found, format.Number(scanned))
	}
}
