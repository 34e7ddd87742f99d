package automation

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// readBytes is the size of one store read. With encoding overhead it usually fits one
// pooled chunk.
const readBytes = store.PieceSize * 7 / 8

// Read returns a page of a stream. Opaque entries are rendered as envelopes. A stream
// that does not exist reads as empty.
func (s *Service) Read(ctx context.Context, c Caller, stream string, q Query) (Page, error) {
	if err := checkStream(stream); err != nil {
		return Page{}, err
	}
	if err := q.check(); err != nil {
		return Page{}, err
	}
	stop := s.WatchMoves(ctx, stream, q.Types)
	defer stop()

	ref := store.Ref{Space: c.Space, Name: stream}
	after, reset, err := s.startPosition(ctx, ref, q)
	if err != nil {
		return Page{}, err
	}
	q.After = after
	read := s.readFirst
	if q.Last != nil {
		read = s.readLast
	}
	page, err := read(ctx, ref, q)
	if err != nil {
		page.Release()
		page, err = s.emptyPage(ctx, ref, err)
	} else if s.isFetch(c, q.WithoutData) && !q.cursorOnly() && !s.isKeyLookup(ctx, ref, q) {
		s.fetched(c.Key, ref, page.Cursor.Stream, page.Cursor.Seq)
		if q.Last == nil {
			s.presented(ctx, c.Key, ref, protocol.Cursor{Stream: page.Cursor.Stream, Seq: after}, after < page.Cursor.Seq)
		}
	}
	page.Reset = reset
	return page, err
}

// emptyPage returns an empty page if cause is a missing stream or a read past the head.
// Otherwise it returns cause.
func (s *Service) emptyPage(ctx context.Context, ref store.Ref, cause error) (Page, error) {
	page := Page{Pieces: new(pageBuilder).finish()}
	if _, missing := errors.AsType[*store.NotFoundError](cause); missing {
		return page, nil
	}
	if _, ahead := errors.AsType[*store.AheadError](cause); !ahead {
		return Page{}, cause
	}
	stream, err := s.store.Stream(ctx, ref)
	page.Cursor = &protocol.Cursor{Stream: stream.Identity, Seq: stream.Head, Link: stream.Link}
	return page, err
}

// startPosition returns the position after which q reads. If the client's history differs
// from the stream's, it returns 0 and the reset reason.
func (s *Service) startPosition(ctx context.Context, ref store.Ref, q Query) (seq uint64, reset string, err error) {
	if q.Cursor == nil {
		return q.After, "", nil
	}
	page, err := s.store.Page(ctx, store.Read{Ref: ref, After: q.Cursor, Entries: 1, Bytes: readBytes})
	page.Release()
	if reset, ok := resetReason(err); ok {
		return 0, reset, nil
	}
	if err == nil && q.After == 0 {
		q.After = q.Cursor.Seq
	}
	return q.After, "", err
}

// resetReason maps the store's cursor errors to a reset reason.
func resetReason(err error) (reason string, ok bool) {
	if _, ok := errors.AsType[*store.ReplacedError](err); ok {
		return StreamReplaced, true
	}
	if _, ok := errors.AsType[*store.DivergedError](err); ok {
		return CursorDiverged, true
	}
	if _, ok := errors.AsType[*store.NotFoundError](err); ok {
		return CursorAhead, true
	}
	_, ok = errors.AsType[*store.AheadError](err)
	return CursorAhead, ok
}

// readFirst reads the first matching events after q.After. It reads in small batches, so
// that the page is never in memory twice.
func (s *Service) readFirst(ctx context.Context, ref store.Ref, q Query) (Page, error) {
	limit := DefaultLimit
	if q.Limit != nil {
		limit = *q.Limit
	}
	r := reader{store: s.store, ref: ref, withoutData: q.WithoutData}
	r.moveTo(q.After)
	b, types := new(pageBuilder), newFilter(q.Types)
	scanned, scannedBytes, full := 0, 0, false
	remaining := func() int { // entries that may still be scanned
		n := maxScan - scanned
		switch left := limit - b.count; {
		case left == 0, full, scannedBytes >= maxScanBytes:
			return 0
		case types == nil:
			n = min(n, left)
		}
		if q.Before > 0 {
			n = int(min(uint64(n), q.Before-1-min(q.Before-1, r.at.Seq)))
		}
		return n
	}
	for n := remaining(); ; n = min(remaining(), int(min(r.head-r.at.Seq, maxScan))) {
		if n == 0 && r.linked {
			break
		}
		read, err := r.read(ctx, r.at.Seq+uint64(n), n, readBytes)
		if err != nil {
			return Page{Pieces: b.pieces}, err
		}
		for e, err := range read.all() {
			if err != nil {
				read.release()
				return Page{Pieces: b.pieces}, err
			}
			if full = b.count == limit || b.full(e); full {
				break
			}
			if types.matches(e.head) {
				b.add(e)
			}
			r.advance(e)
			scanned++
			scannedBytes += e.scanCost()
		}
		read.release()
	}
	page := Page{Pieces: b.finish(), Count: b.count, Cursor: &r.at}
	if r.at.Seq < r.head && (q.Before == 0 || r.at.Seq+1 < q.Before) {
		page.Next = r.at.Seq
	}
	return page, nil
}

// backwardBatch is the number of entries per backward read.
const backwardBatch = 1000

// readLast reads the last matching events before q.Before.
func (s *Service) readLast(ctx context.Context, ref store.Ref, q Query) (Page, error) {
	stream, err := s.store.Stream(ctx, ref)
	if err != nil {
		return Page{}, err
	}
	last := stream.Head // highest position to scan
	if q.Before > 0 {
		last = min(last, q.Before-1)
	}
	var render func(store.Record) renderedEntry
	if stream.Kind == store.Events {
		render = func(r store.Record) renderedEntry { return renderEvent(r.Entry) }
	} else {
		render = newOpaqueRenderer(ref.Name, stream.Identity, q.WithoutData).render
	}
	types := newFilter(q.Types)
	if last <= q.After || *q.Last == 0 { // only the cursor is needed
		q.After, q.Limit = max(q.After, last), new(0)
		return s.readFirst(ctx, ref, q)
	}
	var cursor protocol.Cursor
	var found []renderedEntry
	at, full := last+1, false // at is the lowest position scanned
	scanned, scannedBytes, size := 0, 0, 0
	for len(found) < *q.Last && scanned < maxScan && scannedBytes < maxScanBytes && at > q.After+1 && !full {
		n := backwardBatch
		if types == nil {
			n = min(n, *q.Last-len(found))
		}
		records, err := s.store.Back(ctx, ref, at, n)
		if err != nil {
			return Page{}, err
		}
		for _, record := range records {
			e := render(record)
			if scanned == 0 {
				cursor = protocol.Cursor{Stream: stream.Identity, Seq: e.seq, Link: e.link}
			}
			if full = e.seq <= q.After || len(found) == *q.Last || len(found) > 0 && size+e.size() > maxPage; full {
				break
			}
			at = e.seq
			scanned++
			scannedBytes += e.scanCost()
			if types.matches(e.head) {
				found = append(found, e.clone())
				size += e.size()
			}
		}
	}
	var b pageBuilder
	for _, e := range slices.Backward(found) {
		b.add(e)
	}
	page := Page{Pieces: b.finish(), Count: b.count, Cursor: &cursor}
	if at > q.After+1 {
		page.Earlier = at
	}
	if cursor.Seq < stream.Head {
		page.Next = cursor.Seq
	}
	return page, nil
}

// Page is a page of events. The caller must Release it after use.
type Page struct {
	// Pieces holds a JSON array of envelopes, oldest first, in chunks sized for one write
	// each.
	Pieces [][]byte
	Count  int // number of envelopes

	// Next is the position after which more events may follow; 0 on the last page.
	Next uint64

	// Earlier is the position before which more events may exist; 0 if none. It is set
	// only for Query.Last.
	Earlier uint64

	Cursor *protocol.Cursor // the last scanned position; nil if the stream does not exist
	Reset  string           // why reading restarted at the beginning, if it did
}

// Release returns the page's memory to the pool.
func (p *Page) Release() {
	wire := store.Page{Wire: p.Pieces}
	wire.Release()
	p.Pieces = nil
}

// MaxPage is the peak memory needed to build a page, in bytes, including read buffers. A
// single larger event exceeds it.
const MaxPage = maxPage + 2*store.PieceSize

// pageBuilder builds a JSON array of envelopes, copying each only once.
type pageBuilder struct {
	pieces [][]byte
	count  int
	bytes  int
}

// full reports whether e would exceed the page size. The first envelope always fits.
func (b *pageBuilder) full(e renderedEntry) bool { return b.count > 0 && b.bytes+e.size() > maxPage }

func (b *pageBuilder) add(e renderedEntry) {
	size := len("[") + e.size() + len("]")
	n := len(b.pieces) - 1
	if n < 0 || cap(b.pieces[n])-len(b.pieces[n]) < size {
		var piece []byte
		if size > store.PieceSize {
			piece = make([]byte, 0, size)
		} else {
			piece = store.NewPiece()
		}
		b.pieces = append(b.pieces, piece)
		n++
	}
	separator := byte(',')
	if b.count == 0 {
		separator = '['
	}
	b.pieces[n] = e.append(append(b.pieces[n], separator))
	b.count++
	b.bytes += e.size()
}

// finish closes the array and returns its chunks. It copies a mostly empty last chunk out
// of the pool, because a slow client may hold it for a long time.
func (b *pageBuilder) finish() [][]byte {
	if b.count == 0 {
		return [][]byte{[]byte("[]")}
	}
	n := len(b.pieces) - 1
	b.pieces[n] = append(b.pieces[n], ']')
	if len(b.pieces[n]) <= store.PieceSize/4 {
		large := store.Page{Wire: [][]byte{b.pieces[n]}}
		b.pieces[n] = bytes.Clone(b.pieces[n])
		large.Release()
	}
	return b.pieces
}
