package eventmcp_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// A session from before a restart keeps its calls and its actor, but cannot subscribe.
func TestLostSession(t *testing.T) {
	lost := start(t).connect(credentials{}, nil).ID()
	r := start(t)
	const arguments = `{"stream_id":"home","event":{"type":"a"},"command_id":"1"}`
	r.call(r.connect(credentials{}, nil), "publish_event", arguments, nil)
	for _, tt := range []struct {
		method, params string
		status         int
		want           string
	}{
		{"tools/list", `{}`, http.StatusOK, "publish_event"},
		{"tools/call", `{"name":"publish_event","arguments":` + arguments + `}`, http.StatusOK, `"seq":1`},
		{"tools/call", `{"name":"drop_schedule","arguments":{"stream_id":"home","schedule":"s"}}`, http.StatusOK, "forbidden"},
		{"resources/subscribe", `{"uri":"reflexr://default/home/runs/r"}`, http.StatusNotFound, "start a new session"},
	} {
		status, got := r.post(credentials{}, lost, `{"jsonrpc":"2.0","id":1,"method":"`+tt.method+`","params":`+tt.params+`}`)
		if status != tt.status || !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %d %.200s, want %d %s", tt.method, status, got, tt.status, tt.want)
		}
	}
	listen, err := http.NewRequestWithContext(t.Context(), http.MethodGet, r.url, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	listen.Header.Set("Mcp-Session-Id", lost)
	stream, err := http.DefaultClient.Do(listen)
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Body.Close()
	if got := stream.Header.Get("Content-Type"); stream.StatusCode != http.StatusOK || got != "text/event-stream" {
		t.Errorf("reconnect: got %d %s, want an event stream", stream.StatusCode, got)
	}
}

// Discovery offers only versions with subscriptions. A client that skips it can use the stateless version.
func TestStatelessVersionIsServedButNotOffered(t *testing.T) {
	const version = "2026-07-28"
	const meta = `{"io.modelcontextprotocol/protocolVersion":"` + version + `","io.modelcontextprotocol/clientCapabilities":{}}`

	r := start(t)
	call := func(method string) string {
		message := `{"jsonrpc":"2.0","id":1,"method":"` + method + `","params":{"_meta":` + meta + `}}`
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, r.url, strings.NewReader(message))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Accept", "application/json, text/event-stream")
		request.Header.Set("Mcp-Protocol-Version", version)
		request.Header.Set("Mcp-Method", method)

		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()

		body, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		return string(body)
	}

	if got := call("server/discover"); !strings.Contains(got, `"supportedVersions":["2025-11-25"`) {
		t.Errorf("server/discover: got %s, want 2025-11-25 as the newest version", got)
	}
	if got := call("tools/list"); !strings.Contains(got, "publish_event") {
		t.Errorf("tools/list: got %.200s, want the tools", got)
	}
}
