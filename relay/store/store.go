// Package store defines the operations, types and errors of a stream store. Verification, backup,
// restore, repair and import all check the hash chain with its [ChainVerifier].
package store

import (
	"context"
	"iter"
	"time"

	"hearth/relay/protocol"
)

// Store is a durable store of streams. It is safe for concurrent use. A write returns
// only after it is synced to disk.
type Store interface {
	// Append atomically writes a batch at consecutive positions at the end of a stream,
	// unless it repeats a stored batch. A batch without an identity creates the stream if
	// needed.
	//
	// It returns *NotFoundError, *ReplacedError, *EpochBehindError, *OutOfPlaceError,
	// *WrongKindError, *CorruptError, *FullError, ErrClosed, or the context's error if
	// ctx ends before the write starts. Any other error is a system failure. After an
	// error, no part of the batch is stored.
	Append(ctx context.Context, a Append) (Written, error)

	// Restore atomically imports a stream, or the part after its current head. It returns
	// the errors of Append and of the iterator.
	Restore(ctx context.Context, r Restore) error

	// Page reads entries after a cursor. It returns *NotFoundError, *ReplacedError,
	// *AheadError, *DivergedError, *CorruptError, ErrClosed or the context's error.
	// It checks the links of events, and leaves those of opaque entries to the client.
	Page(ctx context.Context, r Read) (Page, error)

	// Heads returns the state of each named stream from one snapshot, in the order of
	// names. A missing stream has the zero State.
	Heads(ctx context.Context, space string, names []string) ([]State, error)

	// Streams lists at most limit streams that follow after, ordered by space and name.
	Streams(ctx context.Context, after Ref, limit int) ([]Stream, error)

	// Stream returns one stream, or a *NotFoundError.
	Stream(ctx context.Context, ref Ref) (Stream, error)

	// Back reads entries before a position, newest first. If before is 0, it starts at
	// the head. It stops at limit entries or at the byte limit of a page, but returns at
	// least one entry if any exists. It checks their links, and returns the same errors as Page.
	Back(ctx context.Context, ref Ref, before uint64, limit int) ([]Record, error)

	// Epochs lists the starts of at most limit epochs, newest first. It returns the same
	// errors as Page.
	Epochs(ctx context.Context, ref Ref, limit int) ([]EpochStart, error)

	// Record returns one entry, or a *NotFoundError. It checks the entry's link.
	Record(ctx context.Context, ref Ref, seq uint64) (Record, error)

	// Segments reads about 1 MiB of segments in the range (after, head], in order. head must
	// be a current or former head. It returns the same errors as Page.
	Segments(ctx context.Context, ref Ref, after, head uint64) ([]Segment, error)

	// Totals returns the store's counts and sizes.
	Totals(ctx context.Context) (Totals, error)

	// Damaged lists the streams known to be corrupt, ordered by space and name. Reads and
	// writes of these streams fail with the listed error.
	Damaged() []*CorruptError

	// Verify checks every hash chain from its start, and the store's invariants. It
	// writes nothing, but adds corrupt streams to Damaged. It returns *NotFoundError if
	// v.Only does not exist, ErrClosed or the context's error.
	Verify(ctx context.Context, v Verify) (Verified, error)

	// Publish atomically appends events at consecutive positions, creating the stream if
	// needed. An event whose ID already exists is skipped. A command's result is saved in
	// the same transaction, and a repeated command does nothing.
	//
	// It returns the errors of Append, *UnknownChainError or *NotFirstError. Errors are
	// not saved as command results.
	Publish(ctx context.Context, p Publish) (Publication, error)

	// SaveResult saves the result of a command that has no effect, such as a rejection. It
	// returns the first result saved for the command.
	// The newest million results are kept for 30 days.
	SaveResult(ctx context.Context, c Command, result []byte) (first []byte, err error)

	// Find returns the event with the given ID, or a *NotFoundError. It also returns the
	// errors of Page.
	Find(ctx context.Context, ref Ref, id string) (Record, error)

	// PutType creates or replaces the schema of an event type. It returns
	// *TooManyTypesError, *FullError, ErrClosed or the context's error.
	PutType(ctx context.Context, t Type) error

	// DropType deletes the schema of an event type. It returns the errors of PutType or
	// *UnknownTypeError.
	DropType(ctx context.Context, space, name string) error

	// Types lists the types of a space, ordered by space and name. An empty space selects
	// all spaces.
	Types(ctx context.Context, space string) ([]Type, error)

	Automation

	// Commands lists at most limit saved command results with a Seq above after, in
	// order.
	Commands(ctx context.Context, after uint64, limit int) ([]SavedResult, error)

	// Close waits for the current commit and leaves all data in one file. Later and
	// queued calls return ErrClosed, and no part of their batches is stored.
	Close() error
}

// Ref names a stream.
type Ref struct {
	Space string `json:"Space"` // the keys are stored
	Name  string `json:"Name"`
}

// Kind is what a stream holds, decided by its first write.
type Kind uint8

// Stream kinds. The values are stored.
const (
	Entries Kind = 0 // opaque entries, written through v1
	Events  Kind = 1 // events, written through reflexr.v1
)

// Append is a request to append a batch of opaque entries.
type Append struct {
	Ref
	Batch  protocol.Batch // at least one entry
	Writer string         // ID of the client's key; empty if none
	Owner  bool           // exempts a stream with blobs from its quota, so that a clean-up can run
}

// Written is the result of an Append request.
type Written struct {
	Stream   protocol.Identity
	Epoch    uint32 // the stream's epoch after the write
	First    uint64
	Last     uint64
	Repeated bool // the batch was already stored and was not written again
}

// Read is a request for a page.
type Read struct {
	Ref
	After   *protocol.Cursor // if nil, Behind applies
	Behind  uint64           // read after this position; 0 reads from the start
	Entries int              // maximum number of entries
	Bytes   int              // maximum bytes of entry data; the first entry may exceed it
}

// Page holds consecutive entries in wire encoding.
type Page struct {
	Kind   Kind
	Stream protocol.Identity
	Epoch  uint32        // the stream's epoch
	Head   uint64        // the stream's last position
	Count  int           // entries in the page
	Last   uint64        // position of the last entry; the start position if the page is empty
	Link   protocol.Link // link at Last

	// Wire holds chunks of whole entries, encoded by protocol.Entry.Append.
	Wire [][]byte
}

// Cursor returns the cursor at the end of the page.
func (p Page) Cursor() protocol.Cursor {
	return protocol.Cursor{Stream: p.Stream, Seq: p.Last, Link: p.Link}
}

// All iterates over the page's entries. If Wire is corrupt, it yields an error and stops.
func (p Page) All() iter.Seq2[protocol.Entry, error] {
	return func(yield func(protocol.Entry, error) bool) {
		for _, chunk := range p.Wire {
			for len(chunk) > 0 {
				e, rest, err := protocol.DecodeEntry(chunk)
				if !yield(e, err) || err != nil {
					return
				}
				chunk = rest
			}
		}
	}
}

// State is the identity and head of a stream. It is zero for a missing stream.
type State struct {
	Stream protocol.Identity
	Head   uint64
}

// Exists reports whether the stream exists.
func (s State) Exists() bool { return s.Head > 0 }

// Differs reports whether the identity or head differs from a cursor. For a nil cursor,
// it reports whether the stream exists (docs/protocol/v1.md, "Long poll").
func (s State) Differs(from *protocol.Cursor) bool {
	if from == nil {
		return s.Exists()
	}
	return s.Stream != from.Stream || s.Head != from.Seq
}

// Stream is the metadata of a stream.
type Stream struct {
	Ref
	Kind      Kind
	Identity  protocol.Identity
	Epoch     uint32
	Head      uint64
	Link      protocol.Link // the link at the head
	Bytes     uint64        // total size of the entries' data
	CreatedAt time.Time
	WrittenAt time.Time
	Damage    error // a *CorruptError if the stream is known to be corrupt
}

// Record is an entry with the time and author of its write.
type Record struct {
	protocol.Entry
	WrittenAt time.Time
	Writer    string // ID of the client's key; empty if none
}

// EpochStart is the first position of an epoch.
type EpochStart struct {
	Epoch uint32
	Seq   uint64
}

// Totals holds the counts and sizes of a store.
type Totals struct {
	Streams int
	Entries uint64
	Bytes   uint64 // total size of the entries' data
	Disk    uint64 // size of all files in bytes
	Log     uint64 // size of the WAL in bytes, included in Disk
}

// Moved reports that a stream has a new head.
type Moved struct {
	Ref
	State
	Kind   Kind
	Before uint64 // previous head; 0 for a new stream
}
