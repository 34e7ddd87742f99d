package store

import (
	"errors"
	"fmt"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
)

// ErrClosed is returned when the store is closed or closing.
var ErrClosed = errors.New("the store is closed")

// NotFoundError reports that a stream, entry or event does not exist.
type NotFoundError struct {
	Ref
	Seq uint64 // position of the missing entry, or 0
	ID  string // ID of the missing event, or empty
}

func (e *NotFoundError) Error() string {
	if e.ID != "" {
		return fmt.Sprintf("stream %q has no event with ID %.80q", e.Name, e.ID)
	}
	if e.Seq > 0 {
		return fmt.Sprintf("stream %q has no entry %d", e.Name, e.Seq)
	}
	return fmt.Sprintf("stream %q not found", e.Name)
}

// ReplacedError reports that the name now belongs to a stream with another identity.
type ReplacedError struct {
	Ref
	Sent protocol.Identity // the identity in the request
	Now  protocol.Identity
}

func (e *ReplacedError) Error() string {
	return fmt.Sprintf("stream %q was replaced and now has identity %s instead of %s", e.Name, e.Now, e.Sent)
}

// AheadError reports that a cursor is past the stream's head.
type AheadError struct {
	Ref
	Seq  uint64
	Head uint64
}

func (e *AheadError) Error() string {
	return fmt.Sprintf("the cursor is at position %d, but stream %q ends at %d", e.Seq, e.Name, e.Head)
}

// DivergedError reports that a cursor's link differs from the stream's link at that
// position.
type DivergedError struct {
	Ref
	Seq uint64
}

func (e *DivergedError) Error() string {
	return fmt.Sprintf("the history of stream %q differs from the cursor at position %d", e.Name, e.Seq)
}

// EpochBehindError reports that a batch has a lower epoch than its stream.
type EpochBehindError struct {
	Ref
	Batch uint32
	Epoch uint32
}

func (e *EpochBehindError) Error() string {
	return fmt.Sprintf("the batch is in epoch %d, but stream %q is in epoch %d: update the app that writes it",
		e.Batch, e.Name, e.Epoch)
}

// OutOfPlaceError reports that a batch's expected position does not follow the head.
type OutOfPlaceError struct {
	Ref
	First uint64
	Head  uint64
}

func (e *OutOfPlaceError) Error() string {
	return fmt.Sprintf("the batch starts at position %d, but stream %q ends at %d", e.First, e.Name, e.Head)
}

// WrongKindError reports a write of entries to an event stream, or the reverse.
type WrongKindError struct {
	Ref
	Kind Kind // the stream's kind
}

func (e *WrongKindError) Error() string {
	if e.Kind == Events {
		return fmt.Sprintf("stream %q holds events: write to it through reflexr.v1", e.Name)
	}
	return fmt.Sprintf("stream %q holds opaque entries: write to it through v1", e.Name)
}

// CauseCode returns [cause.WrongKind].
func (*WrongKindError) CauseCode() cause.Code { return cause.WrongKind }

// CorruptError reports that a stream is corrupt.
type CorruptError struct {
	Ref
	Seq    uint64 // first position known to be corrupt
	Reason string
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("stream %q is corrupt at position %d: %s", e.Name, e.Seq, e.Reason)
}

// Hint returns the remedy.
func (*CorruptError) Hint() string {
	return "it accepts no more writes until you run hearth verify --repair"
}

// CauseCode returns [cause.CorruptStream].
func (*CorruptError) CauseCode() cause.Code { return cause.CorruptStream }

// FullError reports that the disk is full or a storage limit is reached.
type FullError struct {
	Err error
}

func (e *FullError) Error() string {
	return fmt.Sprintf("storage is full: %v; free some space and try again", e.Err)
}

func (e *FullError) Unwrap() error { return e.Err }

// CauseCode returns [cause.NoSpace].
func (*FullError) CauseCode() cause.Code { return cause.NoSpace }

// ErasedError reports a write to the name of an erased stream.
type ErasedError struct {
	Ref
	Named bool // the write has named the erased stream by its identity
}

// Unwrap returns a [*NotFoundError] if the write has named the stream, because that stream is gone.
func (e *ErasedError) Unwrap() error {
	if !e.Named {
		return nil
	}
	return &NotFoundError{Ref: e.Ref}
}

func (e *ErasedError) Error() string {
	return fmt.Sprintf(`the stream %q %s until the relay's owner releases it (%q)`, e.Name, cause.ErasedName, cause.ReleaseCommand(e.Space, e.Name))
}

// CauseCode returns [cause.Erased].
func (*ErasedError) CauseCode() cause.Code { return cause.Erased }

// QuotaError reports that a write would exceed the quota of its space.
type QuotaError struct {
	Space string
	Limit uint64 // bytes
}

func (e *QuotaError) Error() string {
	return fmt.Sprintf("this write would exceed the quota of space %q (%d bytes): ask the relay's owner to raise it", e.Space, e.Limit)
}

// CauseCode returns [cause.Quota].
func (*QuotaError) CauseCode() cause.Code { return cause.Quota }
