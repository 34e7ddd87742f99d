package eventhttp_test

import (
	"encoding/binary"
	"fmt"
	"net"
	"strings"
	"testing"
)

const hello = `{"type":"hello","protocol":"reflexr.v1"}`

// WebSocket commands behave like REST commands. Other messages get an error frame, and
// the socket stays open.
func TestSocketCommands(t *testing.T) {
	h := start(t)
	c := h.follow(t, liveOf("build"), `"types":[]`)
	c.complete(t)
	publish := func(id, event string) string {
		return `{"type":"command","command_id":"` + id + `","command":{"type":"publish","event":` + event + `}}`
	}
	for name, tt := range map[string]struct {
		frame   string
		id      string // expected command ID; empty for an error frame
		refused string // expected rejection type, if any
	}{
		"a command":                       {publish("a1", `{"type":"a"}`), "a1", ""},
		"a reserved type":                 {publish("a2", `{"type":"tick"}`), "a2", "forbidden"},
		"a malformed event":               {publish("a3", `{"kind":"a"}`), "a3", "validation_failed"},
		"an unknown command":              {`{"command_id":"a4","command":{"type":"retry"}}`, "a4", "validation_failed"},
		"an unknown member":               {`{"command_id":"a5","command":{"type":"publish","event":{"type":"a"}},"x":1}`, "a5", "validation_failed"},
		"a duplicate member after the id": {`{"command_id":"a6","command":{"type":"publish","event":{"type":"a","type":"b"}}}`, "a6", "validation_failed"},
		"a second hello":                  {hello, "", ""},
		"a ping":                          {`{"type":"ping"}`, "", ""},
		"invalid JSON":                    {`hello?`, "", ""},
		"a list":                          {`[]`, "", ""},
		"nothing":                         {``, "", ""},
		"invalid UTF-8":                   {"{\"type\":\"\xff\"}", "", ""},
		"a numeric id":                    {`{"command_id":7,"command":{"type":"publish","event":{"type":"a"}}}`, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c.send(t, tt.frame)
			if tt.id == "" {
				if e := receive[errorFrame](t, c); e.Type != "error" || e.Message == "" || e.CommandID != "" {
					t.Errorf("got %+v, want an error frame", e)
				}
				return
			}
			r := receive[result](t, c)
			if r.CommandID == nil || *r.CommandID != tt.id || r.OK != (tt.refused == "") {
				t.Fatalf("unexpected result %+v", r)
			}
			if !r.OK && r.Rejection.Type != tt.refused {
				t.Errorf("got %+v, want %s", r.Rejection, tt.refused)
			}
		})
	}
	if err := c.Write(t.Context(), 2, []byte{0xff, 0}); err != nil {
		t.Fatal(err)
	}
	if e := receive[errorFrame](t, c); e.Type != "error" || !strings.Contains(e.Message, "binary") {
		t.Errorf("got %+v, want an error about binary frames", e)
	}
	// Results arrive in order, and REST returns the same stored results.
	for i := range 100 {
		c.send(t, publish(fmt.Sprint("n", i), count(i)))
	}
	for i := range 100 {
		r := receive[result](t, c)
		again, _ := h.command(t, "build", publish(fmt.Sprint("n", i), `{"type":"other"}`))
		if *r.CommandID != fmt.Sprint("n", i) || !r.OK || *r.Outcome != *again.Outcome {
			t.Errorf("got %+v, then %+v over REST, want equal outcomes", r.Outcome, again.Outcome)
		}
	}
}

// The server handles a pipelined hello, fragmented messages and interleaved pings.
func TestFragmentedMessages(t *testing.T) {
	h := start(t)
	c := h.dialRaw(t, liveOf("build"), masked(fin|textMessage, hello)...)
	c.expect(t, "welcome")
	c.expect(t, "replay_complete")
	c.send(t, fin|pingCode, "are you there?")
	if first, payload, err := c.frame(); err != nil || first != fin|pongCode || string(payload) != "are you there?" {
		t.Fatalf("got %x %q, %v, want a pong", first, payload, err)
	}
	command := `{"command_id":"1","command":{"type":"publish","event":{"type":"a","text":"` + strings.Repeat("x", 200_000) + `"}}}`
	c.send(t, textMessage, command[:7])
	c.send(t, fin|pingCode, "")
	c.send(t, continuation, command[7:100_000])
	c.send(t, continuation, "")
	c.send(t, fin|continuation, command[100_000:])
	if first, _, err := c.frame(); err != nil || first != fin|pongCode {
		t.Fatalf("got %x, %v, want a pong between fragments", first, err)
	}
	got := map[string]bool{}
	for range 2 { // in either order
		_, payload, err := c.frame()
		if err != nil {
			t.Fatal(err)
		}
		got[typeOf(t, payload)] = true
	}
	if !got["event"] || !got["command_result"] {
		t.Errorf("got %v, want an event and a result", got)
	}
	c.send(t, fin|closeCode, "\x03\xe8bye")
	if code, _ := c.awaitClose(t); code != 1000 {
		t.Errorf("got close code %d, want 1000", code)
	}
	c.awaitEOF(t)
}

// Protocol violations, oversized messages and half-closed connections get the matching
// close code.
func TestBrokenFrames(t *testing.T) {
	h := start(t)
	for name, tt := range map[string]struct {
		sent []byte
		half bool // the client then closes its write side
		code int
	}{
		"unmasked":              {[]byte{fin | textMessage, 2, '{', '}'}, false, 1002},
		"a reserved bit":        {masked(fin|0x40|textMessage, "{}"), false, 1002},
		"a reserved opcode":     {masked(fin|0x3, "{}"), false, 1002},
		"a long ping":           {masked(fin|pingCode, strings.Repeat("x", 126)), false, 1002},
		"a fragmented ping":     {masked(pingCode, "x"), false, 1002},
		"a stray continuation":  {masked(fin|continuation, "x"), false, 1002},
		"interleaved messages":  {append(masked(textMessage, "{"), masked(fin|textMessage, "}")...), false, 1002},
		"a negative length":     {append([]byte{fin | textMessage, 0x80 | 127}, "\xff\xff\xff\xff\xff\xff\xff\xff\x00\x00\x00\x00"...), false, 1002},
		"a bad close":           {masked(fin|closeCode, "\x03"), false, 1002},
		"a close with bad code": {masked(fin|closeCode, "\x03\xed"), false, 1002},
		"too large":             {append(binary.BigEndian.AppendUint64([]byte{fin | textMessage, 0x80 | 127}, 16<<20+1), make([]byte, 4+16<<20+1)...), false, 1009},
		"half closed":           {nil, true, 1002},
		"half a frame":          {masked(fin|textMessage, "{}")[:3], true, 1002},
		"half a message":        {masked(textMessage, "{}"), true, 1002},
	} {
		t.Run(name, func(t *testing.T) {
			for stage, begin := range map[string]string{"first": "", "live": hello} {
				c := h.dialRaw(t, liveOf("build"))
				if begin != "" {
					c.send(t, fin|textMessage, begin)
					c.expect(t, "welcome")
				}
				if _, err := c.Write(tt.sent); err != nil && tt.code != 1009 {
					t.Fatal(err)
				}
				if tt.half {
					if err := c.Conn.(*net.TCPConn).CloseWrite(); err != nil {
						t.Fatal(err)
					}
				}
				want := tt.code
				if begin == "" && want == 1009 {
					want = 4400 // the hello limit applies first
				}
				if code, _ := c.awaitClose(t); code != want {
					t.Errorf("%s: closed with %d, want %d", stage, code, want)
				}
				_ = c.Close()
			}
		})
	}
}

// At shutdown, live, silent and stalled clients all get close code 1001.
func TestSocketsStop(t *testing.T) {
	t.Parallel()
	h := start(t)
	h.publishMany(t, "build", 10)
	follows := h.follow(t, liveOf("build"), "")
	silent := h.dialLive(t, liveOf("build"), nil)
	stalled := h.dialRaw(t, liveOf("big"))
	stalled.send(t, fin|textMessage, hello)
	stalled.expect(t, "welcome")
	h.stop()
	for name, c := range map[string]*liveClient{"live": follows, "silent": silent} {
		if closeErr := c.awaitClose(t); closeErr.Code != 1001 {
			t.Errorf("%s: got close code %d %q, want 1001", name, closeErr.Code, closeErr.Reason)
		}
	}
	if code, _ := stalled.awaitClose(t); code != 1001 {
		t.Errorf("got close code %d, want 1001", code)
	}
}
