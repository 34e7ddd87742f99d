package admin

import "time"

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
// code are zero.
type Refusal struct {
	Code    string
	Status  int    // HTTP status; 0 if the client failed before its request
	Message string // message sent to the client
	Action  Action
	Space   string // empty if the client was not authenticated
	Stream  string // stream name, if any
	Client  string // address without the port
	Key     string // key ID, if any
	Hook    string `json:",omitempty"` // name of the incoming webhook, if any
	Folder  bool   `json:",omitempty"` // the client is Hearth's sync, so Stream holds a folder

	// The request, if the client sent one and the relay is recent enough to record it. Path is
	// percent-encoded, and has at most 200 bytes. It lacks the query, and anything that may be a token.
	Method string `json:",omitempty"`
	Path   string `json:",omitempty"`

	HasCursor bool `json:",omitempty"` // the client sent a cursor, possibly at position 0; older relays set only Position

	Position uint64 // position of the client's cursor
	Head     uint64 // the stream's head
	Epoch    uint32 // the stream's epoch
	Limit    uint64 // the exceeded limit, in bytes
	Used     uint64 `json:",omitempty"` // the bytes that count toward the exceeded quota

	First time.Time // first occurrence
	Last  time.Time // last occurrence
	Times int       // number of occurrences
}
