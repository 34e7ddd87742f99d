package streamhttp_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"
	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/streamhttp"
)

func init() { fasttest.CopyDatabases() }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The wire messages, declared independently of package protocol.
type (
	batch struct {
		Epoch   uint64   `cbor:"0,keyasint"`
		Entries [][]byte `cbor:"1,keyasint"`
		Stream  []byte   `cbor:"2,keyasint,omitempty"`
		First   uint64   `cbor:"3,keyasint,omitempty"`
	}
	written struct {
		Stream   []byte `cbor:"0,keyasint"`
		Epoch    uint64 `cbor:"1,keyasint"`
		First    uint64 `cbor:"2,keyasint"`
		Last     uint64 `cbor:"3,keyasint"`
		Repeated bool   `cbor:"4,keyasint"`
	}
	page struct {
		Stream  []byte  `cbor:"0,keyasint"`
		Epoch   uint64  `cbor:"1,keyasint"`
		Head    uint64  `cbor:"2,keyasint"`
		Entries []entry `cbor:"3,keyasint"`
	}
	entry struct {
		Seq       uint64 `cbor:"0,keyasint"`
		Epoch     uint64 `cbor:"1,keyasint"`
		Hash      []byte `cbor:"2,keyasint"`
		Data      []byte `cbor:"3,keyasint"`
		EndsBatch bool   `cbor:"4,keyasint"`
	}
	heads struct {
		Heads []head `cbor:"0,keyasint"`
	}
	head struct {
		Stream string `cbor:"0,keyasint"`
		ID     []byte `cbor:"1,keyasint"`
		Head   uint64 `cbor:"2,keyasint"`
	}
	limits struct {
		Write          bool    `cbor:"0,keyasint"`
		Body           uint64  `cbor:"1,keyasint"`
		Entry          uint64  `cbor:"2,keyasint"`
		Quota          *uint64 `cbor:"3,keyasint"`
		Used           *uint64 `cbor:"4,keyasint"`
		Rate           *uint64 `cbor:"5,keyasint"`
		PageEntries    uint64  `cbor:"6,keyasint"`
		PageEntriesMax uint64  `cbor:"7,keyasint"`
		PageBytes      uint64  `cbor:"8,keyasint"`
		WaitMax        uint64  `cbor:"9,keyasint"`
		Watches        uint64  `cbor:"10,keyasint"`
	}
	problem struct {
		Code    string  `cbor:"0,keyasint"`
		Message string  `cbor:"1,keyasint"`
		Head    *uint64 `cbor:"2,keyasint"`
		Epoch   *uint64 `cbor:"3,keyasint"`
		Limit   *uint64 `cbor:"4,keyasint"`
		Retry   *uint64 `cbor:"5,keyasint"`
	}
)

// strict accepts only CBOR without duplicate keys, tags, indefinite lengths or unknown fields.
var strict = func() cbor.DecMode {
	mode, err := cbor.DecOptions{
		DupMapKey:         cbor.DupMapKeyEnforcedAPF,
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
		MaxArrayElements:  1 << 20,
	}.DecMode()
	if err != nil {
		panic(err)
	}
	return mode
}()

func decode[M any](t testing.TB, body []byte) M {
	t.Helper()
	var m M
	if err := strict.Unmarshal(body, &m); err != nil {
		t.Fatalf("%T: %v in %.60x", m, err, body)
	}
	return m
}

func encode(t testing.TB, message any) []byte {
	t.Helper()
	b, err := cbor.Marshal(message)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// recorder is an Observer that stores the refusals and counts the pending polls.
type recorder struct {
	mu       sync.Mutex
	refusals []streamhttp.Refusal
	waiting  atomic.Int64
}

func (*recorder) Wrote(*http.Request, access.Client, store.Append, store.Written, int, time.Duration) {
}

func (*recorder) Read(*http.Request, access.Client, store.Read, store.Page, int, time.Duration, error) {
}

func (*recorder) BlobTransferred(context.Context, access.Client, streamhttp.Action, string, int64) {}

func (*recorder) Polled(*http.Request, access.Client, store.Ref, protocol.Cursor, uint64) {}

func (r *recorder) Waiting(delta int) { r.waiting.Add(int64(delta)) }

func (*recorder) Waited(context.Context, access.Client, int, int, time.Duration) {}

func (r *recorder) Refused(_ *http.Request, refusal streamhttp.Refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refusals = append(r.refusals, refusal)
}

// takeRefusals returns the refusals since the last call.
func (r *recorder) takeRefusals() []streamhttp.Refusal {
	r.mu.Lock()
	defer r.mu.Unlock()
	taken := r.refusals
	r.refusals = nil
	return taken
}

// relay is the full request path, from the guard to a real store.
type relay struct {
	store   *sqlite.Store
	hub     store.Hub
	records recorder
	open    atomic.Bool // admit remote clients without a key
	closing atomic.Bool
	broken  atomic.Bool   // Closing and Store.Heads panic
	failing atomic.Bool   // Closing panics
	grant   *access.Grant // of key
	budget  *guard.Budget
	sending *guard.Lanes
	streams *streamhttp.Handler
	handler http.Handler

	server *http.Server
	tls    *tls.Config // for dial; nil for plain HTTP
	url    string
	addr   string
	client *http.Client
}

// panickingStore panics in Heads while broken is set.
type panickingStore struct {
	*sqlite.Store
	broken *atomic.Bool
}

func (f panickingStore) Heads(ctx context.Context, space string, names []string) ([]store.State, error) {
	if f.broken.Load() {
		panic("boom")
	}
	return f.Store.Heads(ctx, space, names)
}

var (
	ownerToken = access.NewOwnerToken()
	key, _     = access.NewKey()
)

// newRelay returns a relay that is not served yet.
func newRelay(t testing.TB, metrics http.Handler) *relay {
	t.Helper()
	r := &relay{budget: guard.NewBudget(64 << 20), sending: guard.NewLanes(1<<20, 32<<20)}
	r.grant = access.NewGrant(access.Permissions{Space: access.DefaultSpace})
	var err error
	r.store, err = sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{Publish: r.hub.Publish})
	if err != nil {
		t.Fatal(err)
	}
	r.streams = streamhttp.New(streamhttp.Options{
		Store:    panickingStore{r.store, &r.broken},
		Hub:      &r.hub,
		Observer: &r.records,
		Bodies:   r.budget,
		Pages:    r.budget,
		Sending:  r.sending,
		Metrics:  metrics,
		Closing: func() bool {
			if r.broken.Load() || r.failing.Load() {
				panic("boom")
			}
			return r.closing.Load()
		},
	})
	g, err := guard.New(guard.Rules{
		Origins: []string{"https://notes.example"},
		// Trust loopback as a proxy, so that tests can simulate remote clients.
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")},
	})
	if err != nil {
		t.Fatal(err)
	}
	auth := &access.Authenticator{
		Open:       r.open.Load,
		OwnerToken: ownerToken,
		Lookup:     func(access.Digest) *access.Grant { return r.grant },
	}
	r.handler = g.Handler(auth.Handler(r.streams, r.streams.Refuse), r.streams.Refuse)
	return r
}

// start serves a relay until the test ends.
func start(t testing.TB) *relay {
	t.Helper()
	return startWith(t, nil)
}

func startWith(t testing.TB, metrics http.Handler) *relay {
	t.Helper()
	r := newRelay(t, metrics)
	r.serve(t, httptest.NewUnstartedServer(r.handler), false)
	return r
}

// serve starts server, with or without TLS, and stops it when the test ends.
func (r *relay) serve(t testing.TB, server *httptest.Server, secure bool) {
	t.Helper()
	server.Config.DisableGeneralOptionsHandler = true
	if secure {
		server.StartTLS()
		roots := x509.NewCertPool()
		roots.AddCert(server.Certificate())
		r.tls = &tls.Config{RootCAs: roots, ServerName: "127.0.0.1"}
	} else {
		server.Start()
	}

	r.server = server.Config
	r.url = server.URL
	r.addr = server.Listener.Addr().String()
	r.client = server.Client()
	t.Cleanup(func() {
		r.hub.Close() // ends pending long polls
		server.Close()
		if err := r.store.Close(); err != nil {
			t.Error(err)
		}
	})
}

type response struct {
	status int
	header http.Header
	body   []byte
}

// do sends a request and checks the invariants of the response.
func (r *relay) do(t testing.TB, method, target string, header http.Header, body io.Reader) response {
	t.Helper()
	return readResponse(t, method, relaytest.Send(t, r.client, method, r.url+target, header, body))
}

// readResponse reads a response and checks its invariants.
func readResponse(t testing.TB, method string, resp *http.Response) response {
	t.Helper()
	a := response{resp.StatusCode, resp.Header, relaytest.ReadBody(t, method, resp)}
	if a.status >= 300 && method != http.MethodHead {
		a.problem(t)
	}
	return a
}

// problem decodes a refusal and checks that its code matches the status.
func (a response) problem(t testing.TB) problem {
	t.Helper()
	if got := a.header.Get("Content-Type"); got != "application/cbor" {
		t.Fatalf("status %d with Content-Type %q: %.80q", a.status, got, a.body)
	}
	p := decode[problem](t, a.body)
	if protocol.Code(p.Code).Status() != a.status || p.Message == "" {
		t.Errorf("status %d with %+v", a.status, p)
	}
	return p
}

var cborHeader = http.Header{"Content-Type": {"application/cbor"}}

func path(stream string) string { return "/v1/streams/" + stream + "/entries" }

// post sends a batch and returns the response, even a refusal.
func (r *relay) post(t testing.TB, stream string, b batch) response {
	t.Helper()
	return r.do(t, http.MethodPost, path(stream), cborHeader, bytes.NewReader(encode(t, b)))
}

// write appends a batch or fails the test.
func (r *relay) write(t testing.TB, stream string, b batch) written {
	t.Helper()
	a := r.post(t, stream, b)
	if a.status != http.StatusOK {
		t.Fatalf("writing: %+v", a.problem(t))
	}
	return decode[written](t, a.body)
}

// writeEntries writes entries in epoch 1.
func (r *relay) writeEntries(t testing.TB, stream string, data ...string) written {
	t.Helper()
	entries := make([][]byte, len(data))
	for i, d := range data {
		entries[i] = []byte(d)
	}
	return r.write(t, stream, batch{Epoch: 1, Entries: entries})
}

// read returns a page or fails the test.
func (r *relay) read(t testing.TB, stream, query string) page {
	t.Helper()
	a := r.do(t, http.MethodGet, path(stream)+query, nil, nil)
	if a.status != http.StatusOK {
		t.Fatalf("reading: %+v", a.problem(t))
	}
	return decode[page](t, a.body)
}

// wait performs a long poll and returns the changed heads.
func (r *relay) wait(t testing.TB, query string) []head {
	t.Helper()
	a := r.do(t, http.MethodGet, "/v1/wait?"+query, nil, nil)
	if a.status != http.StatusOK {
		t.Fatalf("waiting: %+v", a.problem(t))
	}
	got := decode[heads](t, a.body).Heads
	if got == nil {
		t.Fatalf("heads without a list: %x", a.body)
	}
	return got
}

func cursor(seq uint64, stream, hash []byte) string {
	return fmt.Sprintf("%d.%x.%x", seq, stream, hash)
}

// after returns the cursor of a page's last entry.
func (p page) after() string {
	last := p.Entries[len(p.Entries)-1]
	return cursor(last.Seq, p.Stream, last.Hash)
}

// conn is a raw client connection.
type conn struct {
	net.Conn
	in *bufio.Reader
}

func (r *relay) dial(t testing.TB) *conn {
	t.Helper()
	c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", r.addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
			t.Error(err)
		}
	})

	if r.tls == nil {
		return &conn{c, bufio.NewReader(c)}
	}
	secure := tls.Client(c, r.tls)
	return &conn{secure, bufio.NewReader(secure)}
}

func (c *conn) send(t testing.TB, text string) {
	t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		t.Fatal(err)
	}
}

// receive reads the response to a request with the given method.
func (c *conn) receive(t testing.TB, method string) response {
	t.Helper()
	resp, err := http.ReadResponse(c.in, &http.Request{Method: method})
	if err != nil {
		t.Fatal(err)
	}
	return readResponse(t, method, resp)
}

// data returns n bytes.
func data(n int) []byte { return bytes.Repeat([]byte("x"), n) }
