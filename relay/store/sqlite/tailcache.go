package sqlite

import (
	"slices"
	"sync"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// maxTail is the number of bytes cached per stream, enough for a typical read after a
	// long poll.
	maxTail = 64 << 10

	// maxTailBytes limits the cached bytes of all streams.
	maxTailBytes = 8 << 20

	// maxTails limits the cached streams, which have about 400 bytes of overhead each.
	maxTails = 4096
)

// tailCache holds the heads and newest entries of streams that are being read, so that
// clients at or near the head need no query. Entries are immutable and heads only
// advance, so cached data is valid until the head changes.
type tailCache struct {
	mu      sync.Mutex
	closed  bool
	streams map[store.Ref]*cachedTail
	bytes   int // total size of the cached entries
}

// cachedTail is the cache entry of one stream.
type cachedTail struct {
	// floor is the highest head reported to any client. Data for a lower head is stale.
	floor uint64
	streamRow

	// The entries up to the head, if cached: their first position, the link before it,
	// and their wire encoding.
	first  uint64
	before protocol.Link
	wire   []byte

	// A ring of the ends of recent pages. Cursors that match one need no link check.
	ends    [4]pageEnd
	nextEnd int
}

// pageEnd is the position and link of a page's last entry.
type pageEnd struct {
	seq  uint64
	link protocol.Link
}

// current reports whether the cached head is up to date.
func (t *cachedTail) current() bool { return t.Head > 0 && t.Head == t.floor }

// acquire returns a stream's cache entry, creating it if needed. Call it before querying
// the database, so that later commits update the entry. It returns nil after close.
func (t *tailCache) acquire(ref store.Ref) *cachedTail {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.streams[ref]
	if s == nil && !t.closed {
		if t.streams == nil {
			t.streams = make(map[store.Ref]*cachedTail)
		}
		s = new(cachedTail)
		t.streams[ref] = s
		t.evict(s)
	}
	return s
}

// isTail reports whether a page ends at the head and is small enough to cache.
func isTail(page *store.Page) bool {
	size := 0
	for _, chunk := range page.Wire {
		size += len(chunk)
	}
	return page.Count > 0 && page.Last == page.Head && size <= maxTail
}

// fill updates an acquired entry from a page. before is the link preceding the page; it
// is used only if isTail(page).
func (t *tailCache) fill(s *cachedTail, f streamRow, before protocol.Link, page *store.Page) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s == nil || t.streams[f.Ref] != s || f.Head < s.floor {
		return
	}
	t.setHead(s, f)
	if page.Count > 0 && page.Last != f.Head {
		s.ends[s.nextEnd] = pageEnd{page.Last, page.Link}
		s.nextEnd = (s.nextEnd + 1) % len(s.ends)
	}
	first := page.Last - uint64(page.Count) + 1
	if !isTail(page) || len(s.wire) > 0 && s.first <= first {
		return
	}
	t.bytes -= len(s.wire)
	s.first = first
	s.before = before
	// A single unpooled chunk is never reused, so it needs no copy.
	if s.wire = page.Wire[0]; len(page.Wire) > 1 || cap(s.wire) == store.PieceSize {
		s.wire = slices.Concat(page.Wire...)
	}
	t.bytes += len(s.wire)
	t.evict(s)
}

// isPageEnd reports whether a recent page ended at the cursor.
func (t *tailCache) isPageEnd(s *cachedTail, at *protocol.Cursor) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return s != nil && at != nil && s.Identity == at.Stream && slices.Contains(s.ends[:], pageEnd{at.Seq, at.Link})
}

// advance records a committed head. Call it before the commit is published.
func (t *tailCache) advance(ref store.Ref, to streamState) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.streams[ref]
	if s == nil || to.head < s.floor {
		return
	}
	t.setHead(s, streamRow{
		key: to.key,
		Ref: ref, Kind: to.kind, Identity: to.id, Epoch: to.epoch, Head: to.head, Link: to.headLink,
	})
}

// observeHead records a head that a reader has seen in the database.
func (t *tailCache) observeHead(ref store.Ref, head uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s := t.streams[ref]; s != nil {
		s.floor = max(s.floor, head)
	}
}

// setHead updates an entry's metadata and drops stale entries. t.mu must be held.
func (t *tailCache) setHead(s *cachedTail, f streamRow) {
	if s.Head != f.Head {
		t.bytes -= len(s.wire)
		s.wire = nil
	}
	s.floor = f.Head
	s.streamRow = f
}

// evict removes arbitrary entries other than keep until the cache is within its limits.
func (t *tailCache) evict(keep *cachedTail) {
	for ref, s := range t.streams {
		if len(t.streams) <= maxTails && t.bytes <= maxTailBytes {
			return
		}
		if s != keep {
			t.bytes -= len(s.wire)
			delete(t.streams, ref)
		}
	}
}

// close empties and disables the cache.
func (t *tailCache) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed = true
	t.streams = nil
}

// get returns a copy of a stream's entry if it is current.
func (t *tailCache) get(ref store.Ref) (cachedTail, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s := t.streams[ref]; s != nil && s.current() {
		return *s, true
	}
	return cachedTail{}, false
}

// heads fills states and reports whether all streams were cached.
func (t *tailCache) heads(space string, names []string, states []store.State) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, name := range names {
		s := t.streams[store.Ref{Space: space, Name: name}]
		if s == nil || !s.current() {
			return false
		}
		states[i] = store.State{Stream: s.Identity, Head: s.Head}
	}
	return true
}

// page serves a request from the cache and reports whether it could. On a hit, an error
// refuses the cursor as in Page.
func (t *cachedTail) page(req store.Read) (page store.Page, hit bool, err error) {
	if err := checkCursor(t.streamRow, req); err != nil {
		return store.Page{}, true, err
	}
	page = emptyPage(t.streamRow, req)
	if page.Last == t.Head {
		return page, true, nil
	}
	if req.Entries <= 0 {
		return page, req.After != nil || req.Behind == 0, nil
	}
	if len(t.wire) == 0 || page.Last+1 < t.first {
		return store.Page{}, false, nil
	}
	body, link := t.wire, t.before
	if page.Last >= t.first {
		at, rest, err := segmentRow{first: t.first}.skipTo(body, page.Last)
		if err != nil {
			return store.Page{}, false, err
		}
		body, link = rest, at.Link
	}
	if req.After != nil && req.After.Link != link {
		return store.Page{}, true, &store.DivergedError{Ref: req.Ref, Seq: page.Last}
	}
	b := newPageBuilder(&page, req)
	size, count, err := b.scan(body, len(body))
	if err != nil {
		return store.Page{}, false, err
	}
	page.Wire = [][]byte{body[:size:size]}
	b.advance(body[:size], count)
	return page, true, nil
}
