package sqlite

import (
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// createPatchTable creates the table in which a backup's segments wait until they are proved. A
// gap may be larger than the memory.
const createPatchTable = "CREATE TABLE patch (id INTEGER PRIMARY KEY, count, bytes, written_at, writer, body)"

// match finds the stream of the database that has b's identity. The link of entry 1 proves an
// identity that is lost or altered, and the stream then takes its description from the backup.
func (p *backupPass) match(b *backupStream, first store.Segment) error {
	_, e := trimSegment(first, 1, 1)
	s := p.byName[b.Ref]
	if s == nil {
		s = p.byFirstLink[e.Link]
		delete(p.byFirstLink, e.Link)
	}
	if s == nil || s.Identity != b.Identity && s.firstLink != e.Link {
		return nil
	}

	b.local = s
	s.otherRef = store.Ref{}
	if s.Ref == b.Ref && s.Kind == b.Kind && s.Identity == b.Identity {
		return nil
	}
	if s.Kind != b.Kind && s.firstLink != e.Link {
		b.local = nil
		return nil
	}

	return p.job.describe(s, b.Stream)
}

// offer adds the part of a segment that lies in a gap to the pending entries. They fill the gap as
// soon as they join the entry behind it, or the stored head.
func (p *backupPass) offer(b *backupStream, seg store.Segment) error {
	s := b.local
	if seg.Last() <= s.verified.Seq() {
		return nil
	}

	head := uint64(maxPosition)
	if s.hasHead {
		head = s.Head
	}
	seg, last := trimSegment(seg, s.verified.Seq()+1, head)
	if seg.Count == 0 || b.pending == 0 && !follows(s.verified.Seq(), s.verified.Link(), seg.Wire) {
		b.diverged = true
		return nil
	}

	err := bind(p.job.conn.Prep("INSERT INTO patch VALUES (?, ?, ?, ?, nullif(?, ''), ?)")).int(segmentID(s.key, seg.First)).
		int(int64(seg.Count)).int(int64(seg.Bytes)).int(seg.WrittenAt.UnixMilli()).text(seg.Writer).blob(seg.Wire).exec()
	if err != nil {
		return err
	}
	b.pending = last.Seq

	var next []byte
	_, err = bind(p.job.conn.Prep("SELECT body FROM run WHERE id = ?")).int(segmentID(s.key, last.Seq+1)).one(func(c *columns) { next = c.blob() })
	if err != nil {
		return err
	}
	if last.Link != s.Link && !follows(last.Seq, last.Link, next) {
		differs, err := p.job.storesOtherLink(s, last.Seq, last.Link)
		b.contradicted = b.contradicted || differs
		return err
	}

	if err := p.apply(b); err != nil {
		return err
	}
	if s.complete && !p.job.needsBackup() {
		return errFilled
	}
	return nil
}

// storesOtherLink reports whether the database shows that a stream had no entry with this position and link.
func (j *repairJob) storesOtherLink(s *salvagedStream, seq uint64, link protocol.Link) (bool, error) {
	switch {
	case s.complete && seq > s.whole.Seq():
		return true, nil
	case !s.complete && s.hasHead && seq >= s.Head:
		return link != s.Link, nil
	}

	row, found, err := readSegmentAt(j.stmts.segmentAt, s.key, seq)
	if err != nil || !found || row.last() < seq {
		return false, err
	}

	_, e := trimSegment(store.Segment{First: row.first, Wire: row.body}, seq, seq)
	return e.Seq == seq && e.Link != link, nil
}

// apply moves a stream's pending entries into its gap.
func (p *backupPass) apply(b *backupStream) error {
	s := b.local
	gap := admin.FilledGap{Space: s.Space, Stream: s.Name, First: s.verified.Seq() + 1, Last: b.pending}
	for _, statement := range []string{"DELETE FROM run", "INSERT INTO run SELECT * FROM patch", "DELETE FROM patch"} {
		if err := p.job.exec(statement+" WHERE id BETWEEN ? AND ?", segmentID(s.key, gap.First), segmentID(s.key, gap.Last)); err != nil {
			return err
		}
	}

	p.filled = append(p.filled, gap)
	b.pending = 0
	b.contradicted = false
	return p.job.verifyOnward(s)
}

// applyPending fills the gaps in which a verified backup ends. No link proves those entries, so
// they count only if the stream continues that backup. Without its timelines, the database cannot
// show whether a restore has discarded them.
func (p *backupPass) applyPending() error {
	for _, b := range p.streams {
		if b.pending == 0 || !p.continuedBy(b) {
			continue
		}
		if err := p.apply(b); err != nil {
			return err
		}
		p.filled[len(p.filled)-1].Unproven = p.job.damaged["timeline"]
	}
	return nil
}

// compareEnd notes whether a backup goes on where a complete stream ends.
func (b *backupStream) compareEnd(seg store.Segment) {
	next := b.local.whole.Seq() + 1
	if next < seg.First || next > seg.Last() {
		return
	}

	rest, _ := trimSegment(seg, next, next)
	b.ahead = follows(next-1, b.local.whole.Link(), rest.Wire)
}

// reopenStreams marks the streams as incomplete that have less than a backup of the current
// timeline, and adds those that are missing. Within a timeline, no stream shrinks or goes. It
// reports whether there are any.
func (p *backupPass) reopenStreams() (reopened bool, err error) {
	j := p.job
	for _, b := range p.streams {
		if b.local != nil && !b.ahead {
			continue
		}

		if b.local == nil {
			b.local, err = j.addStream(b.Stream, p.byName[b.Ref])
			if err != nil {
				return false, err
			}
		}

		// Without its row and some segments, a stream can seem to end anywhere.
		explained := j.damaged["stream"] && j.damaged["run"]
		j.rolledBack = j.rolledBack || !explained
		b.ahead = true
		b.local.hasHead = false
		b.local.complete = false
		reopened = true
	}
	return reopened, nil
}

// addStream gives the database a stream of a backup. s is what is left under its name, or nil.
func (j *repairJob) addStream(from store.Stream, s *salvagedStream) (*salvagedStream, error) {
	// The rows of a lost stream must not pass to the new stream.
	const inUse = "SELECT 1 WHERE ?1 IN (SELECT stream FROM progress UNION ALL SELECT stream FROM evaluation UNION ALL SELECT stream FROM blob_stream)"
	for key := int64(1); s == nil; key++ {
		if j.streams[key] != nil {
			continue
		}

		used, err := j.exists(inUse, key)
		if err != nil {
			return nil, err
		}
		if !used {
			s = j.stream(key)
		}
	}
	return s, j.describe(s, from)
}
