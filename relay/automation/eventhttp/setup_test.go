package eventhttp_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"hearth/internal/base/testhook"
	"hearth/internal/testutil/fasttest"
	"hearth/relay"
	"hearth/relay/relaytest"
)

func init() { fasttest.CopyDatabases() }

func init() { testhook.NoVerify = "true" }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The wire messages, declared independently of package automation.
type (
	envelope struct {
		Seq           uint64          `json:"seq"`
		ID            string          `json:"id"`
		TS            time.Time       `json:"ts"`
		StreamID      string          `json:"stream_id"`
		Actor         actor           `json:"actor"`
		Causation     *causation      `json:"causation"`
		CorrelationID string          `json:"correlation_id"`
		Event         json.RawMessage `json:"event"`
	}
	actor struct {
		Kind string `json:"kind"`
		ID   string `json:"id"`
		Name string `json:"name,omitempty"`
	}
	causation struct {
		FiringID string `json:"firing_id"`
		RunID    string `json:"run_id"`
		Depth    int    `json:"depth"`
	}
	published struct {
		Type      string `json:"type"`
		Seq       uint64 `json:"seq"`
		ID        string `json:"id"`
		Duplicate bool   `json:"duplicate"`
	}
	result struct {
		Type      string     `json:"type"`
		CommandID *string    `json:"command_id"`
		OK        bool       `json:"ok"`
		Outcome   *published `json:"outcome"`
		Rejection *rejection `json:"rejection"`
	}
	rejection struct {
		Type    string       `json:"type"`
		Message string       `json:"message"`
		Entity  string       `json:"entity,omitempty"`
		ID      string       `json:"id,omitempty"`
		Errors  []fieldError `json:"errors,omitempty"`
		Limit   int64        `json:"limit,omitempty"`
		Retry   int          `json:"retry,omitempty"`
	}
	fieldError struct {
		Loc  []string `json:"loc"`
		Msg  string   `json:"msg"`
		Type string   `json:"type"`
	}
	detail struct {
		Detail *rejection `json:"detail"`
	}
)

// statuses maps rejection types to HTTP statuses (docs/protocol/events.md, "Refusals").
var statuses = map[string]int{
	"not_found": 404, "invalid_state": 409, "validation_failed": 422, "depth_exceeded": 422, "forbidden": 403,
	"unsupported_protocol": 400, "unauthorized": 401, "method_not_allowed": 405, "too_large": 413,
	"rate_limited": 429, "internal": 500, "busy": 503, "storage_full": 507, "quota_exceeded": 507, "https_required": 403,
}

// decode decodes a message and rejects unknown fields.
func decode[M any](t testing.TB, body []byte) M {
	t.Helper()
	var m M
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(&m); err != nil {
		t.Fatalf("%T: %v in %.200s", m, err, body)
	}
	if rest, err := io.ReadAll(d.Buffered()); err != nil || len(bytes.TrimSpace(rest)) > 0 {
		t.Fatalf("%T: trailing data %q, %v", m, rest, err)
	}
	return m
}

// testRelay is a relay on a real socket.
type testRelay struct {
	*relay.Relay
	address string
	client  *http.Client
	stop    func() // idempotent
}

// open starts a relay on a folder until the test ends.
func open(t testing.TB, dir string, o relay.Options) *testRelay {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return openOn(t, dir, o, l, &http.Transport{ExpectContinueTimeout: time.Minute})
}

// openOnPipes is like start, with in-memory connections for synctest's fake clock.
func openOnPipes(t testing.TB) *testRelay {
	t.Helper()
	l := relaytest.NewPipeListener()
	dial := func(context.Context, string, string) (net.Conn, error) { return l.Dial(), nil }
	return openOn(t, t.TempDir(), relay.Options{}, l, &http.Transport{DialContext: dial})
}

// openOn starts a relay on l, which transport reaches.
func openOn(t testing.TB, dir string, o relay.Options, l net.Listener, transport *http.Transport) *testRelay {
	t.Helper()
	r, err := relay.Open(t.Context(), dir, o)
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- r.Serve(l) }()
	h := &testRelay{Relay: r, address: l.Addr().String(), client: &http.Client{Transport: transport}}
	h.stop = sync.OnceFunc(func() {
		transport.CloseIdleConnections()
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(h.stop)
	return h
}

// start starts a relay on a new folder.
func start(t testing.TB) *testRelay {
	t.Helper()
	return open(t, t.TempDir(), relay.Options{})
}

type response struct {
	status int
	header http.Header
	body   []byte
}

// do sends a request and checks the invariants of the response.
func (h *testRelay) do(t testing.TB, method, target string, header http.Header, body io.Reader) response {
	t.Helper()
	return readResponse(t, method, relaytest.Send(t, h.client, method, "http://"+h.address+target, header, body))
}

// readResponse reads a response and checks its invariants.
func readResponse(t testing.TB, method string, resp *http.Response) response {
	t.Helper()
	a := response{resp.StatusCode, resp.Header, relaytest.ReadBody(t, method, resp)}
	if a.status == http.StatusNoContent {
		return a
	}

	if got := a.header.Get("Content-Type"); got != "application/json" {
		t.Errorf("Content-Type: %q, want JSON", got)
	}
	if method != http.MethodHead && !json.Valid(a.body) {
		t.Errorf("invalid JSON: %.200q", a.body)
	}
	return a
}

// rejection decodes a refusal and checks that its type matches the status.
func (a response) rejection(t testing.TB) rejection {
	t.Helper()
	var r *rejection
	if bytes.HasPrefix(a.body, []byte(`{"detail":`)) {
		r = decode[detail](t, a.body).Detail
	} else {
		r = decode[result](t, a.body).Rejection
	}
	if r == nil {
		t.Fatalf("status %d without a rejection: %.200s", a.status, a.body)
	}
	if statuses[r.Type] != a.status || r.Message == "" {
		t.Errorf("status %d with %+v", a.status, *r)
	}
	if (r.Type == "validation_failed") != (len(r.Errors) > 0) {
		t.Errorf("got %s with errors %v, want errors for validation_failed only", r.Type, r.Errors)
	}
	return *r
}

var jsonHeader = http.Header{"Content-Type": {"application/json"}}

// jsonHeaderWith returns jsonHeader plus the given name and value pairs.
func jsonHeaderWith(pairs ...string) http.Header {
	h := jsonHeader.Clone()
	for pair := range slices.Chunk(pairs, 2) {
		h.Set(pair[0], pair[1])
	}
	return h
}

func eventsOf(stream string) string   { return "/reflex/v1/streams/" + stream + "/events" }
func commandsOf(stream string) string { return "/reflex/v1/streams/" + stream + "/commands" }

// post sends events and returns the response, even a refusal.
func (h *testRelay) post(t testing.TB, stream, body string) response {
	t.Helper()
	return h.do(t, http.MethodPost, eventsOf(stream), jsonHeader, strings.NewReader(body))
}

// publish publishes events or fails the test.
func (h *testRelay) publish(t testing.TB, stream, body string) []published {
	t.Helper()
	a := h.post(t, stream, body)
	if a.status != http.StatusOK {
		t.Fatalf("publishing: %s", a.body)
	}
	return decode[[]published](t, a.body)
}

// publishMany sends n events, {"type":"count","n":1} and so on.
func (h *testRelay) publishMany(t testing.TB, stream string, n int) {
	t.Helper()
	var b strings.Builder
	b.WriteString(`{"events":[`)
	for i := range n {
		if i > 0 {
			b.WriteByte(',')
		}
		fmt.Fprintf(&b, `{"event":{"type":"count","n":%d}}`, i+1)
	}
	b.WriteString(`]}`)
	if a := h.post(t, stream, b.String()); a.status != http.StatusOK {
		t.Fatalf("publishing: %s", a.body)
	}
}

// command sends a command frame and returns the result and the status.
func (h *testRelay) command(t testing.TB, stream, frame string) (result, int) {
	t.Helper()
	a := h.do(t, http.MethodPost, commandsOf(stream), jsonHeader, strings.NewReader(frame))
	r := decode[result](t, a.body)
	if r.Type != "command_result" || r.OK != (r.Rejection == nil) || r.OK != (a.status == http.StatusOK) {
		t.Errorf("status %d with %s", a.status, a.body)
	}
	return r, a.status
}

// page returns a page or fails the test.
func (h *testRelay) page(t testing.TB, stream, query string) ([]envelope, http.Header) {
	t.Helper()
	a := h.do(t, http.MethodGet, eventsOf(stream)+query, nil, nil)
	if a.status != http.StatusOK {
		t.Fatalf("reading: %s", a.body)
	}
	return decode[[]envelope](t, a.body), a.header
}

// conn is a raw client connection.
type conn struct {
	net.Conn
	in *bufio.Reader
}

func (h *testRelay) dial(t testing.TB) *conn {
	t.Helper()
	dial := h.client.Transport.(*http.Transport).DialContext // see openOnPipes
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}

	c, err := dial(t.Context(), "tcp", h.address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return &conn{c, bufio.NewReader(c)}
}

func (c *conn) write(t testing.TB, text string) {
	t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		t.Fatal(err)
	}
}

// receive reads a response with a body.
func (c *conn) receive(t testing.TB) response {
	t.Helper()
	resp, err := http.ReadResponse(c.in, nil)
	if err != nil {
		t.Fatal(err)
	}
	return readResponse(t, http.MethodGet, resp)
}
