package automation

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Frame types.
const (
	helloType          = "hello"
	welcomeType        = "welcome"
	replayCompleteType = "replay_complete"
	commandType        = "command"
	resultType         = "command_result"
)

// Hello is a subscriber's first frame (docs/protocol/events.md, "Following").
type Hello struct {
	Type           string    `json:"type,omitempty" jsonschema:"enum=hello"`
	Protocol       string    `json:"protocol" jsonschema:"enum=reflexr.v1"`
	ResumeAfterSeq *uint64   `json:"resume_after_seq,omitempty"`                                                    // the position to resume after; defaults to the position of resume_cursor, or 0
	Types          *[]string `json:"types,omitempty" jsonschema:"nullable,maxItems=1000,minLength=1,maxLength=128"` // the event types to receive; all if null or omitted
	FromHead       bool      `json:"from_head,omitempty"`                                                           // skip the replay and receive only new events
	Key            string    `json:"key,omitempty" jsonschema:"nullable"`                                           // the key, for clients that cannot set a header
	// The cursor from the last event or replay_complete frame received. It lets the relay
	// detect that the stream's history has changed, for example after a restore.
	ResumeCursor string `json:"resume_cursor,omitempty" jsonschema:"nullable,pattern=^((0|[1-9][0-9]*)[.][0-9a-f]{32}[.][0-9a-f]{64})?$"`
}

// Welcome answers a hello.
type Welcome struct {
	Type     string `json:"type" jsonschema:"enum=welcome"`
	Protocol string `json:"protocol" jsonschema:"enum=reflexr.v1"`
	StreamID string `json:"stream_id"` // the stream name
	HeadSeq  uint64 `json:"head_seq"`  // the position of the last event; 0 if the stream is empty
	Reset    bool   `json:"reset"`     // true if the client cannot resume and the replay restarts at the first event
	// The reason for a reset.
	Reason string `json:"reason,omitempty" jsonschema:"enum=stream_replaced,enum=cursor_ahead,enum=cursor_diverged"`
	Cursor string `json:"cursor,omitempty"` // the cursor at the head; omitted if the stream is empty
}

// Envelope is an event with its metadata (docs/protocol/events.md, "The envelope").
type Envelope struct {
	Seq           uint64     `json:"seq" jsonschema:"minimum=1"`              // the position in the stream, consecutive from 1
	ID            string     `json:"id" jsonschema:"minLength=1"`             // the event ID, unique within the stream
	TS            time.Time  `json:"ts"`                                      // the publication time; never decreases within a stream
	StreamID      string     `json:"stream_id"`                               // the stream name
	Actor         Actor      `json:"actor"`                                   // the publisher
	Causation     *Causation `json:"causation" jsonschema:"nullable"`         // null unless a run emitted the event
	CorrelationID string     `json:"correlation_id" jsonschema:"minLength=1"` // the ID of the first event in the chain
	Event         Event      `json:"event"`                                   // the published event
}

// Causation identifies the run that emitted an event.
type Causation struct {
	FiringID string `json:"firing_id"`                    // the firing that created the run
	RunID    string `json:"run_id"`                       // the run that emitted the event
	Depth    int    `json:"depth" jsonschema:"minimum=1"` // the number of runs in the event's causal chain
}

// EventFrame delivers an envelope to a subscriber.
type EventFrame struct {
	Type string `json:"type" jsonschema:"enum=event"`
	Envelope
	Cursor string `json:"cursor,omitempty"` // the cursor at this event; omitted during the replay
}

// ReplayComplete separates replayed events from live events.
type ReplayComplete struct {
	Type    string `json:"type" jsonschema:"enum=replay_complete"`
	UpToSeq uint64 `json:"up_to_seq"`        // the welcome's head_seq, even if the filter matched no events
	Cursor  string `json:"cursor,omitempty"` // the cursor at up_to_seq; omitted if the stream is empty
}

// CommandFrame carries a command in a request body or WebSocket frame.
type CommandFrame struct {
	Type      string         `json:"type,omitempty" jsonschema:"enum=command"`
	CommandID string         `json:"command_id" jsonschema:"minLength=1,maxLength=256"` // a unique ID chosen by the client; reuse it when resending the command
	Command   PublishCommand `json:"command"`
}

// PublishCommand publishes one event.
type PublishCommand struct {
	Type string `json:"type" jsonschema:"enum=publish"`
	NewEvent
	CorrelationID string `json:"correlation_id,omitempty" jsonschema:"nullable,maxLength=256"` // the chain to join; by default the event starts a new chain
}

// NewEvent is an event to publish.
type NewEvent struct {
	Event Event  `json:"event"`
	ID    string `json:"id,omitempty" jsonschema:"nullable,maxLength=256"` // the event ID, which makes resending safe; generated if empty
}

// Publication is a list of events to append atomically, in order.
type Publication struct {
	Events        []NewEvent `json:"events" jsonschema:"maxItems=100000"`
	CorrelationID string     `json:"correlation_id,omitempty" jsonschema:"nullable,maxLength=256"` // the chain to join; by default each event starts a new chain

	form form
	bare []int // the ascending indexes of the events that a list holds without a wrapper
}

// form is the shape of a publish request. It determines the paths in field errors.
type form uint8

const (
	formList    form = iota // a list of events
	formSingle              // one event with an optional ID
	formBare                // the event object itself
	formCommand             // a publish command
)

// Published is the outcome of a publish command, and of each event of a
// [Publication].
type Published struct {
	Type      string `json:"type" jsonschema:"enum=published"`
	Seq       uint64 `json:"seq" jsonschema:"minimum=1"`  // the event's position
	ID        string `json:"id" jsonschema:"minLength=1"` // the event ID
	Duplicate bool   `json:"duplicate"`                   // true if the ID already existed and nothing was appended
}

// CommandResult answers a command.
type CommandResult struct {
	Type      string          `json:"type" jsonschema:"enum=command_result"`
	CommandID *string         `json:"command_id" jsonschema:"nullable"` // the command's ID; null if it could not be decoded
	OK        bool            `json:"ok"`                               // whether the command was accepted
	Outcome   json.RawMessage `json:"outcome"`                          // null if the command was rejected
	Rejection *Rejection      `json:"rejection" jsonschema:"nullable"`  // null if the command was accepted
}

// ErrorFrame answers a frame that is not a valid command. The connection stays open.
type ErrorFrame struct {
	Type      string `json:"type" jsonschema:"enum=error"`
	Message   string `json:"message"`              // a human-readable description
	CommandID string `json:"command_id,omitempty"` // the command's ID, if it could be decoded
}

// EntryEvent represents an opaque entry, written through v1, as an event.
type EntryEvent struct {
	Type  string `json:"type" jsonschema:"enum=entry"`
	Epoch uint32 `json:"epoch"`          // the epoch of the entry's batch
	Size  uint64 `json:"size"`           // the data size in bytes
	Link  string `json:"link"`           // the entry's hash chain link, in lowercase hexadecimal
	Data  []byte `json:"data,omitempty"` // omitted if the client asked for no data
}

// Event is a JSON object with a type and any other fields.
type Event struct {
	Type string

	// JSON is the whole object, compacted, with the type first. Numbers and all strings
	// but the type keep their original spelling.
	JSON []byte
}

// MarshalJSON returns the event's JSON.
func (e Event) MarshalJSON() ([]byte, error) {
	if len(e.JSON) == 0 {
		return nil, errors.New("event has no JSON")
	}
	return e.JSON, nil
}

// UnmarshalJSON decodes an event served by the relay.
func (e *Event) UnmarshalJSON(data []byte) error {
	var head struct {
		Type string `json:"type"`
	}
	if err := json.Unmarshal(data, &head); err != nil {
		return fmt.Errorf("decode event: %w", err)
	}
	*e = Event{Type: head.Type, JSON: append([]byte(nil), data...)}
	return nil
}

// PlainJSON is like json.Marshal, but does not escape HTML characters.
func PlainJSON(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}
