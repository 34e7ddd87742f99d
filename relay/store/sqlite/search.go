package sqlite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Search is like [Reader.Scan], but checks the link of each entry that visit reports as a match.
// An altered match marks the stream as corrupt, and the caller must then discard its matches.
// Other entries are not hashed, which keeps a search for rare words fast.
func (r *Reader) Search(ctx context.Context, ref store.Ref, from, to uint64, skip func(store.Segment) (skipped, more bool), visit func(*store.Record) (matched, more bool)) error {
	return r.read(ctx, func(conn *connection) error {
		s, err := r.findRange(conn, ref, from, to)
		if err != nil {
			return err
		}

		return r.newLinkChecker(conn, s).search(from, to, skip, visit)
	})
}

// seekRows is about the number of rows that a scan steps over in the time of one seek.
const seekRows = 8

// ScanAt visits the entries at strictly ascending positions, and checks them as [Reader.Search]
// checks its matches.
func (r *Reader) ScanAt(ctx context.Context, ref store.Ref, positions []uint64, visit func(*store.Record)) error {
	if len(positions) == 0 {
		return nil
	}
	for i, position := range positions[1:] {
		if position <= positions[i] {
			return fmt.Errorf("position %d does not follow position %d", position, positions[i])
		}
	}

	var segmentEnd uint64
	noteSegment := func(s store.Segment) (skipped, more bool) {
		segmentEnd = s.Last()
		return false, true
	}
	visitWanted := func(record *store.Record) (matched, more bool) {
		matched = record.Seq == positions[0]
		if matched {
			visit(record)
			positions = positions[1:]
		}
		return matched, len(positions) > 0 && positions[0] <= segmentEnd+seekRows
	}

	return r.read(ctx, func(conn *connection) error {
		last := positions[len(positions)-1]
		s, err := r.findRange(conn, ref, positions[0], last)
		if err != nil {
			return err
		}

		links := r.newLinkChecker(conn, s)
		for len(positions) > 0 {
			from := max(positions[0]-1, 1) // the entry before supplies the link
			if err := links.search(from, last, noteSegment, visitWanted); err != nil {
				return err
			}
		}
		return nil
	})
}

// linkChecker checks single entries of a stream against the stored links before them.
type linkChecker struct {
	reader *Reader
	conn   *connection
	stream streamRow

	chain   *protocol.Chain  // at the entry that was visited last
	entries []protocol.Entry // the start of the segment that was read last, for a backward search
}

func (r *Reader) newLinkChecker(conn *connection, s streamRow) *linkChecker {
	return &linkChecker{reader: r, conn: conn, stream: s, chain: protocol.NewChain(0, protocol.Genesis(s.Identity))}
}

// search scans a range, and checks each entry that visit reports as a match.
func (c *linkChecker) search(from, to uint64, skip func(store.Segment) (skipped, more bool), visit func(*store.Record) (matched, more bool)) error {
	var linkErr error
	err := c.reader.scan(c.conn, c.stream, from, to, skip, func(record *store.Record) bool {
		matched, more := visit(record)
		if matched {
			linkErr = c.check(record.Entry)
		}
		c.chain.Move(record.Seq, record.Link)
		return more && linkErr == nil
	})
	return cmp.Or(linkErr, err)
}

// checkRecords checks consecutive records, which are given newest first. oldest is the segment
// of the last record. If it also holds the link before the records, it saves a query.
func (c *linkChecker) checkRecords(records []store.Record, oldest segmentRow) error {
	if before := records[len(records)-1].Seq - 1; before >= oldest.first {
		e, _, err := oldest.skipTo(oldest.body, before)
		if err != nil {
			return c.corrupt(before, err.Error())
		}
		c.chain.Move(before, e.Link)
	}

	for _, record := range slices.Backward(records) {
		if err := c.check(record.Entry); err != nil {
			return err
		}
	}
	return nil
}

func (c *linkChecker) check(e protocol.Entry) error {
	if before := e.Seq - 1; c.chain.Seq() != before {
		link, err := c.linkAt(before)
		if err != nil {
			return err
		}
		c.chain.Move(before, link)
	}

	if c.chain.Next(e.Epoch, e.Data) != e.Link {
		return c.corrupt(e.Seq, wrongLink)
	}
	return nil
}

// linkAt returns the stored link at a position. It has a statement of its own, so it works during a scan.
func (c *linkChecker) linkAt(seq uint64) (protocol.Link, error) {
	if seq == 0 {
		return protocol.Genesis(c.stream.Identity), nil
	}

	if n := len(c.entries); n == 0 || seq < c.entries[0].Seq || seq > c.entries[n-1].Seq {
		if err := c.load(seq); err != nil {
			return protocol.Link{}, err
		}
	}
	return c.entries[seq-c.entries[0].Seq].Link, nil
}

// load reads the segment that holds seq, up to that entry.
func (c *linkChecker) load(seq uint64) error {
	seg, found, err := readSegmentAt(c.conn.Prep(segmentAt), c.stream.key, seq)
	if err != nil {
		return c.reader.corruption.readError(c.stream.Ref, seq, err)
	}
	if !found || seq < seg.first || seq > seg.last() {
		return c.corrupt(seq, "entries are missing")
	}

	c.entries, err = seg.appendEntries(c.entries[:0], seg.first, seq)
	if err != nil {
		return c.corrupt(seg.first, err.Error())
	}
	return nil
}

func (c *linkChecker) corrupt(seq uint64, reason string) error {
	return c.reader.corruption.record(&store.CorruptError{Ref: c.stream.Ref, Seq: seq, Reason: reason})
}
