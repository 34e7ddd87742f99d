package sqlite

import (
	"context"

	"hearth/relay/protocol"
	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
)

// segmentsFrom selects a stream's segments, starting with the one that contains a
// position.
const segmentsFrom = `SELECT id, count, bytes, body FROM run
	WHERE id >= (SELECT max(id) FROM run WHERE id BETWEEN ?1 AND ?2) AND id <= ?3 ORDER BY id`

// Page implements [store.Store].
func (r *Reader) Page(ctx context.Context, req store.Read) (page store.Page, err error) {
	if t, ok := r.tails.get(req.Ref); ok && r.corruption.get(req.Ref) == nil && ctx.Err() == nil {
		if page, known, err := t.page(req); known {
			return page, err
		}
	}
	cached := r.tails.acquire(req.Ref)
	err = r.read(ctx, func(conn *connection) error {
		s, err := r.find(conn, req.Ref)
		if err != nil {
			return err
		}
		if err := checkCursor(s, req); err != nil {
			return err
		}
		if page = emptyPage(s, req); page.Last > 0 && req.After == nil && req.Entries <= 0 {
			page.Link, err = r.linkAt(conn, s, page.Last)
			return err
		}
		linkUnused := req.After == nil && s.Kind != store.Events
		known := linkUnused || r.tails.isPageEnd(cached, req.After)
		if err := r.fill(conn, s, req, &page, known); err != nil {
			return err
		}
		return r.cachePage(conn, cached, s, req, &page)
	})
	if err != nil {
		return store.Page{}, err
	}
	return page, nil
}

// emptyPage returns a page at the request's start position. Without a cursor, its link is
// valid only at position 0 and at the head.
func emptyPage(s streamRow, req store.Read) store.Page {
	page := store.Page{Kind: s.Kind, Stream: s.Identity, Epoch: s.Epoch, Head: s.Head, Last: req.Behind}
	switch {
	case req.After != nil:
		page.Last, page.Link = req.After.Seq, req.After.Link
	case page.Last == s.Head:
		page.Link = s.Link
	default:
		page.Link = protocol.Genesis(s.Identity)
	}
	return page
}

// linkAt returns the stored link at a position of a stream, without checking that entry.
func (r *Reader) linkAt(conn *connection, s streamRow, seq uint64) (protocol.Link, error) {
	if seq == s.Head {
		return s.Link, nil
	}
	return r.newLinkChecker(conn, s).linkAt(seq)
}

// cachePage updates the tail cache from a page.
func (r *Reader) cachePage(conn *connection, cached *cachedTail, s streamRow, req store.Read, page *store.Page) (err error) {
	var before protocol.Link // link before the page
	switch {
	case !isTail(page):
	case req.After != nil:
		before = req.After.Link
	default:
		if before, err = r.linkAt(conn, s, req.Behind); err != nil {
			return err
		}
	}
	r.tails.fill(cached, s, before, page)
	return nil
}

// checkCursor validates a cursor or position as far as the stream's row allows.
func checkCursor(s streamRow, req store.Read) error {
	after := req.After
	switch {
	case after == nil && req.Behind > s.Head:
		return &store.AheadError{Ref: s.Ref, Seq: req.Behind, Head: s.Head}
	case after == nil:
		return nil
	case after.Stream != s.Identity:
		return &store.ReplacedError{Ref: s.Ref, Sent: after.Stream, Now: s.Identity}
	case after.Seq > s.Head:
		return &store.AheadError{Ref: s.Ref, Seq: after.Seq, Head: s.Head}
	case after.Seq == s.Head && after.Link != s.Link,
		after.Seq == 0 && after.Link != protocol.Genesis(s.Identity):
		return &store.DivergedError{Ref: s.Ref, Seq: after.Seq}
	}
	return nil
}

// fill reads the entries after the cursor into page. Unless checked is set, it starts with
// the entry at the cursor, whose link must match the cursor and precedes the page.
func (r *Reader) fill(conn *connection, s streamRow, req store.Read, page *store.Page, checked bool) (err error) {
	if page.Last == s.Head || req.Entries <= 0 {
		return nil
	}
	from := max(page.Last, 1)
	if checked {
		from = page.Last + 1
	}
	stmt := conn.Prep(segmentsFrom)
	stmt.BindInt64(1, segmentID(s.key, 1))
	stmt.BindInt64(2, segmentID(s.key, from))
	stmt.BindInt64(3, segmentID(s.key, s.Head))
	err = r.collect(stmt, s, req, page)
	if reset := stmt.Reset(); err == nil && reset != nil {
		err = wrapError("reading "+s.Name, reset)
	}
	if err == nil && page.Count == 0 {
		err = r.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: page.Last + 1, Reason: "entries are missing"})
	}
	return err
}

// collect adds the segments that stmt selects to page until it is full. It checks the links
// of events, because their readers get no links. Clients check opaque entries themselves.
func (r *Reader) collect(stmt *sqlite.Stmt, s streamRow, req store.Read, page *store.Page) error {
	corrupt := func(seq uint64, reason string) error {
		return r.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: seq, Reason: reason})
	}
	start := page.Cursor()
	b := newPageBuilder(page, req)
	for next := uint64(0); !b.full; {
		more, err := stmt.Step()
		if err != nil {
			return r.corruption.readError(s.Ref, max(next, page.Last+1), err)
		}
		if !more {
			break
		}
		seg := scanSegmentHeader(stmt)
		if next == 0 {
			next = seg.first // the first segment may start before the page
		}
		if seg.first != next || seg.last() > s.Head {
			return corrupt(next, "segments are not contiguous")
		}
		next = seg.last() + 1
		body := columnNoCopy(stmt, 3)
		if page.Last >= seg.first {
			at, rest, err := seg.skipTo(body, page.Last)
			if err != nil {
				return corrupt(page.Last, err.Error())
			}
			if req.After != nil && at.Link != req.After.Link {
				return &store.DivergedError{Ref: s.Ref, Seq: page.Last}
			}
			start.Link = at.Link
			body = rest
		}
		if err := b.add(seg, body, seg.last() == s.Head); err != nil {
			return corrupt(page.Last+1, err.Error())
		}
	}

	if s.Kind != store.Events {
		return nil
	}
	return r.checkPage(s.Ref, start, page)
}

// checkPage checks that the entries of page continue the hash chain from start.
func (r *Reader) checkPage(ref store.Ref, start protocol.Cursor, page *store.Page) error {
	chain := protocol.NewChain(start.Seq, start.Link)
	for e, err := range page.All() {
		if err != nil {
			return r.corruption.record(&store.CorruptError{Ref: ref, Seq: chain.Seq() + 1, Reason: err.Error()})
		}
		if chain.Next(e.Epoch, e.Data) != e.Link {
			return r.corruption.record(&store.CorruptError{Ref: ref, Seq: e.Seq, Reason: wrongLink})
		}
	}
	return nil
}

// scanSegmentHeader reads the columns id, count and bytes.
func scanSegmentHeader(stmt *sqlite.Stmt) segmentRow {
	return segmentRow{
		first: uint64(stmt.ColumnInt64(0)) & maxPosition,
		count: stmt.ColumnInt(1),
		bytes: stmt.ColumnInt(2),
	}
}
