package reflexhttp

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/reflex"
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
	name     string // the rule, run, type or schema in the path

	// wrap builds the response body for a rejection. If nil, the body is a Detail.
	wrap func(*reflex.Rejection) any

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
	serve := x.route.service(x.r.Method).serve
	if serve == nil {
		x.w.Header().Set("Allow", x.route.allow())
		return &reflex.Rejection{
			Type:    reflex.MethodNotAllowed,
			Message: fmt.Sprintf("%.20q is not served here, only %s", x.r.Method, x.route.allow()),
		}
	}
	return serve(x)
}

// send writes encoded JSON. It fails if the client does not read it.
func (x *request) send(status int, chunks ...[]byte) error {
	size := 0
	for _, piece := range chunks {
		size += len(piece)
	}
	x.head(status, size)
	if x.r.Method == http.MethodHead {
		return nil
	}
	return guard.Send(x.w, chunks...)
}

// exposedHeaders are the response headers that allowed origins may read (Fetch, section
// 3.3.6).
const exposedHeaders = "Link, Hearth-Cursor, Hearth-Reset, Retry-After"

// head begins an answer with a body of size bytes.
func (x *request) head(status, size int) {
	x.headerSent = true
	header := x.w.Header()
	if header.Get("Access-Control-Allow-Origin") != "" {
		header.Set("Access-Control-Expose-Headers", exposedHeaders)
	}
	header.Set("Cache-Control", "no-store")
	header.Set("Content-Type", mediaType)
	header.Set("Content-Length", strconv.Itoa(size))
	x.w.WriteHeader(status)
}

// respond encodes and sends a message. It returns only encoding errors.
func (x *request) respond(status int, message any) error {
	body, err := encode(message)
	if err != nil {
		return err
	}
	_ = x.send(status, body)
	return nil
}

// refuse records err and responds with a rejection, unless the client has disconnected.
func (x *request) refuse(err error) {
	ctx := x.r.Context()
	if cause := ctx.Err(); cause != nil && errors.Is(err, cause) {
		return
	}
	x.reject(x.record(err))
}

// Detail is the error body of all REST routes except commands.
type Detail struct {
	Detail *reflex.Rejection `json:"detail"`
}

// reject sends a rejection that has already been recorded.
func (x *request) reject(r *reflex.Rejection) {
	header := x.w.Header()
	if r.Type == reflex.Unauthorized {
		header.Set("WWW-Authenticate", access.Challenge)
	}
	if r.Retry > 0 {
		header.Set("Retry-After", strconv.Itoa(r.Retry))
	}
	var message any = Detail{r}
	if x.wrap != nil {
		message = x.wrap(r)
	}
	_ = x.respond(r.Type.Status(), message) // rejections always encode
}

// record reports a refusal to the observer and returns the rejection for the client.
func (x *request) record(err error) *reflex.Rejection {
	r := reflex.Reject(err)
	x.handler.options.Observer.Refused(x.r.Context(), Refusal{
		Visitor: x.client, Action: x.action, Stream: x.stream, Rejection: r, Err: err,
	})
	return r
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
	_ = x.record(err)
	panic(http.ErrAbortHandler)
}
