package eventmcp_test

import (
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
