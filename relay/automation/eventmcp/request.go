package eventmcp

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"hearth/internal/base/input"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
)

const (
	// maxBody limits a request body, in bytes. Typical model output is a thousandth of
	// this.
	maxBody = 4 << 20

	// maxBatch limits the messages in one body. Older clients send batches, which are
	// served concurrently.
	maxBatch = 20
)

// request holds the state of one HTTP request.
type request struct {
	handler  *Handler
	w        http.ResponseWriter
	r        *http.Request
	agent    string // the client's name, if known
	response *responseWriter
}

// serve passes the request to the SDK's transport. The caller turns the error into a
// refusal.
func (x *request) serve() error {
	v, err := httpkit.Client(x.r)
	if err != nil {
		return err
	}
	if !x.handler.gate.Enter() {
		return errStopping
	}
	defer x.handler.gate.Leave()
	x.r = x.r.Clone(x.r.Context()) // the headers are modified
	x.agent = cutAgent(x.r.Header)
	s, done, err := x.handler.admit(v, x.r)
	if err != nil {
		return err
	}
	defer done()
	ctx, cancel := context.WithCancel(x.r.Context())
	defer cancel()
	defer context.AfterFunc(x.handler.gate.Life(), cancel)()
	r := x.r.WithContext(ctx)
	transport := x.handler.transport
	switch r.Method {
	case http.MethodPost:
		body, err := guard.ReadBody(x.w, r, x.handler.options.Bodies.Share(r), maxBody)
		if err != nil {
			return err
		}
		defer body.Release()
		body.Bytes = input.TrimBOM(body.Bytes)
		if err := checkBatch(body.Bytes); err != nil {
			return err
		}
		if s == nil {
			if transport, err = x.routeWithoutSession(body.Bytes); err != nil {
				return err
			}
		}
		r.Body = io.NopCloser(bytes.NewReader(body.Bytes))
		id, done := x.handler.registerCall(&call{
			ctx: ctx, client: v, agent: x.agent, budget: x.handler.options.Sending.Share(r),
			restricted: r.Header.Get(RestrictedHeader) != "",
		})
		defer done()
		r.Header.Set(callHeader, id)
	case http.MethodGet:
		x.w.Header().Set("X-Accel-Buffering", "no") // nginx would hold back the event stream
		if s != nil {
			x.handler.keepAlive(ctx, s)
		} else if r.Header.Get(sessionHeader) != "" {
			transport = http.HandlerFunc(serveIdleStream)
		}
	}
	if x.w.Header().Get("Access-Control-Allow-Origin") != "" {
		x.w.Header().Set("Access-Control-Expose-Headers", sessionHeader) // browser clients must read the session ID
	}
	x.response = &responseWriter{ResponseWriter: x.w, agent: x.agent, cancel: cancel}
	transport.ServeHTTP(x.response, r)
	x.recordMalformed()
	if !x.response.headerSent.Load() {
		return v.Grant.Err() // the transport does not answer a cancelled request
	}
	return nil
}

// recordMalformed records a message or an SSE client that the transport has refused. Its other refusals
// are normal: they tell a client that a session has ended, or that there is no event stream.
func (x *request) recordMalformed() {
	record := x.handler.options.Record
	if record == nil || x.response.errorText == "" {
		return
	}

	if usesSSETransport(x.r) {
		record(x.r, &guard.RefusedError{Code: protocol.BadRequest, Message: "the SSE transport is not supported: use Streamable HTTP"})
	}
	if x.r.Method != http.MethodPost {
		return
	}

	switch x.response.status {
	case http.StatusBadRequest:
		record(x.r, &guard.RefusedError{Code: protocol.BadRequest, Message: x.response.errorText})
	case http.StatusUnsupportedMediaType:
		record(x.r, &guard.RefusedError{Code: protocol.UnsupportedMediaType, Message: x.response.errorText})
	}
}

// IsReadOnly reports whether the headers of r name a message that changes nothing, such as the stream
// of subscriptions/listen. Only the stateless protocol has these headers, and the transport compares them with the body.
func IsReadOnly(r *http.Request) bool {
	method := r.Header.Get("Mcp-Method")
	if method != "tools/call" {
		return method != ""
	}

	name := r.Header.Get("Mcp-Name")
	return slices.ContainsFunc(tools, func(t tool) bool { return t.name == name && t.effect.readOnly })
}

// usesSSETransport reports whether r opens an event stream before any message, as MCP's old transport does.
func usesSSETransport(r *http.Request) bool {
	initialized := r.Header.Get(sessionHeader) != "" || r.Header.Get("Mcp-Protocol-Version") >= statelessVersion
	return r.Method == http.MethodGet && !initialized && strings.Contains(r.Header.Get("Accept"), "text/event-stream")
}

// checkBatch rejects a body with too many messages. It leaves syntax errors to the
// transport.
func checkBatch(body []byte) error {
	if body = bytes.TrimLeft(body, " \t\r\n"); len(body) == 0 || body[0] != '[' {
		return nil
	}
	d := json.NewDecoder(bytes.NewReader(body))
	_, _ = d.Token()
	for count := 0; d.More() && d.Decode(new(json.RawMessage)) == nil; count++ {
		if count == maxBatch {
			return &automation.Rejection{Type: automation.TooLarge, Message: fmt.Sprintf("a batch may contain at most %d messages", maxBatch), Limit: maxBatch}
		}
	}
	return nil
}

func (x *request) handlePanic(err error) {
	if x.response != nil && x.response.headerSent.Load() {
		panic(http.ErrAbortHandler) // the client must see the response as truncated
	}
	x.handler.options.Refuse(x.w, x.r, err)
}

// responseWriter applies the guard's write deadlines to the SDK's responses.
type responseWriter struct {
	http.ResponseWriter
	agent      string
	headerSent atomic.Bool
	cancel     func() // cancels the request when a write fails

	status    int
	errorText string // the body, if [http.Error] has written it
}

func (w *responseWriter) finishHeader() {
	if !w.headerSent.Swap(true) {
		addAgent(w.Header(), w.agent)
	}
}

// WriteHeader implements [http.ResponseWriter].
func (w *responseWriter) WriteHeader(status int) {
	w.finishHeader()
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Write implements [http.ResponseWriter].
func (w *responseWriter) Write(p []byte) (int, error) {
	w.finishHeader()
	if w.status >= http.StatusBadRequest && strings.HasPrefix(w.Header().Get("Content-Type"), "text/plain") {
		w.errorText = strings.TrimSpace(string(p))
	}
	if err := guard.Send(w.ResponseWriter, p); err != nil {
		w.cancel()
		return 0, err
	}
	return len(p), nil
}

// Unwrap supports [http.ResponseController].
func (w *responseWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
