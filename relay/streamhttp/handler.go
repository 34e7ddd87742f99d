// Package streamhttp serves relay protocol v1 over HTTP: it decodes a request, calls the
// store and encodes the result. docs/protocol/v1.md describes the protocol; quoted names in
// comments are its sections.
package streamhttp

import (
	"context"
	"net/http"
	"sync/atomic"

	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// Store is the part of [store.Store] that the handler uses.
type Store interface {
	Append(ctx context.Context, a store.Append) (store.Written, error)
	Page(ctx context.Context, r store.Read) (store.Page, error)
	Heads(ctx context.Context, space string, names []string) ([]store.State, error)
}

// Shared is a memory budget with a share per client, such as [guard.Budget].
type Shared interface {
	Share(r *http.Request) guard.Room
}

// Options configure a Handler. Store, Hub, Observer, Closing and the budgets are required.
type Options struct {
	Store    Store
	Hub      *store.Hub
	Observer Observer

	// Memory budgets for request bodies, for pages being read from the store, and for
	// pages being sent. Each should hold several items of the maximum size, 17 MiB.
	// Budgets that a slow client can occupy have a share per client.
	Bodies  Shared
	Pages   guard.Room
	Sending Shared

	// Quota returns a space's quota and usage in bytes, and whether it has a quota. Without
	// one, limit is math.MaxUint64.
	Quota func(space string) (limit, used uint64, ok bool)

	// Blobs, if set, serves /blobs/v1.
	Blobs *blobstore.Service

	// ReservedForHook, if set, reports whether a request must not create a stream because a hook names it.
	ReservedForHook func(r *http.Request, ref store.Ref) bool

	// Metrics serves /metrics to loopback clients. If nil, the route returns 404.
	Metrics http.Handler

	// Closing reports whether the relay is shutting down.
	Closing func() bool

	// Trouble is the health check for background work. If it returns an error, /health
	// responds with 503.
	Trouble func() error
}

// Handler serves /v1, /blobs/v1, /health and /metrics. Requests must be authenticated first; see
// [access.FromContext].
type Handler struct {
	options    Options
	lastAnswer atomic.Pointer[answer]
}

// New returns a Handler. Close the hub before shutting down the server, so that pending
// long polls respond.
func New(o Options) *Handler { return &Handler{options: o} }

// ServeHTTP implements [http.Handler].
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	x := h.newRequest(w, r)
	defer httpkit.Recover(x.refuse)
	if x.err != nil {
		httpkit.SetAllow(w, x.err)
		x.refuse(x.err)
	} else if err := x.serve(x); err != nil {
		x.refuse(err)
	}
}

// Refuse records and responds to a request that middleware has rejected.
func (h *Handler) Refuse(w http.ResponseWriter, r *http.Request, err error) {
	x := h.newRequest(w, r)
	defer httpkit.Recover(x.refuse)
	x.refuse(err)
}

// Record reports a refusal to the observer without responding. It returns the problem
// that the caller should send.
func (h *Handler) Record(r *http.Request, err error) protocol.Problem {
	return h.newRequest(nil, r).record(err)
}
