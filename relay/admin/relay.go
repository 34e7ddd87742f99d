package admin

import (
	"context"
	"time"

	"hearth/internal/base/cause"
)

// Relay inspects a relay. Its methods read from short snapshots and are safe for
// concurrent use.
type Relay interface {
	// Overview returns the relay's status and totals.
	Overview(ctx context.Context) (Overview, error)

	// Streams lists at most limit streams after the given one, sorted by space and name.
	Streams(ctx context.Context, after StreamRef, limit int) ([]Stream, error)

	// Stream returns one stream, or ErrNotFound.
	Stream(ctx context.Context, ref StreamRef) (Stream, error)

	// Entries lists a stream's entries below the position before, newest first, without
	// their data. If before is 0, it starts at the head.
	Entries(ctx context.Context, ref StreamRef, before uint64, limit int) ([]Entry, error)

	// EntryData returns the data of one entry, or ErrNotFound.
	EntryData(ctx context.Context, ref StreamRef, position uint64) ([]byte, error)

	EventLog

	// Epochs lists the first positions of at most limit epochs, newest first.
	Epochs(ctx context.Context, ref StreamRef, limit int) ([]EpochStart, error)

	// Check checks a cursor against a stream. It returns ErrCursor if the cursor is
	// malformed.
	Check(ctx context.Context, ref StreamRef, cursor string) (Verdict, error)

	// Backups returns the backup status.
	Backups(ctx context.Context) (Backups, error)

	// Activity returns recent client activity.
	Activity(ctx context.Context) (Activity, error)

	// Refusals lists recent refusals, newest first, with repeats aggregated.
	Refusals(ctx context.Context) ([]Refusal, error)

	// Changes returns a channel that is signaled soon after any of the above may have
	// changed. Signals are coalesced. Call stop to release the channel.
	Changes() (changed <-chan struct{}, stop func())
}

// Settings reads and changes the relay's settings.
type Settings interface {
	// Settings returns every setting with its origin.
	Settings(ctx context.Context) (Values, error)

	// Change validates, saves and applies new values. It returns a user-facing message
	// that says what changed or needs a restart. On error, which is also user-facing,
	// nothing changes.
	Change(ctx context.Context, change Change) (string, error)

	// Log returns the most recent log lines, oldest first.
	Log(ctx context.Context) ([]LogLine, error)
}

// Overview holds a relay's status and totals.
type Overview struct {
	// Problem describes a full disk, a public client, or both. It is only for scripts.
	Problem string `json:"problem,omitempty"`

	// Problems lists the problems that only the relay can observe. Package problem finds the others.
	Problems []Problem `json:"problem_details,omitempty"`

	Name    string    `json:"name"`    // name announced on the network
	ID      string    `json:"id"`      // relay ID in lowercase hexadecimal
	Version string    `json:"version"` // program version
	Started time.Time `json:"started,omitzero"`

	// URLs lists the relay's addresses, most useful first.
	URLs []string `json:"urls"`

	// Open reports whether the relay accepts network clients without keys.
	Open bool `json:"open"`

	// Shared reports whether the relay accepts network clients with a key over TLS.
	Shared bool `json:"shared,omitempty"`

	Waiting  int    `json:"waiting"`             // active long polls
	Streams  int    `json:"streams"`             // streams in all spaces
	Entries  uint64 `json:"entries"`             // entries in all streams
	Bytes    uint64 `json:"bytes"`               // total size of entry data
	DiskUsed uint64 `json:"disk_used"`           // database size in bytes
	DiskFree uint64 `json:"disk_free"`           // free bytes on the database's disk
	DiskSize uint64 `json:"disk_size,omitempty"` // size of that disk in bytes; 0 if unknown

	// Incomplete reports that the database cannot be read, so the totals are missing.
	Incomplete bool `json:"incomplete,omitempty"`

	Blobs     uint64 `json:"blobs,omitempty"`      // intact blobs in all streams
	BlobBytes uint64 `json:"blob_bytes,omitempty"` // their total size

	// AdoptedBytes is the size of the blobs that are kept from before the latest restore.
	AdoptedBytes uint64 `json:"adopted_bytes,omitempty"`

	// Refused counts refusals since the relay started.
	Refused uint64 `json:"refused"`

	// Damaged lists the streams known to be corrupt.
	Damaged []Damage `json:"damaged,omitempty"`

	// Checked is the time of the last full verification; zero if none ran since the relay
	// started.
	Checked time.Time `json:"checked,omitzero"`

	// BackedUp is the time of the newest backup. BackupFailed explains why a due backup
	// is missing. See Backups.
	BackedUp          time.Time  `json:"backed_up,omitzero"`
	BackupFailed      string     `json:"backup_failed,omitempty"`
	BackupFailedCause cause.Code `json:"backup_failed_cause,omitempty"`
}

// Damage describes corruption in a stream.
type Damage struct {
	StreamRef
	Position uint64 `json:"position"` // first position known to be corrupt
	Reason   string `json:"reason"`   // a clause, suitable after a colon
}

// StreamRef names a stream.
type StreamRef struct {
	Space string `json:"space"`
	Name  string `json:"name"`
}

// Kind is what a stream holds, decided by its first write.
type Kind string

// Stream kinds.
const (
	KindEntries Kind = "entries" // opaque entries, written through v1
	KindEvents  Kind = "events"  // events, written through reflexr.v1
)

// Stream describes a stream.
type Stream struct {
	StreamRef
	Kind      Kind      `json:"kind"`
	Identity  string    `json:"identity"` // lowercase hexadecimal
	Head      uint64    `json:"head"`     // last position, which is also the number of entries
	Epoch     uint32    `json:"epoch"`
	Link      string    `json:"link"`  // the head's link, lowercase hexadecimal
	Bytes     uint64    `json:"bytes"` // total size of entry data
	CreatedAt time.Time `json:"created_at,omitzero"`
	WrittenAt time.Time `json:"written_at,omitzero"`

	Blobs     uint64 `json:"blobs,omitempty"`      // intact blobs
	BlobBytes uint64 `json:"blob_bytes,omitempty"` // their total size

	Hour Hour `json:"hour,omitzero"` // batches per minute; zero if unknown

	// Damage describes the corruption. It is empty if the stream is intact.
	Damage string `json:"damage,omitempty"`
}

// Entry describes an entry, without its data.
type Entry struct {
	Position  uint64    `json:"position"`
	Epoch     uint32    `json:"epoch"`
	Size      int       `json:"size"`
	Link      string    `json:"link"`       // lowercase hexadecimal
	EndsBatch bool      `json:"ends_batch"` // last entry of its batch
	WrittenAt time.Time `json:"written_at,omitzero"`
	Writer    string    `json:"writer,omitempty"` // ID of the writer's key, if any
}

// EpochStart is the first position of an epoch in a stream.
type EpochStart struct {
	Epoch    uint32 `json:"epoch"`
	Position uint64 `json:"position"`
}
