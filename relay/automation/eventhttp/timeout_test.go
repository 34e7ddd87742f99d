package eventhttp_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/guard"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// budgetSize is the memory budget of a bubble, in bytes.
const budgetSize = 64 << 20

// bubble is a relay for use with synctest's fake clock.
type bubble struct {
	t        *testing.T
	store    *sqlite.Store
	budget   *guard.Budget
	broken   atomic.Bool   // Store.Page panics
	readTo   atomic.Uint64 // the last position of the latest Store.Page
	refusals refusals
	handler  *eventhttp.Handler
	listener *relaytest.PipeListener
}

// refusals is an Observer that stores refusals.
type refusals struct {
	eventhttp.Observer
	mu   sync.Mutex
	list []eventhttp.Refusal
}

func (r *refusals) Refused(_ context.Context, refusal eventhttp.Refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = append(r.list, refusal)
}

func (*refusals) Published(context.Context, access.Client, store.Ref, []store.Published, int, time.Duration) {
}

func (*refusals) Commanded(context.Context, access.Client, store.Ref, automation.CommandResult, int, time.Duration) {
}

func (*refusals) Paged(context.Context, access.Client, store.Ref, automation.Page, int, time.Duration, error) {
}

// bubbleStore implements the fields broken and readTo of a bubble.
type bubbleStore struct {
	*sqlite.Store
	bubble *bubble
}

func (s bubbleStore) Page(ctx context.Context, r store.Read) (store.Page, error) {
	if s.bubble.broken.Load() {
		panic("boom")
	}

	page, err := s.Store.Page(ctx, r)
	s.bubble.readTo.Store(page.Last)
	return page, err
}

// newBubble returns a relay that is not served yet.
func newBubble(t *testing.T) *bubble {
	t.Helper()
	b := &bubble{t: t, budget: guard.NewBudget(budgetSize), listener: relaytest.NewPipeListener()}
	hub := new(store.Hub)
	var err error
	b.store, err = sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{Publish: hub.Publish})
	if err != nil {
		t.Fatal(err)
	}
	auth := access.Authenticator{Open: func() bool { return false }}
	b.handler = eventhttp.New(eventhttp.Options{
		Service:  automation.New(automation.Options{Store: bubbleStore{b.store, b}, Hub: hub, Pages: b.budget}),
		Observer: &b.refusals, AuthenticateKey: auth.AuthenticateKey, Bodies: b.budget, Pages: b.budget, Sending: b.budget,
	})
	return b
}

func (b *bubble) close() {
	b.handler.Close(context.Background())
	if err := b.store.Close(); err != nil {
		b.t.Error(err)
	}
}

func inBubble(t *testing.T, test func(b *bubble)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := newBubble(t)
		g, err := guard.New(guard.Rules{})
		if err != nil {
			t.Fatal(err)
		}
		auth := access.Authenticator{Open: func() bool { return false }}
		server := &http.Server{Handler: g.Handler(auth.Handler(b.handler, b.handler.Refuse), b.handler.Refuse), ReadHeaderTimeout: time.Minute}
		served := make(chan error)
		go func() { served <- server.Serve(b.listener) }()
		defer func() {
			if err := server.Close(); err != nil {
				t.Error(err)
			}
			if err := <-served; !errors.Is(err, http.ErrServerClosed) {
				t.Error(err)
			}
			b.close()
		}()
		test(b)
	})
}

func (b *bubble) dial() *conn {
	client := b.listener.Dial()
	b.t.Cleanup(func() { client.Close() })
	return &conn{client, bufio.NewReader(client)}
}

func (b *bubble) checkBudgetReleased() {
	b.t.Helper()
	all, err := b.budget.Reserve(b.t.Context(), budgetSize)
	if err != nil {
		b.t.Fatalf("memory reservation leaked: %v", err)
	}
	all.Release()
}

// postHead returns the first header lines of a JSON POST.
func postHead(path string) string {
	return "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
}

// A stalled body times out with a rejection and releases its memory.
func TestStalledBodies(t *testing.T) {
	for name, head := range map[string]string{
		"events":          postHead(eventsOf("a")) + "Content-Length: 16777216\r\n\r\n{\"type\":",
		"events, chunked": postHead(eventsOf("a")) + "Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n",
		"a command":       postHead(commandsOf("a")) + "Content-Length: 100\r\n\r\n{\"command_id\":\"c1\",",
		"a type":          strings.Replace(postHead("/reflex/v1/types/a"), "POST", "PUT", 1) + "Content-Length: 100\r\n\r\n{",
		"GET with body":   "GET " + eventsOf("a") + "?limit=x HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\nx",
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(b *bubble) {
				start := time.Now()
				c := b.dial()
				c.write(b.t, head)
				if r := c.receive(b.t).rejection(b.t); r.Type != "validation_failed" {
					b.t.Errorf("got %+v, want validation_failed", r)
				}
				if _, err := c.in.ReadByte(); !errors.Is(err, io.EOF) {
					b.t.Errorf("got %v, want EOF", err)
				}
				if took := time.Since(start); took > time.Minute {
					b.t.Errorf("timed out after %v, want at most a minute", took)
				}
				b.checkBudgetReleased()
			})
		})
	}
}

// A body that keeps making progress may take minutes.
func TestSlowBody(t *testing.T) {
	inBubble(t, func(b *bubble) {
		body := `{"type":"slow","text":"` + strings.Repeat("x", 1<<20) + `"}`
		c := b.dial()
		c.write(b.t, postHead(eventsOf("a"))+"Content-Length: "+strconv.Itoa(len(body))+"\r\n\r\n")
		for rest := body; rest != ""; {
			n := min(len(rest), 192<<10)
			c.write(b.t, rest[:n])
			rest = rest[n:]
			time.Sleep(20 * time.Second)
		}
		if a := c.receive(b.t); a.status != http.StatusOK {
			b.t.Errorf("got status %d, want 200", a.status)
		}
		b.checkBudgetReleased()
	})
}

// A client that does not read a large response times out and releases its memory. Its
// events stay published.
func TestStalledReader(t *testing.T) {
	large := `{"type":"large","text":"` + strings.Repeat("x", 4<<20) + `"}`
	many := `{"events":[` + strings.Repeat(`{"event":{"type":"a"}},`, 9_999) + `{"event":{"type":"a"}}]}`
	for name, request := range map[string]string{
		"a page":     "GET " + eventsOf("a") + " HTTP/1.1\r\nHost: localhost\r\n\r\n",
		"an outcome": postHead(eventsOf("b")) + "Content-Length: " + strconv.Itoa(len(many)) + "\r\n\r\n" + many,
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(b *bubble) {
				c := b.dial()
				c.write(b.t, postHead(eventsOf("a"))+"Content-Length: "+strconv.Itoa(len(large))+"\r\n\r\n"+large)
				if a := c.receive(b.t); a.status != http.StatusOK {
					b.t.Fatalf("got status %d, want 200", a.status)
				}
				c.write(b.t, request)
				synctest.Sleep(time.Minute)
				if _, err := io.Copy(io.Discard, c.in); err != nil && !errors.Is(err, io.EOF) {
					b.t.Errorf("drain connection: %v", err)
				}
				b.checkBudgetReleased()
				if name == "an outcome" {
					if s, err := b.store.Stream(b.t.Context(), store.Ref{Space: "default", Name: "b"}); err != nil || s.Head != 10_000 {
						b.t.Errorf("got head %d, %v, want 10000", s.Head, err)
					}
				}
			})
		})
	}
}

// An exhausted budget returns busy with Retry-After. The command ID stays usable.
func TestBusy(t *testing.T) {
	inBubble(t, func(b *bubble) {
		all, err := b.budget.Reserve(b.t.Context(), budgetSize)
		if err != nil {
			b.t.Fatal(err)
		}
		frame := publishFrame("c1", `{"type":"a"}`)
		command := postHead(commandsOf("a")) + "Content-Length: " + strconv.Itoa(len(frame)) + "\r\n\r\n" + frame
		for _, request := range []string{
			command, postHead(eventsOf("a")) + "Content-Length: 12\r\n\r\n{\"type\":\"a\"}",
			"GET " + eventsOf("a") + " HTTP/1.1\r\nHost: localhost\r\n\r\n",
			"GET /reflex/v1/types HTTP/1.1\r\nHost: localhost\r\n\r\n",
		} {
			c := b.dial()
			c.write(b.t, request)
			a := c.receive(b.t)
			if r := a.rejection(b.t); r.Type != "busy" || r.Retry == 0 || a.header.Get("Retry-After") != fmt.Sprint(r.Retry) {
				b.t.Errorf("got %+v, headers %v, want busy with Retry-After", r, a.header)
			}
		}
		all.Release()
		c := b.dial()
		c.write(b.t, command)
		if a := c.receive(b.t); a.status != http.StatusOK {
			b.t.Errorf("got %s, want success", a.body)
		}
	})
}

// A closed store asks clients to retry.
func TestStopping(t *testing.T) {
	h := newBubble(t)
	h.close()
	for _, request := range []struct{ method, target, body string }{
		{http.MethodGet, eventsOf("a"), ""},
		{http.MethodPost, eventsOf("a"), `{"type":"a"}`},
		{http.MethodPost, commandsOf("a"), publishFrame("c1", `{"type":"a"}`)},
		{http.MethodGet, "/reflex/v1/types", ""},
	} {
		if a := h.do(request.method, request.target, request.body); a.rejection(t).Type != "busy" || a.header.Get("Retry-After") == "" {
			t.Errorf("%s %s: got %s, want busy with Retry-After", request.method, request.target, a.body)
		}
	}
}

// do calls the handler directly as an authenticated loopback client.
func (b *bubble) do(method, target, body string) response {
	r := httptest.NewRequestWithContext(b.t.Context(), method, target, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	b.handler.ServeHTTP(w, r.WithContext(access.NewContext(r.Context(), access.Client{Space: "default", Loopback: true})))
	return response{w.Code, w.Header(), w.Body.Bytes()}
}

// A panic is hidden from the client and recorded with its stack.
func TestPanic(t *testing.T) {
	b := newBubble(t)
	defer b.close()
	b.do(http.MethodPost, eventsOf("a"), `{"type":"a"}`)
	b.broken.Store(true)
	a := b.do(http.MethodGet, eventsOf("a"), "")
	if r := a.rejection(t); r.Type != "internal" || strings.Contains(r.Message, "boom") {
		t.Errorf("got %s, want internal without the panic value", a.body)
	}
	if len(b.refusals.list) != 1 {
		t.Fatalf("got refusals %+v, want one", b.refusals.list)
	}
	cause, ok := errors.AsType[*guard.PanicError](b.refusals.list[0].Err)
	if !ok || cause.Value != "boom" || !bytes.Contains(cause.Stack, []byte("read.go")) {
		t.Errorf("got %v, want the panic with its stack", b.refusals.list[0].Err)
	}
	b.checkBudgetReleased()
}

// A request that bypassed authentication is an internal error.
func TestMissingAuthentication(t *testing.T) {
	b := newBubble(t)
	defer b.close()
	w := httptest.NewRecorder()
	b.handler.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, eventsOf("a"), http.NoBody))
	var got detail
	if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || w.Code != http.StatusInternalServerError || got.Detail.Type != "internal" {
		t.Errorf("got %d %s, want 500 internal", w.Code, w.Body)
	}
}
