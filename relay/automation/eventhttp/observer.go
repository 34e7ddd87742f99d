package eventhttp

import (
	"context"
	"time"

	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// Observer receives request outcomes for logs, metrics and the window. Its methods run on
// request goroutines and must return quickly.
type Observer interface {
	// Published reports new or duplicate events published without a command. bytes is the
	// body size; took is the time spent decoding and storing it.
	Published(ctx context.Context, v access.Client, ref store.Ref, events []store.Published, bytes int, took time.Duration)

	// Commanded reports a new or replayed command result. bytes is the frame size.
	Commanded(ctx context.Context, v access.Client, ref store.Ref, r automation.CommandResult, bytes int, took time.Duration)

	// Paged reports a page. bytes is the response size, took is the time spent reading,
	// and err is the error from sending, if any.
	Paged(ctx context.Context, v access.Client, ref store.Ref, p automation.Page, bytes int, took time.Duration, err error)

	// Following reports that a WebSocket's hello was accepted.
	Following(ctx context.Context, v access.Client, ref store.Ref)

	// Followed reports that such a WebSocket closed, with the number of events sent and
	// the close code.
	Followed(ctx context.Context, v access.Client, ref store.Ref, events uint64, code int, took time.Duration)

	// Refused reports a refused request or WebSocket command.
	Refused(ctx context.Context, r Refusal)
}

// Action classifies a request.
type Action string

// Request classes.
const (
	Publish Action = "publish"
	Command Action = "command"
	Read    Action = "read"
	Follow  Action = "follow"
	Work    Action = "work" // a worker's claim or report
	Other   Action = "other"
)

// Refusal describes a refused request.
type Refusal struct {
	Visitor   access.Client // see [access.Anonymous] if authentication failed
	Action    Action
	Stream    string // from the path, not validated; may be empty
	Hook      string // name of the incoming webhook, if any
	Rejection *automation.Rejection
	Err       error // the cause; hidden from the client for internal errors

	Method string // not validated
	Path   string // percent-encoded; it may hold a token
}
