package eventhttp_test

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"hearth/relay"
)

// A client receives the welcome, the replay, replay_complete and live events, in order
// and once each.
func TestFollow(t *testing.T) {
	h := start(t)
	h.publishMany(t, "build", 5)
	c := h.follow(t, liveOf("build"), `"resume_after_seq":2`)
	if c.Subprotocol() != "reflexr.v1" {
		t.Errorf("got subprotocol %q, want reflexr.v1", c.Subprotocol())
	}
	if c.welcome.HeadSeq != 5 || c.welcome.StreamID != "build" || c.welcome.Cursor == "" {
		t.Errorf("got %+v, want a welcome for build at 5 with a cursor", c.welcome)
	}
	for _, e := range c.events(t, 2, 3) {
		if e.Cursor != "" {
			t.Errorf("got replayed event %+v, want no cursor", e)
		}
	}
	if got := c.complete(t); got.UpToSeq != 5 || got.Cursor != c.welcome.Cursor {
		t.Errorf("got %+v, want the position of %+v", got, c.welcome)
	}
	for i := range 3 {
		h.publish(t, "build", count(i))
	}
	pages, header := h.page(t, "build", "?after_seq=5")
	for i, e := range c.events(t, 5, 3) {
		if string(e.Event) != count(i) || e.ID != pages[i].ID {
			t.Errorf("got event %+v, want %+v", e, pages[i])
		}
		if i == 2 && e.Cursor != header.Get("Hearth-Cursor") {
			t.Errorf("got cursor %s, want %s", e.Cursor, header.Get("Hearth-Cursor"))
		}
	}
}

// The type filter applies to events but not to replay_complete.
func TestFilter(t *testing.T) {
	h := start(t)
	h.publishMany(t, "build", 50)
	for name, tt := range map[string]struct {
		types string
		want  []string
	}{
		"all":     {`null`, []string{`{"type":"done"}`, count(1), `{"type":"<ü>"}`}},
		"none":    {`[]`, nil},
		"some":    {`["done","never"]`, []string{`{"type":"done"}`}},
		"escaped": {`["\u003cü>","done"]`, []string{`{"type":"done"}`, `{"type":"<ü>"}`}},
	} {
		t.Run(name, func(t *testing.T) {
			stream := "filter-" + name
			h.publishMany(t, stream, 50)
			c := h.follow(t, liveOf(stream), `"resume_after_seq":50,"types":`+tt.types)
			if got := c.complete(t); got.UpToSeq != 50 {
				t.Errorf("got %+v, want up_to_seq 50", got)
			}
			h.publish(t, stream, `{"events":[{"event":{"type":"done"}},{"event":`+count(1)+`},{"event":{"type":"<ü>"}}]}`)
			for _, want := range tt.want {
				if e := receive[eventFrame](t, c); string(e.Event) != want {
					t.Errorf("got event %s, want %s", e.Event, want)
				}
			}
			// The filter never applies to results.
			c.send(t, `{"command_id":"last","command":{"type":"publish","event":{"type":"unheard"}}}`)
			for frame := c.next(t); ; frame = c.next(t) {
				if typeOf(t, frame) == "command_result" {
					break
				}
				if tt.types != "null" {
					t.Errorf("event was not filtered: %s", frame)
				}
			}
		})
	}
}

// Opaque entries can be followed with or without data. Publishing to their stream is
// refused.
func TestFollowEntries(t *testing.T) {
	h := start(t)
	h.append(t, "notes", []byte("first"))
	with, without := h.follow(t, liveOf("notes"), ""), h.follow(t, liveOf("notes")+"?data=none", "")
	for i, data := range []string{`,"data":"Zmlyc3Q="}`, `,"data":"c2Vjb25k"}`} {
		want := h.rawPage(t, "notes", fmt.Sprintf("?after_seq=%d", i))
		if e := with.events(t, uint64(i), 1)[0]; !strings.Contains(want, string(e.Event)) || !strings.HasSuffix(string(e.Event), data) {
			t.Errorf("got %s, want the event in %s", e.Event, want)
		}
		if e := without.events(t, uint64(i), 1)[0]; string(e.Event) != strings.Replace(onlyEvent(want), data, "}", 1) {
			t.Errorf("got %s, want the event in %s", e.Event, want)
		}
		if i == 0 {
			with.complete(t)
			without.complete(t)
			h.append(t, "notes", []byte("second"))
		}
	}
	with.send(t, `{"command_id":"1","command":{"type":"publish","event":{"type":"a"}}}`)
	if r := receive[result](t, with); r.Rejection == nil || r.Rejection.Type != "invalid_state" {
		t.Errorf("got %+v, want invalid_state", r)
	}
}

// rawPage returns the undecoded body of a page.
func (h *testRelay) rawPage(t testing.TB, stream, query string) string {
	t.Helper()
	return string(h.do(t, http.MethodGet, eventsOf(stream)+query, nil, nil).body)
}

// onlyEvent returns the event of a page with one envelope.
func onlyEvent(page string) string {
	_, event, _ := strings.Cut(page, `"event":`)
	return strings.TrimSuffix(event, "}]")
}

// An invalid hello, path or query closes the socket with 4400 and a reason.
func TestBadHello(t *testing.T) {
	h := start(t)
	const good = `{"type":"hello","protocol":"reflexr.v1"}`
	for name, tt := range map[string]struct {
		target string
		first  string
		binary bool
		reason string
	}{
		"invalid JSON":        {first: "hello", reason: "JSON"},
		"nothing":             {first: "", reason: "empty"},
		"not an object":       {first: `["hello"]`, reason: "object"},
		"two":                 {first: good + good, reason: "after the end"},
		"invalid UTF-8":       {first: "{\"type\":\"hello\",\"protocol\":\"reflexr.v1\",\"key\":\"\xff\"}", reason: "UTF-8"},
		"binary":              {first: good, binary: true, reason: "text"},
		"a command":           {first: `{"command_id":"1","command":{"type":"publish","event":{"type":"a"}}}`, reason: "unknown field"},
		"no protocol":         {first: `{"type":"hello"}`, reason: "protocol"},
		"another protocol":    {first: `{"protocol":"reflexr.v2"}`, reason: "reflexr.v1"},
		"a negative resume":   {first: `{"protocol":"reflexr.v1","resume_after_seq":-1}`, reason: "resume_after_seq"},
		"a fractional resume": {first: `{"protocol":"reflexr.v1","resume_after_seq":1.5}`, reason: "resume_after_seq"},
		"a huge resume":       {first: `{"protocol":"reflexr.v1","resume_after_seq":18446744073709551616}`, reason: "resume_after_seq"},
		"types as text":       {first: `{"protocol":"reflexr.v1","types":"a"}`, reason: "types"},
		"a type too long":     {first: `{"protocol":"reflexr.v1","types":["` + strings.Repeat("a", 129) + `"]}`, reason: "types"},
		"head and resume":     {first: `{"protocol":"reflexr.v1","from_head":true,"resume_after_seq":1}`, reason: "head"},
		"a bad cursor":        {first: `{"protocol":"reflexr.v1","resume_cursor":"1.a.b"}`, reason: "cursor"},
		"an unknown member":   {first: `{"protocol":"reflexr.v1","since":1}`, reason: "since"},
		"a duplicate member":  {first: `{"protocol":"reflexr.v1","protocol":"reflexr.v1"}`, reason: "duplicate"},
		"too long":            {first: `{"protocol":"reflexr.v1","key":"` + strings.Repeat("a", 1<<20) + `"}`, reason: "262144 bytes"},
		"a bad stream":        {target: liveOf("Build"), first: good, reason: "not a valid name"},
		"a bad query":         {target: liveOf("build") + "?data=all", first: good, reason: "query.data"},
		"an unknown query":    {target: liveOf("build") + "?types=a", first: good, reason: "query.types"},
	} {
		t.Run(name, func(t *testing.T) {
			if tt.target == "" {
				tt.target = liveOf("build")
			}
			c := h.dialLive(t, tt.target, nil)
			kind := websocket.MessageText
			if tt.binary {
				kind = websocket.MessageBinary
			}
			// The server may already have closed the socket.
			_ = c.Write(t.Context(), kind, []byte(tt.first))
			if closeErr := c.awaitClose(t); closeErr.Code != 4400 || !strings.Contains(closeErr.Reason, tt.reason) {
				t.Errorf("closed with %d %q, want 4400 and %q", closeErr.Code, closeErr.Reason, tt.reason)
			}
		})
	}
}

// Authentication errors arrive as close codes. Browsers send their key in the hello.
func TestKeys(t *testing.T) {
	h := open(t, t.TempDir(), relay.Options{TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}})
	remote := http.Header{"X-Forwarded-For": {"198.51.100.7"}, "X-Forwarded-Proto": {"https"}}
	bearer := func(key string) http.Header { return http.Header{"Authorization": {"Bearer " + key}} }
	for name, tt := range map[string]struct {
		header http.Header
		hello  string
		code   websocket.StatusCode // 0 if admitted
	}{
		"anonymous":                                 {nil, ``, 0},
		"owner token in header":                     {bearer(h.OwnerToken()), ``, 0},
		"owner token in hello":                      {nil, `"key":"` + h.OwnerToken() + `"`, 0},
		"wrong key in header":                       {bearer("efema_1"), ``, 4401},
		"wrong key in header, owner token in hello": {bearer("efema_1"), `"key":"` + h.OwnerToken() + `"`, 4401},
		"wrong key in hello":                        {nil, `"key":"efema_1"`, 4401},
		"remote":                                    {remote, ``, 4401},
		"remote with wrong key":                     {remote, `"key":"efema_1"`, 4401},
		"remote with owner token":                   {remote, `"key":"` + h.OwnerToken() + `"`, 4401},
		"invalid space":                             {http.Header{"Hearth-Space": {"No"}}, ``, 4400},
		"valid space":                               {http.Header{"Hearth-Space": {"family"}}, ``, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := h.dialLive(t, liveOf("build"), tt.header)
			hello := `{"protocol":"reflexr.v1"}`
			if tt.hello != "" {
				hello = `{"protocol":"reflexr.v1",` + tt.hello + `}`
			}
			_ = c.Write(t.Context(), websocket.MessageText, []byte(hello)) // the socket may already be closed
			if tt.code == 0 {
				receive[welcome](t, c)
				return
			}
			if closeErr := c.awaitClose(t); closeErr.Code != tt.code || closeErr.Reason == "" {
				t.Errorf("closed with %d %q, want %d", closeErr.Code, closeErr.Reason, tt.code)
			}
		})
	}
}

// Foreign origins and invalid handshakes get a REST rejection.
func TestRefusedHandshake(t *testing.T) {
	h := start(t)
	const key = "dGhlIHNhbXBsZSBub25jZQ=="
	upgradeHeader := func(pairs ...string) http.Header {
		header := http.Header{
			"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {key},
		}
		for i := 0; i < len(pairs); i += 2 {
			header.Del(pairs[i])
			if pairs[i+1] != "" {
				header.Set(pairs[i], pairs[i+1])
			}
		}
		return header
	}
	for name, tt := range map[string]struct {
		method string
		header http.Header
		status int
		kind   string
	}{
		"null origin":             {http.MethodGet, upgradeHeader("Origin", "null"), 403, "forbidden"},
		"foreign host":            {http.MethodGet, upgradeHeader("Host", "elsewhere.example"), 403, "forbidden"},
		"plain":                   {http.MethodGet, nil, 422, "validation_failed"},
		"another upgrade":         {http.MethodGet, upgradeHeader("Upgrade", "h2c"), 422, "validation_failed"},
		"another version":         {http.MethodGet, upgradeHeader("Sec-Websocket-Version", "8"), 422, "validation_failed"},
		"no key":                  {http.MethodGet, upgradeHeader("Sec-Websocket-Key", ""), 422, "validation_failed"},
		"a bad key":               {http.MethodGet, upgradeHeader("Sec-Websocket-Key", "abc"), 422, "validation_failed"},
		"wrong Connection header": {http.MethodGet, upgradeHeader("Connection", "keep-alive"), 422, "validation_failed"},
		"another method":          {http.MethodPost, upgradeHeader(), 405, "method_not_allowed"},
	} {
		t.Run(name, func(t *testing.T) {
			a := h.do(t, tt.method, liveOf("build"), tt.header, nil)
			if r := a.rejection(t); a.status != tt.status || r.Type != tt.kind {
				t.Errorf("status %d with %+v, want %d and %s", a.status, r, tt.status, tt.kind)
			}
		})
	}
	// A same-origin request is accepted; unknown subprotocols and extensions are ignored.
	c := h.dial(t)
	c.write(t, "GET "+liveOf("build")+" HTTP/1.1\r\nHost: "+h.address+"\r\nConnection: keep-alive, Upgrade\r\nUpgrade: WebSocket\r\n"+
		"Origin: http://"+h.address+"\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: "+key+"\r\nSec-WebSocket-Protocol: other\r\n"+
		"Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits\r\n\r\n")
	resp, err := http.ReadResponse(c.in, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusSwitchingProtocols || resp.Header.Get("Sec-Websocket-Accept") != "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=" ||
		resp.Header.Get("Sec-Websocket-Protocol") != "" || resp.Header.Get("Sec-Websocket-Extensions") != "" {
		t.Errorf("got status %d with %v, want 101 without subprotocol or extensions", resp.StatusCode, resp.Header)
	}
	_, _ = io.WriteString(c, "\x88\x80\x00\x00\x00\x00") // close frame
}
