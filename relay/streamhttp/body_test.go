package streamhttp_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/relaytest"
)

const postHead = "POST /v1/streams/notes/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/cbor\r\n"

// The body size limit also applies to chunked bodies.
func TestChunkedBodies(t *testing.T) {
	r := start(t)
	small := encode(t, batch{Epoch: 1, Entries: [][]byte{[]byte("a")}})
	c := r.dial(t)
	c.send(t, postHead+"Transfer-Encoding: chunked\r\n\r\n")
	for _, b := range small {
		c.send(t, "1\r\n"+string([]byte{b})+"\r\n") // one byte per chunk
	}
	c.send(t, "0\r\n\r\n")
	if a := c.receive(t, http.MethodPost); a.status != http.StatusOK {
		t.Errorf("got status %d, want 200", a.status)
	}
	// The CBOR header of a long byte string is four bytes longer than that of "a".
	full := encode(t, batch{Epoch: 1, Entries: [][]byte{data(16<<20 - len(small) - 3)}})
	if len(full) != 16<<20 {
		t.Fatalf("got a body of %d bytes, want 16 MiB", len(full))
	}
	for _, tt := range []struct {
		size int
		want int
	}{
		{len(full), http.StatusOK},
		{16<<20 + 1, http.StatusRequestEntityTooLarge},
	} {
		body := append(bytes.Clone(full), make([]byte, tt.size-len(full))...)
		a := r.do(t, http.MethodPost, path("notes"), cborHeader, struct{ io.Reader }{bytes.NewReader(body)})
		if a.status != tt.want {
			t.Errorf("%d bytes: status %d, want %d", tt.size, a.status, tt.want)
		}
		if a.status == http.StatusRequestEntityTooLarge {
			if p := a.problem(t); p.Limit == nil || *p.Limit != 16<<20 {
				t.Errorf("got %+v, want a limit of 16 MiB", p)
			}
		}
	}
	c = r.dial(t)
	c.send(t, postHead+"Transfer-Encoding: chunked\r\n\r\nxyz\r\n")
	if p := c.receive(t, http.MethodPost).problem(t); p.Code != "bad_request" {
		t.Errorf("malformed chunk: got %+v, want bad_request", p)
	}
}

// The server sends 100 Continue only if it will read the body.
func TestExpectContinue(t *testing.T) {
	r := start(t)
	body := string(encode(t, batch{Epoch: 1, Entries: [][]byte{[]byte("a")}}))
	c := r.dial(t)
	c.send(t, postHead+"Expect: 100-continue\r\nContent-Length: "+strconv.Itoa(len(body))+"\r\n\r\n")
	line, err := c.in.ReadString('\n')
	if err != nil || !strings.HasPrefix(line, "HTTP/1.1 100 ") {
		t.Fatalf("got %q, %v, want 100 Continue", line, err)
	}
	if _, err := c.in.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	c.send(t, body)
	if a := c.receive(t, http.MethodPost); a.status != http.StatusOK {
		t.Errorf("got status %d, want 200", a.status)
	}
	for want, head := range map[int]string{
		http.StatusRequestEntityTooLarge: postHead + "Content-Length: 16777217\r\n",
		http.StatusUnsupportedMediaType:  "POST /v1/streams/notes/entries HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n",
		http.StatusForbidden:             strings.Replace(postHead, "localhost", "evil.example", 1) + "Content-Length: 5\r\n",
	} {
		c := r.dial(t)
		c.send(t, head+"Expect: 100-continue\r\n\r\n")
		if a := c.receive(t, http.MethodPost); a.status != want {
			t.Errorf("got status %d, want %d without a preceding 100", a.status, want)
		}
	}
}

// A truncated body is refused and recorded.
func TestTruncatedBody(t *testing.T) {
	r := start(t)
	c := r.dial(t)
	c.send(t, postHead+"Content-Length: 100\r\n\r\n\xa2\x00\x01")
	tcp, ok := c.Conn.(*net.TCPConn)
	if !ok {
		t.Fatal("not a TCP connection")
	}
	if err := tcp.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if p := c.receive(t, http.MethodPost).problem(t); p.Code != "bad_request" {
		t.Errorf("got %+v, want bad_request", p)
	}
	if recorded := r.records.takeRefusals(); len(recorded) != 1 || !errors.Is(recorded[0].Err, io.ErrUnexpectedEOF) {
		t.Errorf("got refusals %+v, want one unexpected EOF", recorded)
	}
}

// bubble is a relay inside a synctest bubble.
type bubble struct {
	*relay
	t        *testing.T
	listener *relaytest.PipeListener
}

func inBubble(t *testing.T, test func(b *bubble)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b := &bubble{newRelay(t, nil), t, relaytest.NewPipeListener()}
		server := &http.Server{Handler: b.handler, ReadHeaderTimeout: time.Minute}
		served := make(chan error)
		go func() { served <- server.Serve(b.listener) }()
		defer func() {
			if err := server.Close(); err != nil {
				t.Error(err)
			}
			if err := <-served; !errors.Is(err, http.ErrServerClosed) {
				t.Error(err)
			}
			if err := b.store.Close(); err != nil {
				t.Error(err)
			}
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
	all, err := b.budget.Reserve(b.t.Context(), 64<<20)
	if err != nil {
		b.t.Fatalf("memory reservation leaked: %v", err)
	}
	all.Release()
}

// A stalled body times out and releases its memory, whether the handler reads it or
// net/http drains it after a refusal.
func TestStalledBodies(t *testing.T) {
	for name, tt := range map[string]struct {
		head string
		want string
	}{
		"declared":      {postHead + "Content-Length: 16777216\r\n\r\n\xa2\x00", "bad_request"},
		"chunked":       {postHead + "Transfer-Encoding: chunked\r\n\r\n1\r\n\xa2\r\n", "bad_request"},
		"refused":       {"POST /v1/streams/notes/entries HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\nx", "unsupported_media_type"},
		"refused early": {strings.Replace(postHead, "localhost", "evil.example", 1) + "Content-Length: 5\r\n\r\nx", "host_refused"},
		"GET with body": {"GET /v2 HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\nx", "not_found"},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(b *bubble) {
				start := time.Now()
				c := b.dial()
				c.send(b.t, tt.head)
				if p := c.receive(b.t, http.MethodPost).problem(b.t); p.Code != tt.want {
					b.t.Errorf("%+v, want %s", p, tt.want)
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

// A body that keeps making progress may take minutes. Its deadline does not affect a
// later long poll on the connection.
func TestSlowBody(t *testing.T) {
	inBubble(t, func(b *bubble) {
		body := encode(b.t, batch{Epoch: 1, Entries: [][]byte{data(4 << 20)}})
		c := b.dial()
		c.send(b.t, postHead+"Content-Length: "+strconv.Itoa(len(body))+"\r\n\r\n")
		start := time.Now()
		for rest := body; len(rest) > 0; {
			n := min(len(rest), 256<<10)
			c.send(b.t, string(rest[:n]))
			rest = rest[n:]
			time.Sleep(20 * time.Second)
		}
		if a := c.receive(b.t, http.MethodPost); a.status != http.StatusOK {
			b.t.Errorf("after %v: got status %d, want 200", time.Since(start), a.status)
		}
		start = time.Now()
		c.send(b.t, "GET /v1/wait?watch=none&timeout=60 HTTP/1.1\r\nHost: localhost\r\n\r\n")
		if a := c.receive(b.t, http.MethodGet); a.status != http.StatusOK || time.Since(start) != time.Minute {
			b.t.Errorf("after %v: got status %d, want 200 after one minute", time.Since(start), a.status)
		}
	})
}

// A client that does not read its page times out, and the memory is released.
func TestStalledReader(t *testing.T) {
	inBubble(t, func(b *bubble) {
		c := b.dial()
		body := encode(b.t, batch{Epoch: 1, Entries: [][]byte{data(4 << 20)}})
		c.send(b.t, postHead+"Content-Length: "+strconv.Itoa(len(body))+"\r\n\r\n"+string(body))
		if a := c.receive(b.t, http.MethodPost); a.status != http.StatusOK {
			b.t.Fatalf("got status %d, want 200", a.status)
		}
		c.send(b.t, "GET /v1/streams/notes/entries HTTP/1.1\r\nHost: localhost\r\n\r\n")
		synctest.Sleep(time.Minute)
		if _, err := io.Copy(io.Discard, c.in); err != nil && !errors.Is(err, io.EOF) {
			b.t.Errorf("drain connection: %v", err)
		}
		b.checkBudgetReleased()
	})
}

// When the budget is exhausted, a request waits for memory and then fails with busy.
func TestBusy(t *testing.T) {
	inBubble(t, func(b *bubble) {
		all, err := b.budget.Reserve(b.t.Context(), 64<<20)
		if err != nil {
			b.t.Fatal(err)
		}
		body := string(encode(b.t, batch{Epoch: 1, Entries: [][]byte{[]byte("a")}}))
		for _, request := range []string{
			postHead + "Content-Length: " + strconv.Itoa(len(body)) + "\r\n\r\n" + body,
			"GET /v1/streams/notes/entries HTTP/1.1\r\nHost: localhost\r\n\r\n",
		} {
			c := b.dial()
			c.send(b.t, request)
			a := c.receive(b.t, http.MethodPost)
			if p := a.problem(b.t); p.Code != "busy" || p.Retry == nil || a.header.Get("Retry-After") != fmt.Sprint(*p.Retry) {
				b.t.Errorf("got %+v, headers %v, want busy with Retry-After", p, a.header)
			}
		}
		c := b.dial()
		c.send(b.t, postHead+"Content-Length: "+strconv.Itoa(len(body))+"\r\n\r\n"+body)
		synctest.Wait()
		all.Release()
		if a := c.receive(b.t, http.MethodPost); a.status != http.StatusOK {
			b.t.Errorf("got status %d after memory was released, want 200", a.status)
		}
	})
}
