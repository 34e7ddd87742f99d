package eventhttp

import (
	"context"
	"errors"
	"net/http"
	"time"

	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/store"
)

// maxReport limits a worker's request, in bytes: a 1 MiB checkpoint plus whitespace.
const maxReport = 2 << 20

// claim leases the next run to a worker, or responds with 204. It holds no memory
// reservation while it waits.
func (x *request) claim() error {
	params, body, err := readJSON(x, automation.DecodeClaim)
	if err != nil {
		return err
	}
	body.Release()
	var work *automation.Work
	err = x.untilShutdown(func(ctx context.Context) (err error) {
		work, err = x.workQueue().Claim(ctx, callerOf(x.client), x.stream, params)
		return err
	})
	switch {
	case work != nil:
		return x.deliver(work)
	case err != nil && !errors.Is(err, store.ErrClosed): // at shutdown, 204 makes the worker poll again
		return err
	}
	x.headerSent = true
	x.w.Header().Set("Cache-Control", "no-store")
	x.w.WriteHeader(http.StatusNoContent)
	return nil
}

// deliver sends a run to its worker. On failure it returns the run, so that the retry
// need not wait for the lease to expire.
func (x *request) deliver(work *automation.Work) error {
	text, err := automation.PlainJSON(work)
	var reservation *guard.Reservation
	if err == nil {
		reservation, err = x.handler.options.Sending.Share(x.r).Reserve(x.r.Context(), int64(len(text)))
	}
	if err != nil {
		x.returnUndelivered(work)
		return err
	}
	defer reservation.Release()
	if x.send(http.StatusOK, text) != nil {
		x.returnUndelivered(work)
	}
	return nil
}

// returnUndelivered fails the attempt of a run that did not reach its worker.
func (x *request) returnUndelivered(work *automation.Work) {
	ctx := context.WithoutCancel(x.r.Context()) // the worker has probably disconnected
	b := automation.Breakdown{Epoch: work.Epoch, Error: "the run did not reach its worker", Reason: "undelivered"}
	_, _ = x.workQueue().Report(ctx, callerOf(x.client), x.stream, work.Run.ID, b) // on failure, the lease expires
}

// Lease holds the deadline for a worker's next report.
type Lease struct {
	LeaseUntil *time.Time `json:"lease_until" jsonschema:"nullable"` // null if the worker no longer holds the run
}

// report returns the handler for one kind of worker report.
func report[T any](decode func([]byte) (T, error)) func(*request) error {
	return func(x *request) error {
		message, body, err := readJSON(x, decode)
		if err != nil {
			return err
		}
		defer body.Release()
		until, err := x.workQueue().Report(x.r.Context(), callerOf(x.client), x.stream, x.name, message)
		if err != nil {
			return err
		}
		var lease Lease
		if !until.IsZero() {
			lease.LeaseUntil = &until
		}
		return x.respond(http.StatusOK, lease)
	}
}

func (x *request) workQueue() automation.WorkQueue { return x.handler.options.Service.WorkQueue() }

// readJSON decodes a body of at most maxReport bytes. The message may point into body,
// which the caller must release.
func readJSON[T any](x *request, decode func([]byte) (T, error)) (message T, body *guard.Body, err error) {
	if body, err = x.body(maxReport); err != nil {
		return message, nil, err
	}
	if message, err = decode(body.Bytes); err != nil {
		body.Release()
	}
	return message, body, err
}

// untilShutdown calls do with a context that ends on disconnect or shutdown. At shutdown
// it returns [store.ErrClosed].
func (x *request) untilShutdown(do func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(x.r.Context())
	defer cancel(nil)
	defer context.AfterFunc(x.handler.gate.Life(), func() { cancel(store.ErrClosed) })()
	err := do(ctx)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}
