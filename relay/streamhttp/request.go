package streamhttp

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"hearth/relay/access"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// request holds the state of one HTTP request.
type request struct {
	handler *Handler
	w       http.ResponseWriter
	r       *http.Request
	client  access.Client

	endpoint
	err    error // why the request cannot be served
	params httpkit.Params
	after  protocol.Cursor // from the query; zero if it has none

	headerSent bool
}

func (h *Handler) newRequest(w http.ResponseWriter, r *http.Request) *request {
	client, authErr := httpkit.Client(r)
	e, params, err := router.Match(r)
	if h.options.Blobs == nil && strings.HasPrefix(r.URL.Path, "/blobs/") {
		err = httpkit.ErrNotFound
	}
	if errors.Is(err, httpkit.ErrNotFound) && strings.HasPrefix(r.URL.Path, "/v1/") {
		err = fmt.Errorf("%w: /v1 serves entries; events, rules and schedules are under /reflex/v1", err)
	}
	if err != nil {
		e.action = Other
	} else if e.action == Write && client.Grant.ReadOnly() {
		err = access.ErrReadOnly
	}
	if authErr != nil {
		err = authErr
	}
	return &request{handler: h, w: w, r: r, client: client, endpoint: e, err: err, params: params}
}

// ref returns the stream named in the path, or a *protocol.NameError.
func (x *request) ref() (store.Ref, error) {
	name, err := protocol.ParseName(x.params.Stream)
	return store.Ref{Space: x.client.Space, Name: string(name)}, err
}

// send writes a CBOR response. It fails if the client does not read it.
func (x *request) send(status int, chunks ...[]byte) error {
	return x.sendAs(status, protocol.MediaType, chunks...)
}

func (x *request) sendAs(status int, mediaType string, chunks ...[]byte) error {
	x.headerSent = true
	return httpkit.Send(x.w, x.r, status, mediaType, chunks...)
}

// refuse records err and responds with a problem, unless the client has disconnected.
func (x *request) refuse(err error) {
	if err = httpkit.Cause(x.r, err); httpkit.Disconnected(x.r, err) {
		return
	}
	p := x.record(err)
	if x.headerSent {
		panic(http.ErrAbortHandler) // the client must see the response as truncated
	}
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
	x.handler.options.Observer.Refused(x.r, Refusal{
		Visitor:   x.client,
		Action:    x.action,
		Stream:    x.params.Stream,
		Position:  x.after.Seq,
		Problem:   p,
		Status:    p.Code.Status(),
		Err:       err,
		HasCursor: x.after != protocol.Cursor{},
	})
	return p
}
