package accesstest

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

func init() { fasttest.CopyDatabases() }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	house          = "/reflex/v1/streams/house"
	notes          = "/v1/streams/notes/entries"
	publishCommand = `{"type":"command","command_id":"c","command":{"type":"publish","event":{"type":"a"}}}`
	mcpInitialize  = `{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-11-25","capabilities":{},"clientInfo":{"name":"test","version":"1"}}}`
	mcpPublish     = `{"jsonrpc":"2.0","id":2,"method":"tools/call","params":{"name":"publish_event","arguments":{"stream_id":"house","event":{"type":"a"}}}}`
)

type fixture struct {
	*relaytest.Server
	t   *testing.T
	ctx context.Context // turns a hang into a failure

	URL    string
	Client *http.Client
}

func start(t *testing.T, dir string, o relay.Options) fixture {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	srv := relaytest.StartWith(t, dir, o)
	return fixture{Server: srv, t: t, ctx: ctx, URL: srv.URL, Client: srv.Client}
}

func (f fixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f fixture) addKey(r admin.KeyRequest) admin.NewKey {
	f.t.Helper()
	key, err := f.Owner().AddKey(f.ctx, r)
	f.check(err)
	return key
}

func (f fixture) keys() []admin.Key {
	f.t.Helper()
	keys, err := f.Owner().Keys(f.ctx)
	f.check(err)
	return keys
}

func batch(data string) string {
	return string(protocol.Batch{Entries: protocol.NewEntries([]byte(data))}.Append(nil))
}

// header returns the Authorization header for key, if any, and further name-value pairs.
func header(key string, pairs ...string) http.Header {
	h := http.Header{}
	if key != "" {
		h.Set("Authorization", "Bearer "+key)
	}
	for i := 0; i < len(pairs); i += 2 {
		h.Add(pairs[i], pairs[i+1])
	}
	return h
}

type response struct {
	status int
	header http.Header
	body   string
}

// open sends a request such as "GET /health". It may be called from any goroutine.
func (f fixture) open(key, target string, body io.Reader, headers ...string) (*http.Response, error) {
	method, path, _ := strings.Cut(target, " ")
	r, err := http.NewRequestWithContext(f.ctx, method, f.URL+path, body)
	if err != nil {
		return nil, err
	}
	adminhttp.SetRevision(r)
	r.Header = header(key, append(headers, "Content-Type", "application/json", "Accept", "application/json, text/event-stream")...)
	if strings.HasPrefix(path, "/v1") {
		r.Header.Set("Content-Type", protocol.MediaType)
	}
	return f.Client.Do(r)
}

// do is like open, but reads the response. A failure has status 0.
func (f fixture) do(key, target, body string, headers ...string) response {
	return read(f.open(key, target, strings.NewReader(body), headers...))
}

func read(r *http.Response, err error) response {
	if err != nil {
		return response{body: err.Error()}
	}
	defer r.Body.Close()
	if r.Request.URL.Path == "/admin/changes" { // never ends
		return response{status: r.StatusCode}
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return response{body: err.Error()}
	}
	return response{r.StatusCode, r.Header, string(body)}
}

func (f fixture) want(r response, status int, text string) response {
	f.t.Helper()
	if r.status != status || !strings.Contains(r.body, text) {
		f.t.Errorf("got %d %q, want %d with %q", r.status, r.body, status, text)
	}
	return r
}

// follow opens a WebSocket and sends a hello with helloKey, if any.
func (f fixture) follow(h http.Header, helloKey string) *websocket.Conn {
	f.t.Helper()
	c, _, err := websocket.Dial(f.ctx, f.URL+house+"/live", &websocket.DialOptions{HTTPClient: f.Client, HTTPHeader: h, Subprotocols: []string{"reflexr.v1"}})
	f.check(err)
	f.t.Cleanup(func() { c.CloseNow() })
	if helloKey != "" {
		helloKey = `,"key":"` + helloKey + `"`
	}
	f.check(c.Write(f.ctx, websocket.MessageText, []byte(`{"type":"hello","protocol":"reflexr.v1"`+helloKey+`}`)))
	return c
}

// readUntil returns the frames up to one that contains text, or up to the close code.
func (f fixture) readUntil(c *websocket.Conn, text string) response {
	r := response{status: http.StatusOK}
	for !strings.Contains(r.body, text) {
		_, frame, err := c.Read(f.ctx)
		if err != nil {
			return response{status: int(websocket.CloseStatus(err)), body: r.body + err.Error()}
		}
		r.body += string(frame)
	}
	return r
}

func (f fixture) command(c *websocket.Conn, frame string) response {
	f.t.Helper()
	f.check(c.Write(f.ctx, websocket.MessageText, []byte(frame)))
	return f.readUntil(c, "command_result")
}

// session starts an MCP session and returns its header.
func (f fixture) session(key string) []string {
	f.t.Helper()
	id := []string{"Mcp-Session-Id", f.want(f.do(key, "POST /mcp", mcpInitialize), 200, "").header.Get("Mcp-Session-Id")}
	f.want(f.do(key, "POST /mcp", `{"jsonrpc":"2.0","method":"notifications/initialized"}`, id...), 202, "")
	return id
}
