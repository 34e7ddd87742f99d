package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// "hearth mcp" forwards tool calls to the relay and reconnects after a restart.
func TestMCP(t *testing.T) {
	data := t.TempDir()
	stop := startRelay(t, data)
	t.Cleanup(func() { stop() }) // stop is reassigned below
	session := startAgent(t, filepath.Join(binDir, binName), data, nil)
	publish := func(number string) {
		t.Helper()
		result, err := session.CallTool(t.Context(), &mcp.CallToolParams{
			Name: "publish_event", Arguments: map[string]any{"stream_id": "home", "event": map[string]any{"type": "a"}},
		})
		if err != nil {
			t.Fatal(err)
		}
		if text := result.Content[0].(*mcp.TextContent).Text; result.IsError || !strings.Contains(text, `"seq":`+number) {
			t.Errorf("%s", text)
		}
	}
	publish("1")
	stop()
	stop = startRelay(t, data)
	publish("2")
	read, err := session.CallTool(t.Context(), &mcp.CallToolParams{Name: "read_events", Arguments: map[string]any{"stream_id": "home"}})
	if err != nil {
		t.Fatal(err)
	}
	if text := read.Content[0].(*mcp.TextContent).Text; strings.Count(text, `"name":"tester","on_behalf_of":{"kind":"user","id":"owner"}`) != 2 {
		t.Errorf("got %s, want two events on behalf of the owner", text)
	}
	if err := session.Close(); err != nil {
		t.Error(err)
	}
}
