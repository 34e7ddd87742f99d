package streamhttp

import (
	"context"
	"net/http"
	"time"

	"hearth/relay/access"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Observer receives request outcomes for logs, metrics and the window. It decides what a request
// says about its client, such as how far a device has fetched a stream. Its methods run on
// request goroutines and must return quickly.
type Observer interface {
	// Wrote reports a committed or duplicate batch, whose entries are valid only during the call.
	// bytes is the body size; took is the time spent decoding and storing it.
	Wrote(r *http.Request, v access.Client, a store.Append, w store.Written, bytes int, took time.Duration)

	// Read reports a page. bytes is the response size, took is the time spent in the
	// store, and err is the error from sending, if any.
	Read(r *http.Request, v access.Client, q store.Read, p store.Page, bytes int, took time.Duration, err error)

	// BlobTransferred reports a put or get of a blob.
	BlobTransferred(ctx context.Context, v access.Client, action Action, stream string, bytes int64)

	// Polled reports a long poll's cursor that is at or before its stream's head. Its link is not verified.
	Polled(r *http.Request, v access.Client, ref store.Ref, c protocol.Cursor, head uint64)

	// Waiting reports a change in the number of pending long polls.
	Waiting(delta int)

	// Waited reports a completed long poll with the number of watched and changed
	// streams.
	Waited(ctx context.Context, v access.Client, watched, changed int, took time.Duration)

	// Refused reports a refused request.
	Refused(r *http.Request, refusal Refusal)
}

// Action classifies a request.
type Action string

// Request classes.
const (
	Write Action = "write"
	Read  Action = "read"
	Wait  Action = "wait"
	Other Action = "other"
)

// Refusal describes a refused request.
type Refusal struct {
	Visitor  access.Client // see [access.Anonymous] if authentication failed
	Action   Action
	Stream   string // from the path, not validated; may be empty
	Position uint64 // of the client's cursor, if any
	Problem  protocol.Problem
	Status   int   // the HTTP status
	Err      error // the cause; hidden from the client for internal errors

	HasCursor bool // the client sent a cursor, possibly at position 0
}
