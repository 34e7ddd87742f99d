package store

import (
	"iter"
	"time"

	"hearth/relay/protocol"
)

// Segment holds consecutive entries that one key wrote at one time. Streams are stored and
// copied in segments.
type Segment struct {
	First     uint64
	Count     int
	Bytes     int // total size of the entries' data
	WrittenAt time.Time
	Writer    string // ID of the client's key; empty if none
	Wire      []byte // entries encoded by protocol.Entry.Append
}

// Last returns the position of the segment's last entry.
func (s Segment) Last() uint64 { return s.First + uint64(s.Count) - 1 }

// Restore is a request to import a stream, or its remainder, with the original identity,
// times and writers.
type Restore struct {
	// Stream is the state of the stream after the restore.
	Stream

	// After is the expected current head, or nil if the stream must not exist.
	After *protocol.Cursor

	// Segments yields the verified segments from After to the new head. An error aborts the
	// restore. The store iterates once, on another goroutine, before Restore returns. The
	// iterator may reuse memory between segments.
	Segments iter.Seq2[VerifiedSegment, error]
}

// VerifiedSegment is a verified segment with the dedup keys of the batches and events that end in
// it.
type VerifiedSegment struct {
	Segment
	Keyed []Keyed
}
