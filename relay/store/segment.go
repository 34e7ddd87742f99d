package store

import (
	"iter"
	"time"

	"hearth/relay/protocol"
)

// Segment is the preferred name of [Run].
type Segment = Run

// Run is a segment: consecutive entries that one key wrote at one time. Streams are
// stored and copied in segments. New code should use the name [Segment]; an automation
// run is a [RuleRun].
type Run struct {
	First     uint64
	Count     int
	Bytes     int // total size of the entries' data
	WrittenAt time.Time
	Writer    string // ID of the client's key; empty if none
	Wire      []byte // entries encoded by protocol.Entry.Append
}

// Last returns the position of the segment's last entry.
func (r Run) Last() uint64 { return r.First + uint64(r.Count) - 1 }

// Restore is a request to import a stream, or its remainder, with the original identity,
// times and writers.
type Restore struct {
	// Stream is the state of the stream after the restore.
	Stream

	// After is the expected current head, or nil if the stream must not exist.
	After *protocol.Cursor

	// Runs yields the verified segments from After to the new head. An error aborts the
	// restore. The store iterates once, on another goroutine, before Restore returns. The
	// iterator may reuse memory between segments.
	Runs iter.Seq2[VerifiedSegment, error]
}

// VerifiedSegment is the preferred name of [Walked].
type VerifiedSegment = Walked

// Walked is a verified segment with the dedup keys of the batches and events that end in
// it.
type Walked struct {
	Run
	Keyed []Keyed
}
