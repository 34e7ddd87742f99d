// Package eventhttp serves reflexr.v1 over REST and WebSocket: it decodes a request,
// calls the service and encodes the result as JSON.
//
// # WebSocket writer
//
// The WebSocket library performs the handshake and parses incoming frames, but this
// package writes outgoing frames itself. The library flushes after every message, which
// nearly triples the CPU time of a replay of small events; the writer here sends many
// events in one write. The library also closes the connection when a write times out. The
// writer here can stop in the middle of a frame, release its memory and resume later. That
// lets a replay stall for hours without using the memory budget, and lets a slow live
// client receive close code 4429 after a complete frame.
package eventhttp

import (
	"context"
	"net/http"

	"hearth/internal/connect/netkit"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
)

// Prefix is the path prefix of reflexr.v1. It is separate from /v1, which uses CBOR.
const Prefix = "/reflex/v1"

// Shared is a memory budget with a share per client, such as [guard.Budget].
type Shared interface {
	Share(r *http.Request) guard.Room
}

// Options configure a Handler. All fields are required.
type Options struct {
	Service  *automation.Service
	Observer Observer

	// AuthenticateKey authenticates a key sent in a WebSocket hello; see [access.Authenticator.AuthenticateKey].
	AuthenticateKey func(v access.Client, key string) (access.Client, error)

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
	gate    *guard.Gate    // tracks WebSockets, which http.Server does not
	pending netkit.Pending // the sockets of foreign origins that wait for a hello
}

// New returns a handler. Close it when done.
func New(o Options) *Handler { return &Handler{options: o, gate: guard.NewGate()} }

// Close closes all WebSockets with "going away" and waits for them until ctx ends.
func (h *Handler) Close(ctx context.Context) { h.gate.Close(ctx, func() {}) }

// ServeHTTP implements [http.Handler].
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	x := h.newRequest(w, r)
	defer httpkit.Recover(x.refuse)
	if x.err != nil {
		x.refuse(routeRejection(w, x.err))
	} else if err := x.serve(x); err != nil {
		x.refuse(err)
	}
}

// Refuse records and responds to a request that middleware has rejected.
func (h *Handler) Refuse(w http.ResponseWriter, r *http.Request, err error) {
	x := h.newRequest(w, r)
	defer httpkit.Recover(x.refuse)
	if x.action == Follow && x.upgradeUnauthenticated(err) {
		return
	}
	x.refuse(err)
}
