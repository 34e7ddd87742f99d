package eventhttp_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/coder/websocket"
)

// The wire frames, declared independently of package automation.
type (
	welcome struct {
		Type     string `json:"type"`
		Protocol string `json:"protocol"`
		StreamID string `json:"stream_id"`
		HeadSeq  uint64 `json:"head_seq"`
		Reset    bool   `json:"reset"`
		Reason   string `json:"reason,omitempty"`
		Cursor   string `json:"cursor,omitempty"`
	}
	eventFrame struct {
		Type string `json:"type"`
		envelope
		Cursor string `json:"cursor,omitempty"`
	}
	replayComplete struct {
		Type    string `json:"type"`
		UpToSeq uint64 `json:"up_to_seq"`
		Cursor  string `json:"cursor,omitempty"`
	}
	errorFrame struct {
		Type      string `json:"type"`
		Message   string `json:"message"`
		CommandID string `json:"command_id,omitempty"`
	}
)

func liveOf(stream string) string { return "/reflex/v1/streams/" + stream + "/live" }

// liveClient is a WebSocket client.
type liveClient struct {
	*websocket.Conn
	welcome welcome
}

// dialLive opens a socket without sending a hello.
func (h *testRelay) dialLive(t testing.TB, target string, header http.Header) *liveClient {
	t.Helper()
	c, resp, err := websocket.Dial(t.Context(), "ws://"+h.address+target, &websocket.DialOptions{
		HTTPClient: h.client, HTTPHeader: header, Subprotocols: []string{"reflexr.v1"},
	})
	if err != nil {
		t.Fatalf("%v: %+v", err, resp)
	}
	c.SetReadLimit(-1)
	t.Cleanup(func() { _ = c.CloseNow() })
	return &liveClient{Conn: c}
}

// follow opens a socket, sends a hello with the given extra members, and reads the
// welcome.
func (h *testRelay) follow(t testing.TB, target, hello string) *liveClient {
	t.Helper()
	c := h.dialLive(t, target, nil)
	c.hello(t, hello)
	c.welcome = receive[welcome](t, c)
	if c.welcome.Type != "welcome" || c.welcome.Protocol != "reflexr.v1" || c.welcome.Reset != (c.welcome.Reason != "") {
		t.Errorf("invalid welcome %+v", c.welcome)
	}
	return c
}

// hello sends a hello with the given extra members.
func (c *liveClient) hello(t testing.TB, members string) {
	t.Helper()
	if members != "" {
		members = "," + members
	}
	c.send(t, `{"type":"hello","protocol":"reflexr.v1"`+members+`}`)
}

func (c *liveClient) send(t testing.TB, message string) {
	t.Helper()
	if err := c.Write(t.Context(), websocket.MessageText, []byte(message)); err != nil {
		t.Fatal(err)
	}
}

// next reads the next frame.
func (c *liveClient) next(t testing.TB) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	kind, message, err := c.Read(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if kind != websocket.MessageText {
		t.Fatalf("got message type %v, want text", kind)
	}
	return message
}

// receive decodes the next frame as an M.
func receive[M any](t testing.TB, c *liveClient) M {
	t.Helper()
	return decode[M](t, c.next(t))
}

// typeOf returns the type of a frame.
func typeOf(t testing.TB, frame []byte) string {
	t.Helper()
	var head struct {
		Type string `json:"type"`
	}
	if err := json.Unmarshal(frame, &head); err != nil {
		t.Fatalf("%v: %.200s", err, frame)
	}
	return head.Type
}

// events reads n consecutive events after a position.
func (c *liveClient) events(t testing.TB, after uint64, n int) (list []eventFrame) {
	t.Helper()
	for i := range n {
		e := receive[eventFrame](t, c)
		if e.Type != "event" || e.Seq != after+uint64(i)+1 {
			t.Fatalf("got %q at %d, want an event at %d", e.Type, e.Seq, after+uint64(i)+1)
		}
		list = append(list, e)
	}
	return list
}

// complete reads the replay_complete frame.
func (c *liveClient) complete(t testing.TB) replayComplete {
	t.Helper()
	r := receive[replayComplete](t, c)
	if r.Type != "replay_complete" {
		t.Fatalf("got %+v, want replay_complete", r)
	}
	return r
}

// awaitClose reads until the close frame and returns it.
func (c *liveClient) awaitClose(t testing.TB) websocket.CloseError {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		_, _, err := c.Read(ctx)
		if closeErr, ok := errors.AsType[websocket.CloseError](err); ok {
			return closeErr
		}
		if err != nil {
			t.Fatalf("got %v, want a close frame", err)
		}
	}
}

// count returns an event with counter n.
func count(n int) string { return fmt.Sprintf(`{"type":"count","n":%d}`, n) }
