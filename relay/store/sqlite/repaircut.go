package sqlite

import (
	"encoding/json"
	"fmt"
	"time"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// savedEntry is a line in the file of the entries that a repair has cut off.
type savedEntry struct {
	Space     string          `json:"space"`
	Stream    string          `json:"stream"`
	Position  uint64          `json:"position"`
	Epoch     uint32          `json:"epoch"`
	WrittenAt time.Time       `json:"written_at"`
	Event     json.RawMessage `json:"envelope,omitempty"`
	Data      []byte          `json:"data,omitempty"`

	// Unverified marks an entry whose link cannot be checked, because the entry before it is lost.
	Unverified bool `json:"unverified,omitzero"`
}

func (j *repairJob) endStreams() error {
	for _, s := range j.sortedStreams() {
		if err := j.endStream(s); err != nil {
			return err
		}
	}
	return nil
}

// endStream ends a stream with its last whole batch, and writes its row unless nothing is left.
func (j *repairJob) endStream(s *salvagedStream) error {
	segmentEnd := s.whole.Seq()
	if s.whole.Link() != s.Link {
		if err := j.takeLastBatches(s); err != nil {
			return err
		}
	}

	head := s.whole.Seq()
	s.before = head
	if !s.complete {
		saved, err := j.saveEntries(s, segmentEnd)
		if err != nil {
			return err
		}
		if !s.hasHead {
			s.Head = 0
		}
		s.before = max(head+saved, min(s.Head, maxPosition))
		j.report.Cut = append(j.report.Cut, admin.CutStream{Space: s.Space, Stream: s.Name, Head: head, Before: s.Head, Saved: saved})
	}

	s.Head = head
	if err := j.truncate(s); err != nil || head == 0 {
		return err
	}

	if s.otherRef.Name != "" {
		j.reportLoss(fmt.Sprintf("The stream %s/%s may have been named %s/%s.", s.Space, s.Name, s.otherRef.Space, s.otherRef.Name))
	}
	j.report.Streams++
	j.report.Entries += head
	return j.writeStream(s)
}

// takeLastBatches verifies entry by entry, because batches can end within a damaged segment.
func (j *repairJob) takeLastBatches(s *salvagedStream) error {
	s.verified = s.whole
	return j.eachSegment(s.key, s.whole.Seq(), func(seg store.Segment) (bool, error) {
		for len(seg.Wire) > 0 {
			entry, _ := trimSegment(seg, seg.First, seg.First)
			if entry.Count == 0 {
				return false, nil
			}

			intact, err := j.take(s, entry)
			if !intact {
				return false, err
			}
			seg.First++
			seg.Wire = seg.Wire[len(entry.Wire):]
		}
		return true, nil
	})
}

// saveEntries writes the entries behind a stream's new head that are not known to be altered, and
// counts them. They are in the segments that start after the given position.
func (j *repairJob) saveEntries(s *salvagedStream, after uint64) (saved uint64, err error) {
	out := json.NewEncoder(j.Entries)
	out.SetEscapeHTML(false)

	// An entry is checked against both links of its predecessor, since only its data or its link may be altered.
	seq := s.whole.Seq()
	stored := s.whole.Link()
	computed := stored

	err = j.eachSegment(s.key, after, func(seg store.Segment) (bool, error) {
		for _, e := range decodableEntries(seg) {
			unacknowledged := s.hasHead && e.Seq > s.Head
			if e.Seq <= s.whole.Seq() || unacknowledged {
				continue
			}

			checkable := e.Seq == seq+1 && (s.hasRow || seq > 0)
			link := protocol.NewChain(seq, stored).Next(e.Epoch, e.Data)
			intact := link == e.Link || protocol.NewChain(seq, computed).Next(e.Epoch, e.Data) == e.Link
			seq = e.Seq
			stored = e.Link
			computed = link
			if checkable && !intact {
				continue
			}

			line := savedEntry{Space: s.Space, Stream: s.Name, Position: e.Seq, Epoch: e.Epoch, WrittenAt: seg.WrittenAt, Unverified: !intact}
			if _, err := line.WrittenAt.MarshalJSON(); err != nil { // no link covers the time
				line.WrittenAt = time.Time{}
			}
			if s.Kind == store.Events && json.Valid(e.Data) {
				line.Event = e.Data
			} else {
				line.Data = e.Data
			}
			if err := out.Encode(line); err != nil {
				return false, err
			}
			saved++
		}
		return true, nil
	})
	return saved, err
}

// decodableEntries returns the entries of a damaged segment. It skips bytes that start none.
func decodableEntries(seg store.Segment) (list []protocol.Entry) {
	for rest := seg.Wire; len(rest) > 0; {
		e, after, err := protocol.DecodeEntry(rest)
		if err != nil || e.Seq < seg.First || e.Seq > seg.Last() {
			rest = rest[1:]
			continue
		}

		list = append(list, e)
		rest = after
	}
	return list
}

// truncate deletes the entries past a stream's head, and the dedup keys of the events among them.
func (j *repairJob) truncate(s *salvagedStream) error {
	err := bind(j.stmts.deleteSegments).int(segmentID(s.key, s.Head+1)).int(segmentID(s.key, maxPosition)).exec()
	if err != nil {
		return err
	}

	if err := j.exec("DELETE FROM batch WHERE stream = ? AND first > ?", s.key, s.Head); err != nil {
		return err
	}

	row, found, err := readSegmentAt(j.stmts.segmentAt, s.key, s.Head)
	if err != nil || !found {
		return err
	}

	last, _ := trimSegment(store.Segment{First: row.first, Wire: row.body}, 1, s.Head)
	return j.each("UPDATE run SET count = ?, bytes = ?, body = ? WHERE id = ? RETURNING written_at", func(c *columns) error {
		if !s.hasHead || !s.complete {
			s.WrittenAt = time.UnixMilli(c.int())
		}
		return nil
	}, last.Count, last.Bytes, last.Wire, segmentID(s.key, last.First))
}

// writeStream writes a stream's row, with the totals of its verified entries.
func (j *repairJob) writeStream(s *salvagedStream) error {
	created := s.CreatedAt.UnixMilli()
	if s.hasRow { // a space that only a backup could name keeps its key, and so its rules
		if err := j.addSpace(s.space, s.Space, created); err != nil {
			return err
		}
	}
	if err := bind(j.stmts.addSpace).text(s.Space).int(created).exec(); err != nil {
		return err
	}

	link := s.whole.Link()
	return j.exec(`INSERT INTO stream (key, space, name, kind, id, epoch, head, tail, link, bytes, created_at, written_at)
		SELECT ?, key, ?, ?, ?, ?, ?, ?, ?, ?, ?, ? FROM space WHERE name = ?`,
		s.key, s.Name, int64(s.Kind), s.Identity[:], s.whole.Epoch(), s.Head, s.Head, link[:], s.whole.Bytes(), created, s.WrittenAt.UnixMilli(), s.Space)
}
