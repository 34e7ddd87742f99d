package eventhttp

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/httpkit"
)

// request holds the state of one HTTP request.
type request struct {
	handler *Handler
	w       http.ResponseWriter
	r       *http.Request
	client  access.Client

	endpoint
	err    error  // why the request cannot be served
	stream string // from the path, not validated
	name   string // the rule, run, type or schema in the path

	// wrap builds the response body for a rejection. If nil, the body is a Detail.
	wrap func(*automation.Rejection) any

	headerSent bool
}

func (h *Handler) newRequest(w http.ResponseWriter, r *http.Request) *request {
	client, authErr := httpkit.Client(r)
	e, params, err := router.Match(r)
	if errors.Is(err, httpkit.ErrNotFound) && strings.HasPrefix(r.URL.Path, Prefix+"/workspaces") {
		err = fmt.Errorf("%w: a workspace is a stream here, so use %s/streams in place of %[2]s/workspaces", err, Prefix)
	}
	if err != nil {
		e.action = Other
	} else if (e.action == Publish || e.action == Work) && client.Grant.ReadOnly() {
		err = access.ErrReadOnly // the service refuses commands, with their ID
	}
	if authErr != nil {
		err = authErr
	}
	return &request{handler: h, w: w, r: r, client: client, endpoint: e, err: err, stream: params.Stream, name: params.Name}
}

// send writes encoded JSON. It fails if the client does not read it.
func (x *request) send(status int, chunks ...[]byte) error {
	x.headerSent = true
	if header := x.w.Header(); header.Get("Access-Control-Allow-Origin") != "" {
		header.Set("Access-Control-Expose-Headers", exposedHeaders)
	}
	return httpkit.Send(x.w, x.r, status, mediaType, chunks...)
}

// exposedHeaders are the response headers that allowed origins may read (Fetch, section
// 3.3.6).
const exposedHeaders = "Link, Hearth-Cursor, Hearth-Reset, Retry-After"

// respond encodes and sends a message. It returns only encoding errors.
func (x *request) respond(status int, message any) error {
	body, err := automation.PlainJSON(message)
	if err != nil {
		return err
	}
	_ = x.send(status, body)
	return nil
}

// refuse records err and responds with a rejection, unless the client has disconnected.
func (x *request) refuse(err error) {
	if err = httpkit.Cause(x.r, err); httpkit.Disconnected(x.r, err) {
		return
	}
	x.reject(x.record(err))
}

// Detail is the error body of all REST routes except commands.
type Detail struct {
	Detail *automation.Rejection `json:"detail"`
}

// reject sends a rejection that has already been recorded.
func (x *request) reject(r *automation.Rejection) {
	if x.headerSent {
		panic(http.ErrAbortHandler) // the client must see the response as truncated
	}
	header := x.w.Header()
	if r.Type == automation.Unauthorized {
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
func (x *request) record(err error) *automation.Rejection {
	r := automation.Reject(err)
	x.handler.options.Observer.Refused(x.r.Context(), Refusal{
		Visitor: x.client, Action: x.action, Stream: x.stream, Rejection: r, Err: err,
		Method: x.r.Method, Path: x.r.URL.EscapedPath(),
	})
	return r
}
