package store

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"time"

	"hearth/relay/protocol"
)

// MaxResult is the maximum size of a saved command result in bytes. The store keeps up to
// a million results.
const MaxResult = 8 << 10

// Event is an event to publish.
type Event struct {
	ID   string // generated if empty; otherwise must satisfy ValidID
	JSON []byte // a compact object whose first member is "type"
}

// Publish is a request to append events atomically and in order.
type Publish struct {
	Ref
	Writer string  // ID of the client's key; empty if none
	Origin []byte  // the members stream_id, actor and causation of every envelope, as JSON without braces
	Chain  string  // ID of the chain's first event; if empty, each event starts a chain
	Events []Event // at least one

	// Command, if set, makes the request idempotent. It must name this stream, and Events
	// must hold exactly one event.
	Command *Command
}

// Command identifies an idempotent command. All fields are part of its key.
type Command struct {
	Space  string
	Actor  string // the participant, "kind:id"
	Stream string
	ID     string // chosen by the client
}

// Key returns the SHA-256 of the command's fields, truncated to 128 bits.
func (c Command) Key() [16]byte {
	h := sha256.New()
	for _, part := range []string{c.Space, c.Actor, c.Stream, c.ID} {
		fmt.Fprintf(h, "%d:%s", len(part), part)
	}
	return [16]byte(h.Sum(nil))
}

// SavedResult is a saved command result.
type SavedResult struct {
	Seq    uint64 // increases in the order of saving
	Key    [16]byte
	At     time.Time
	Result []byte // JSON: {"outcome":…} or {"rejection":…}
}

// Published is the result of publishing one event.
type Published struct {
	Seq       uint64
	ID        string
	Duplicate bool // the ID already existed, so the event was not written
}

// AppendOutcome appends the JSON outcome that the publisher receives
// (docs/protocol/events.md, "Commands").
func (p Published) AppendOutcome(dst []byte) []byte {
	dst = strconv.AppendUint(append(dst, `{"type":"published","seq":`...), p.Seq, 10)
	dst = AppendID(append(dst, `,"id":`...), p.ID)
	dst = strconv.AppendBool(append(dst, `,"duplicate":`...), p.Duplicate)
	return append(dst, '}')
}

// Outcome returns the JSON outcome; see AppendOutcome.
func (p Published) Outcome() []byte { return p.AppendOutcome(nil) }

// Result returns the outcome encoded as a saved command result.
func (p Published) Result() []byte {
	return append(p.AppendOutcome([]byte(`{"outcome":`)), '}')
}

// Publication is the result of a Publish request.
type Publication struct {
	Stream protocol.Identity
	First  uint64 // range of the appended events; 0 if none
	Last   uint64
	Events []Published // one for each of Publish.Events

	// Earlier is the saved result if the command had already run. In that case nothing
	// was written and the other fields are zero.
	Earlier []byte
}

// Type is the schema of an event type in a space.
type Type struct {
	Space     string
	Name      string
	Schema    []byte    // JSON Schema
	ChangedAt time.Time // set by the store
}

const (
	// MaxTypes is the maximum number of types in a space. Each compiled schema stays in
	// memory.
	MaxTypes = 1000

	// MaxTypeName is the maximum length of a type name in bytes.
	MaxTypeName = 128

	// MaxSchema is the maximum size of a schema in bytes.
	MaxSchema = 64 << 10
)

// UnknownChainError reports that a correlation ID names no event.
type UnknownChainError struct {
	Ref
	ID string
}

func (e *UnknownChainError) Error() string {
	return fmt.Sprintf("unknown chain: stream %q has no event with ID %.80q", e.Name, e.ID)
}

// NotFirstError reports that a correlation ID names an event that is not the first of its
// chain.
type NotFirstError struct {
	Ref
	ID    string
	Chain string // ID of the chain's first event
}

func (e *NotFirstError) Error() string {
	return fmt.Sprintf("event %.80q is not the first of its chain: use %.80q", e.ID, e.Chain)
}

// UnknownTypeError reports that an event type has no schema.
type UnknownTypeError struct{ Name string }

func (e *UnknownTypeError) Error() string {
	return fmt.Sprintf("no schema for type %.80q", e.Name)
}

// TooManyTypesError reports that a space has reached MaxTypes.
type TooManyTypesError struct{}

func (*TooManyTypesError) Error() string {
	return fmt.Sprintf("limit of %d types reached: delete an unused schema", MaxTypes)
}
