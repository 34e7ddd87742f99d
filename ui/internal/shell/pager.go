package shell

import (
	"context"
	"errors"
	"slices"

	"hearth/relay/console"
)

const (
	// PageRows is the page size: several screens, so that scrolling rarely waits.
	PageRows = 128

	// maxCachedPages bounds memory use during a long scroll.
	maxCachedPages = 64

	// maxQueuedPages bounds pending fetches. Pages that were scrolled past are dropped.
	maxQueuedPages = 4
)

// errTruncated means that the stream shrank after it was listed. The next reload
// corrects its head.
var errTruncated = errors.New("the stream has fewer entries than expected")

// Pager caches the recently visible entries or events of a stream. They are immutable, so a
// complete page stays valid. Use it on the UI thread.
type Pager[T any] struct {
	Ref      console.StreamRef
	head     uint64
	read     FetchFunc[T]
	runAsync AsyncFunc
	onLoaded func(*Pager[T], error)

	pages map[uint64]page[T] // by page number
	order []uint64           // cached page numbers, oldest first
	queue []uint64           // requested page numbers, latest last
	busy  bool
}

// page holds consecutive rows, newest first.
type page[T any] struct {
	newest uint64 // position of rows[0]
	rows   []T
}

// FetchFunc lists the rows before a position, newest first.
type FetchFunc[T any] func(ctx context.Context, before uint64, limit int) ([]T, error)

// NewPager returns an empty pager. It calls onLoaded when a page arrives or a fetch fails.
func NewPager[T any](ref console.StreamRef, head uint64, read FetchFunc[T], runAsync AsyncFunc, onLoaded func(*Pager[T], error)) *Pager[T] {
	return &Pager[T]{
		Ref:      ref,
		head:     head,
		read:     read,
		runAsync: runAsync,
		onLoaded: onLoaded,
		pages:    map[uint64]page[T]{},
	}
}

// At returns the row at a position. If it is not cached, At requests its page and returns
// false.
func (p *Pager[T]) At(position uint64) (T, bool) {
	e, ok := p.Cached(position)
	if !ok {
		p.request(pageOf(position))
	}
	return e, ok
}

// Cached returns the row at a position without fetching it.
func (p *Pager[T]) Cached(position uint64) (row T, ok bool) {
	page := p.pages[pageOf(position)]
	if i := page.newest - position; position <= page.newest && i < uint64(len(page.rows)) {
		return page.rows[i], true
	}
	return row, false
}

func pageOf(position uint64) uint64 { return (position - 1) / PageRows }

func (p *Pager[T]) request(number uint64) {
	if slices.Contains(p.queue, number) {
		return
	}
	p.queue = append(p.queue, number)
	if len(p.queue) > maxQueuedPages {
		p.queue = p.queue[1:]
	}
	p.fetch()
}

// fetch loads the queued pages one at a time.
func (p *Pager[T]) fetch() {
	if p.busy || len(p.queue) == 0 {
		return
	}
	p.busy = true
	number := p.queue[len(p.queue)-1]
	before := min((number+1)*PageRows, p.head) + 1
	limit := int(before - 1 - number*PageRows)
	p.runAsync(func(ctx context.Context) (func(), error) {
		rows, err := p.read(ctx, before, limit)
		if err != nil {
			return nil, err
		}
		if len(rows) < limit {
			return nil, errTruncated
		}
		return func() { p.store(number, page[T]{before - 1, rows}); p.done(number, nil) }, nil
	}, func(err error) { p.done(number, err) })
}

// Advance loads the newest rows of a stream that has grown, then calls done. Loading first
// keeps visible rows from flashing empty.
func (p *Pager[T]) Advance(head uint64, done func()) {
	first := (p.head - 1) / PageRows // may be incomplete
	last := (head - 1) / PageRows
	if last > first+1 {
		first = last - 1
	}
	limit := int(head - first*PageRows)
	p.runAsync(func(ctx context.Context) (func(), error) {
		rows, err := p.read(ctx, head+1, limit)
		if err != nil {
			return nil, err
		}
		if len(rows) < limit {
			return nil, errTruncated
		}
		return func() {
			newer := limit - min(PageRows, limit)
			if last > first {
				p.store(last, page[T]{head, rows[:newer]})
			}
			p.store(first, page[T]{head - uint64(newer), rows[newer:]})
			p.head = max(p.head, head)
			done()
		}, nil
	}, func(err error) { p.onLoaded(p, err) })
}

func (p *Pager[T]) store(number uint64, page page[T]) {
	if _, ok := p.pages[number]; !ok {
		p.order = append(p.order, number)
	}
	p.pages[number] = page
	if len(p.order) > maxCachedPages {
		delete(p.pages, p.order[0])
		p.order = p.order[1:]
	}
}

func (p *Pager[T]) done(number uint64, err error) {
	p.busy = false
	p.queue = slices.DeleteFunc(p.queue, func(n uint64) bool { return n == number })
	p.onLoaded(p, err)
	p.fetch()
}
