package events

import (
	"context"
	"errors"
	"testing"

	"pgregory.net/rapid"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// fakeStream is an event stream in which every nth event matches. Responses wait until
// the test delivers them.
type fakeStream struct {
	head    uint64
	every   uint64
	scanned int // total events scanned
	waiting []func()
	err     error
}

func (l *fakeStream) list(_ context.Context, q console.EventQuery) (console.EventList, error) {
	if l.err != nil {
		return console.EventList{}, l.err
	}
	list := console.EventList{Down: q.Before}
	for p := min(q.Before-1, l.head); p > 0 && q.Scan > 0 && len(list.Events) < q.Limit; p-- {
		list.Down = p
		q.Scan--
		l.scanned++
		if p%l.every == 0 {
			list.Events = append(list.Events, console.Event{Position: p})
		}
	}
	return list, nil
}

func (l *fakeStream) runAsync(work func(context.Context) (func(), error), onError func(error)) {
	l.waiting = append(l.waiting, func() {
		if show, err := work(context.Background()); err != nil {
			onError(err)
		} else {
			show()
		}
	})
}

// drain delivers all pending responses.
func (l *fakeStream) drain() {
	for len(l.waiting) > 0 {
		next := l.waiting[0]
		l.waiting = l.waiting[1:]
		next()
	}
}

func (l *fakeStream) search() *search {
	return &search{list: l.list, runAsync: l.runAsync, onChange: func() {}}
}

// A search pauses after a page of results or when its budget is spent.
func TestSearchLimits(t *testing.T) {
	dense := &fakeStream{head: 1_000_000, every: 10}
	s := dense.search()
	s.start(dense.head)
	dense.drain()
	if len(s.events) != shell.PageRows || dense.scanned > shell.PageRows*10 || s.complete() {
		t.Errorf("found %d in %d events, want one page", len(s.events), dense.scanned)
	}
	s.more()
	dense.drain()
	if len(s.events) != 2*shell.PageRows {
		t.Errorf("found %d, want two pages", len(s.events))
	}

	sparse := &fakeStream{head: 1_000_000, every: 300_000}
	s = sparse.search()
	s.start(sparse.head)
	sparse.drain()
	s.more() // does not renew the budget
	sparse.drain()
	if sparse.scanned != scanBudget || s.summary() != "0 of the newest 100,000" {
		t.Errorf("scanned %d (%s), want one budget", sparse.scanned, s.summary())
	}
	for range 9 {
		s.extend()
		sparse.drain()
	}
	if !s.complete() || s.summary() != "3 of 1,000,000 events" {
		t.Errorf("final summary = %s", s.summary())
	}

	many := &fakeStream{head: 1_000_000, every: 1}
	s = many.search()
	s.start(many.head)
	for range 2 * maxResults / shell.PageRows {
		many.drain()
		s.more()
	}
	if n := len(s.events); n < maxResults || n > maxResults+shell.PageRows || s.summary() != "Showing the newest "+format.Number(n)+". Narrow the filter to see older events." {
		t.Errorf("kept %d (%s), want about maxResults", n, s.summary())
	}
}

// A failed search is retried only on request.
func TestSearchFails(t *testing.T) {
	l := &fakeStream{head: 100, every: 10, err: errors.New("no answer")}
	s := l.search()
	s.start(l.head)
	l.drain()
	s.more()
	l.drain()
	if s.err == nil || len(s.events) > 0 {
		t.Errorf("got %d events, %v; want an error", len(s.events), s.err)
	}
	l.err = nil
	s.extend()
	l.drain()
	if s.err != nil || len(s.events) != 10 {
		t.Errorf("got %d events, %v; want 10", len(s.events), s.err)
	}
}

// For any interleaving of scrolling, appends and responses, the results are exactly the
// matches in the scanned range.
func TestSearchModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := &fakeStream{head: rapid.Uint64Range(1, 50_000).Draw(t, "head"), every: rapid.Uint64Range(1, 5000).Draw(t, "every")}
		s := l.search()
		s.start(l.head)
		for range rapid.IntRange(0, 30).Draw(t, "steps") {
			switch rapid.SampledFrom([]string{"answer", "more", "further", "grow", "leap"}).Draw(t, "step") {
			case "answer":
				if n := len(l.waiting); n > 0 {
					i := rapid.IntRange(0, n-1).Draw(t, "which")
					next := l.waiting[i]
					l.waiting = append(l.waiting[:i:i], l.waiting[i+1:]...)
					next()
				}
			case "more":
				s.more()
			case "further":
				s.extend()
			case "grow":
				l.head += rapid.Uint64Range(1, 3000).Draw(t, "by")
				s.advance(l.head, func(int) {}, func(err error) { t.Fatal(err) })
			case "leap":
				l.head += 2 * searchStep
				s.advance(l.head, func(int) {}, func(err error) { t.Fatal(err) })
			}
			want := s.head / l.every * l.every
			for i, e := range s.events {
				if e.Position != want || e.Position < s.oldest {
					t.Fatalf("result %d is at %d, want %d; scanned %d down to %d", i, e.Position, want, s.head, s.oldest)
				}
				want -= l.every
			}
			if want >= s.oldest && want > 0 {
				t.Fatalf("position %d is missing; scanned %d down to %d", want, s.head, s.oldest)
			}
		}
		l.drain()
	})
}
