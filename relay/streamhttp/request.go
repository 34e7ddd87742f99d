package streamhttp

import (
	"errors"
	"net/http"
	"strconv"

	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// request holds the state of one HTTP request.
type request struct {
	handler *Handler
	w       http.ResponseWriter
	r       *http.Request
	client  access.Visitor

	route    *route
	routeErr error // set if no route matches
	action   Action
	stream   string // from the path, not validated
	position uint64 // of the cursor in the query

	headerSent bool
}

// serve calls the route's handler. The caller turns the error into a refusal.
func (x *request) serve() error {
	if _, ok := access.FromContext(x.r.Context()); !ok {
		return errNoVisitor
	}
	if x.routeErr != nil {
		return x.routeErr
	}
	handle := x.route.handle(x.r.Method)
	if handle == nil {
		x.w.Header().Set("Allow", x.route.allow())
		return errorf(protocol.MethodNotAllowed, "%.20q is not served here, only %s", x.r.Method, x.route.allow())
	}
	return handle(x)
}

// ref returns the stream named in the path, or a *protocol.NameError.
func (x *request) ref() (store.Ref, error) {
	name, err := protocol.ParseName(x.stream)
	return store.Ref{Space: x.client.Space, Name: string(name)}, err
}

// send writes a CBOR response. It fails if the client does not read it.
func (x *request) send(status int, chunks ...[]byte) error {
	return x.sendAs(status, protocol.MediaType, chunks...)
}

func (x *request) sendAs(status int, mediaType string, chunks ...[]byte) error {
	x.headerSent = true
	size := 0
	for _, piece := range chunks {
		size += len(piece)
	}
	header := x.w.Header()
	header.Set("Cache-Control", "no-store")
	header.Set("Content-Type", mediaType)
	header.Set("Content-Length", strconv.Itoa(size))
	x.w.WriteHeader(status)
	if x.r.Method == http.MethodHead {
		return nil
	}
	return guard.Send(x.w, chunks...)
}

// refuse records err and responds with a problem, unless the client has disconnected.
func (x *request) refuse(err error) {
	ctx := x.r.Context()
	if cause := ctx.Err(); cause != nil && errors.Is(err, cause) {
		return
	}
	p := x.record(err)
	header := x.w.Header()
	if p.Code == protocol.Unauthorized {
		header.Set("WWW-Authenticate", access.Challenge)
	}
	if p.Retry != nil {
		header.Set("Retry-After", strconv.FormatUint(*p.Retry, 10))
	}
	_ = x.send(p.Code.Status(), protocol.Encode(p))
}

// record reports a refusal to the observer and returns the problem for the client.
func (x *request) record(err error) protocol.Problem {
	p := problem(err)
	x.handler.options.Observer.Refused(x.r.Context(), Refusal{
		Visitor:  x.client,
		Action:   x.action,
		Stream:   x.stream,
		Position: x.position,
		Problem:  p,
		Status:   p.Code.Status(),
		Err:      err,
	})
	return p
}

// rescue answers a request during which something panicked. Deferred.
func (x *request) rescue() {
	err := guard.Recovered(recover())
	if err == nil {
		return
	}
	if !x.headerSent {
		x.refuse(err)
		return
	}
	// Half an answer is out: what is left is to break it off visibly.
	x.record(err)
	panic(http.ErrAbortHandler)
}
