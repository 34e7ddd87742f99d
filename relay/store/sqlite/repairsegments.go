package sqlite

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"zombiezen.com/go/sqlite"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// salvagedStream is a stream during a repair.
type salvagedStream struct {
	store.Stream // as stored, so any field may be wrong or missing until endStream
	key, space   int64
	hasRow       bool // its row in the table of streams was readable
	hasHead      bool // that row says where it ends, and nothing shows that the row is outdated
	storedTail   uint64
	otherRef     store.Ref     // its name in the index, if that differs
	firstLink    protocol.Link // stored with entry 1; it proves the identity in a backup
	copied       uint64        // number of entries in its readable segments

	verified store.ChainVerifier // after the last segment of the intact beginning
	whole    store.ChainVerifier // after the last of those segments that ends a batch
	reached  bool                // the intact beginning includes the stored link
	complete bool                // no entry is missing
	before   uint64              // the highest position that it is known to have had; set by endStream

	backedUp *backupStream // in the newest backup that it continues; nil if there is none
}

// stream returns the stream with a key. It adds a stream without a name if the row is lost.
func (j *repairJob) stream(key int64) *salvagedStream {
	if j.streams[key] == nil {
		j.streams[key] = &salvagedStream{key: key}
	}
	return j.streams[key]
}

func (j *repairJob) sortedStreams() []*salvagedStream {
	return slices.SortedFunc(maps.Values(j.streams), func(a, b *salvagedStream) int { return cmp.Compare(a.key, b.key) })
}

// follows reports whether the first entry in wire continues the chain after position seq.
func follows(seq uint64, link protocol.Link, wire []byte) bool {
	e, _, err := protocol.DecodeEntry(wire)
	return err == nil && e.Seq == seq+1 && protocol.NewChain(seq, link).Next(e.Epoch, e.Data) == e.Link
}

// trimSegment returns the entries of seg from first to last, and the last of them. It counts them
// again, and stops at an entry that it cannot decode.
func trimSegment(seg store.Segment, first, last uint64) (part store.Segment, end protocol.Entry) {
	part = store.Segment{First: max(first, seg.First), WrittenAt: seg.WrittenAt, Writer: seg.Writer}
	start := seg.Wire
	rest := seg.Wire
	for seq := seg.First; seq <= last && len(rest) > 0; seq++ {
		e, after, err := protocol.DecodeEntry(rest)
		if err != nil {
			break
		}

		rest = after
		if seq < first {
			start = rest
			continue
		}
		part.Count++
		part.Bytes += len(e.Data)
		end = e
	}

	part.Wire = start[:len(start)-len(rest)]
	return part, end
}

// segmentCopier copies the readable segments, intact or not, so that all later steps work on a sound file.
type segmentCopier struct {
	*repairJob
	starts []int64        // IDs of the first segments of the known streams, ascending
	key    int64          // stream of the previous row
	last   protocol.Entry // position and link of its last entry
	bytes  uint64
}

func (j *repairJob) copySegments() error {
	c := &segmentCopier{repairJob: j}
	for _, s := range j.sortedStreams() {
		c.starts = append(c.starts, segmentID(s.key, 1))
	}

	whole, err := j.old.scan("run", c.starts, c.copyRow)
	if err != nil {
		return err
	}
	if !whole {
		j.damaged["run"] = true
	}

	// A damaged page can hide rows without failing the scan.
	hidden := slices.ContainsFunc(j.sortedStreams(), func(s *salvagedStream) bool { return !s.hasRow || s.copied < s.Head })
	if !hidden && !j.damaged["run"] {
		return nil
	}
	return j.old.scanOrphans("run", "count, bytes, written_at, writer, body", c.copyOrphan)
}

// copyOrphan copies a row of an orphaned page, unless it is a repetition or no segment. Only the
// IDs of segments are large enough to hold a stream's key.
func (c *segmentCopier) copyOrphan(row *sqlite.Stmt) error {
	id := row.ColumnInt64(0)
	if !validKey(id >> positionBits) {
		return nil
	}

	repeated, err := c.exists("SELECT 1 FROM run WHERE id = ?", id)
	if repeated || err != nil {
		return err
	}
	return c.copyRow(row)
}

func (c *segmentCopier) copyRow(row *sqlite.Stmt) error {
	size := row.ColumnLen(5)
	c.segmentBuffer = slices.Grow(c.segmentBuffer[:0], size)
	wire := c.segmentBuffer[:size]
	row.ColumnBytes(5, wire)
	c.bytes += uint64(size)
	c.Progress(c.bytes)

	id := c.correctID(row.ColumnInt64(0), wire)
	key := id >> positionBits
	seg := store.Segment{First: uint64(id) & maxPosition, WrittenAt: time.UnixMilli(row.ColumnInt64(3)), Writer: row.ColumnText(4), Wire: wire}
	if !validKey(key) || seg.First == 0 {
		c.damaged["run"] = true
		return nil
	}

	c.key = key
	seg, c.last = trimSegment(seg, 1, maxPosition)
	if len(seg.Wire) < size {
		seg.Wire = wire // intact entries may follow the damage
		seg.Count = row.ColumnInt(1)
	}

	err := c.stmts.insertSegment(key, seg)
	if isRejected(err) {
		c.damaged["run"] = true
		return nil
	}
	if err != nil {
		return err
	}

	s := c.stream(key)
	s.copied += uint64(seg.Count)
	if seg.First == 1 {
		_, first := trimSegment(seg, 1, 1)
		s.firstLink = first.Link
		if _, err := store.ReadEnvelope(first.Data); err != nil && c.startsStream(id, wire) {
			s.Kind = store.Entries // whatever its row says
		}
	}
	return nil
}

// correctID returns the ID that the hash chain proves for the next row, or else its stored ID. A
// row with an altered ID could displace an intact segment, even in another stream.
func (c *segmentCopier) correctID(stored int64, wire []byte) int64 {
	next := segmentID(c.key, c.last.Seq+1)
	if stored == next || follows(c.last.Seq, c.last.Link, wire) {
		return next
	}

	i, _ := slices.BinarySearch(c.starts, segmentID(c.key, maxPosition))
	if i < len(c.starts) && !c.startsStream(stored, wire) && c.startsStream(c.starts[i], wire) {
		return c.starts[i]
	}
	return stored
}

// startsStream reports whether id and wire are the first segment of a known stream.
func (c *segmentCopier) startsStream(id int64, wire []byte) bool {
	s := c.streams[id>>positionBits]
	return s != nil && id&maxPosition == 1 && follows(0, protocol.Genesis(s.Identity), wire)
}

// eachSegment visits a stream's segments in the new database that start after a position, until
// visit returns false. A segment is valid only during its visit.
func (j *repairJob) eachSegment(key int64, after uint64, visit func(store.Segment) (bool, error)) error {
	for after < maxPosition {
		list, _, err := readSegments(j.conn, key, after+1, maxPosition, readChunkSize, j.segmentBuffer[:0])
		if err != nil || len(list) == 0 {
			return err
		}

		for _, seg := range list {
			more, err := visit(seg)
			if err != nil || !more {
				return err
			}
			after = seg.First
		}
	}
	return nil
}

func (j *repairJob) verifyStreams() error {
	for _, s := range j.sortedStreams() {
		if err := j.verifyFromStart(s); err != nil {
			return err
		}
		if s.Kind != store.Events || s.otherRef.Name == "" {
			continue
		}

		// Events name their stream, which settles whether the row or the index is right.
		if s.verified.Seq() == 0 {
			s.Ref, s.otherRef = s.otherRef, s.Ref
			if err := j.verifyFromStart(s); err != nil {
				return err
			}
		}
		if s.verified.Seq() > 0 && s.Space == s.otherRef.Space {
			s.otherRef = store.Ref{}
		}
	}
	return nil
}

func (j *repairJob) verifyFromStart(s *salvagedStream) error {
	s.verified = *store.NewChainVerifier(s.Ref, s.Kind, s.Identity)
	s.whole = s.verified
	s.reached = s.whole.Link() == s.Link
	if err := j.exec("DELETE FROM batch WHERE stream = ?", s.key); err != nil {
		return err
	}
	return j.verifyOnward(s)
}

// verifyOnward extends a stream's intact beginning up to its end or the next gap. The stored link
// marks the head, because the stored position may be altered.
func (j *repairJob) verifyOnward(s *salvagedStream) error {
	intact := true
	err := j.eachSegment(s.key, s.verified.Seq(), func(seg store.Segment) (more bool, err error) {
		intact, err = j.take(s, seg)
		s.reached = s.reached || s.whole.Link() == s.Link
		return intact, err
	})
	if err != nil {
		return err
	}

	outdated, err := j.continuesPastHead(s)
	if outdated {
		s.hasHead = false
		j.damaged["stream"] = true
	}

	switch {
	case !s.hasHead:
		s.complete = intact && !j.damaged["run"]
	case s.reached:
		s.complete = true
	default:
		s.complete = intact && s.whole.Seq() >= s.Head
	}
	return err
}

// continuesPastHead reports whether a stream's row is older than its segments, as it is after a lost
// write. A batch that was never acknowledged has no end, and lies between the head and the tail.
func (j *repairJob) continuesPastHead(s *salvagedStream) (bool, error) {
	if !s.hasHead || !s.reached {
		return false, nil
	}
	if s.whole.Link() != s.Link {
		return true, nil
	}

	known := min(max(s.storedTail, s.verified.Seq()), maxPosition)
	return j.exists("SELECT 1 FROM run WHERE id > ? AND id <= ?", segmentID(s.key, known), segmentID(s.key, maxPosition))
}

// take adds a segment to a stream's intact beginning, and indexes its dedup keys. It changes
// nothing if the segment does not continue the chain.
func (j *repairJob) take(s *salvagedStream, seg store.Segment) (intact bool, err error) {
	next := s.verified
	job, corruption := next.Take([]store.Segment{seg})
	intact = s.Name != "" && corruption == nil && job.Check() == nil
	if !intact {
		return false, nil
	}

	s.verified = next
	if next.Whole() {
		s.whole = next
	}

	for _, k := range job.Keyed {
		if err := bind(j.stmts.addBatchIfAbsent).int(s.key).int(truncateKey(k.Key())).uint(k.First).exec(); err != nil {
			return false, err
		}
	}
	return true, nil
}
