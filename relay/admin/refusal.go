package admin

import (
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
)

// Action is the kind of request that a client made.
type Action string

// Actions.
const (
	ActionWrite  Action = "write"
	ActionRead   Action = "read"
	ActionWait   Action = "wait"
	ActionFollow Action = "follow"
	ActionOther  Action = "other"

	ActionRefused Action = "refused" // Device only: the last request was refused
)

// SyncUserAgent is the User-Agent header of Hearth's folder sync. It sets [Refusal.Folder]
// and grants nothing.
const SyncUserAgent = "hearth-sync"

// Refusal aggregates identical refusals of one client. Fields that do not apply to its
// code are zero. The relay stores lasting refusals in fetches.json with these keys.
type Refusal struct {
	Code    protocol.Code `json:"code"`
	Status  int           `json:"status"`          // HTTP status; 0 if the client failed before its request
	Message string        `json:"message"`         // message sent to the client
	Cause   cause.Code    `json:"cause,omitempty"` // tells apart the refusals with one code
	Action  Action        `json:"action"`
	Space   string        `json:"space,omitempty"`  // empty if the client was not authenticated
	Stream  string        `json:"stream,omitempty"` // stream name, if any
	Client  string        `json:"client"`           // address without the port
	Key     string        `json:"key,omitempty"`    // key ID, if any
	Hook    string        `json:"hook,omitempty"`   // name of the incoming webhook, if any
	Folder  bool          `json:"folder,omitempty"` // the client is Hearth's sync, so Stream holds a folder

	// The request, if the client sent one. Path is
	// percent-encoded, and has at most 200 bytes. It lacks the query, and anything that may be a token.
	Method string `json:"method,omitempty"`
	Path   string `json:"path,omitempty"`

	HasCursor bool `json:"has_cursor,omitempty"` // the client sent a cursor, possibly at position 0

	Position uint64 `json:"position,omitempty"` // position of the client's cursor
	Head     uint64 `json:"head,omitempty"`     // the stream's head
	Epoch    uint32 `json:"epoch,omitempty"`    // the stream's epoch
	Limit    uint64 `json:"limit,omitempty"`    // the exceeded limit, in bytes
	Used     uint64 `json:"used,omitempty"`     // the bytes that count toward the exceeded quota

	BatchEpoch uint32 `json:"batch_epoch,omitempty"` // the epoch of a batch that is behind its stream

	First time.Time `json:"first,omitzero"` // first occurrence
	Last  time.Time `json:"last,omitzero"`  // last occurrence
	Times int       `json:"times"`          // number of occurrences
}

// Stuck reports whether r describes an outdated app that has stopped at Position, because it does not
// support Epoch. The relay has served its reads, so r has no status and no message, and occurs only
// in a [Fetch].
func (r Refusal) Stuck() bool { return r.Code == protocol.EpochBehind && r.Action == ActionRead }
