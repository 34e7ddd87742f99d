// Package reflexhttp serves reflexr.v1 over REST and WebSocket: it decodes a request,
// calls the service and encodes the result as JSON.
//
// # WebSocket writer
//
// The WebSocket library performs the handshake and parses incoming frames, but this
// package writes outgoing frames itself. The library closes the connection when a write
// times out, and needs the whole message in memory until then. The writer here can stop
// in the middle of a frame, release its memory and resume later. That lets a replay stall
// for hours without using the memory budget, and lets a slow live client receive close
// code 4429 after a complete frame. It also keeps per-connection buffers small and sends
// many events in one write.
package reflexhttp

import (
	"context"
	"errors"
	"net/http"

	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/reflex"
)

// Prefix is the path prefix of reflexr.v1. It is separate from /v1, which uses CBOR.
const Prefix = "/reflex/v1"

// Shared is a memory budget with a share per client, such as [guard.Budget].
type Shared interface {
	Share(r *http.Request) guard.Room
}

// Options configure a Handler. All fields are required.
type Options struct {
	Service  *reflex.Service
	Observer Observer

	// Show authenticates a key sent in a WebSocket hello; see [access.Door.Show].
	Show func(v access.Visitor, key string) (access.Visitor, error)

	// Memory budgets for request bodies, for pages being read from the store, and for
	// pages being sent. Each should hold several items of the maximum size, 17 MiB.
	// Budgets that a slow client can occupy have a share per client.
	Bodies  Shared
	Pages   guard.Room
	Sending Shared
}

// Handler serves the routes under Prefix. Requests must be authenticated first; see
// [access.FromContext].
type Handler struct {
	options Options
	gate    *guard.Gate // tracks WebSockets, which http.Server does not
}

// New returns a handler. Close it when done.
func New(o Options) *Handler { return &Handler{options: o, gate: guard.NewGate()} }

// Close closes all WebSockets with "going away" and waits for them until ctx ends.
func (h *Handler) Close(ctx context.Context) { h.gate.Close(ctx, func() {}) }

// errNoVisitor is a mistake of whoever put the handler together.
var errNoVisitor = errors.New("the request came in without passing the door")

// ServeHTTP implements [http.Handler].
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	x := h.newRequest(w, r)
	defer x.rescue()
	if err := x.serve(); err != nil {
		x.refuse(err)
	}
}

// Refuse records and responds to a request that middleware has rejected.
func (h *Handler) Refuse(w http.ResponseWriter, r *http.Request, err error) {
	x := h.newRequest(w, r)
	defer x.rescue()
	if x.route != nil && x.route.turnAway != nil && x.route.turnAway(x, err) {
		return
	}
	x.refuse(err)
}

func (h *Handler) newRequest(w http.ResponseWriter, r *http.Request) *request {
	x := &request{handler: h, w: w, r: r, action: Other}
	var ok bool
	if x.client, ok = access.FromContext(r.Context()); !ok {
		x.client = access.Stranger(r)
	}
	x.route, x.stream, x.name, x.routeErr = locate(r.URL.EscapedPath())
	if x.route != nil {
		x.action = x.route.service(r.Method).action
	}
	return x
}
