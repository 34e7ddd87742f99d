package main

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
)

// "hearth mcp" starts before the relay, forwards tool calls and reconnects after a restart.
func TestMCP(t *testing.T) {
	data := t.TempDir()
	session := startAgent(t, headlessBinary(t), data, nil)
	if list, err := session.ListTools(t.Context(), nil); err != nil || len(list.Tools) != 16 {
		t.Fatalf("without a relay: got %v, %v; want 16 tools", list, err)
	}
	stop := startRelay(t, data)
	t.Cleanup(func() { stop() }) // stop is reassigned below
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

// startRelay runs "hearth serve" on a data folder until kill is called.
func startRelay(t *testing.T, data string) (kill func()) {
	t.Helper()
	relay := exec.CommandContext(t.Context(), headlessBinary(t), "serve", "--data", data, "--listen", "127.0.0.1:0")
	relay.Stderr = os.Stderr
	if err := relay.Start(); err != nil {
		t.Fatal(err)
	}
	apptest.Eventually(t, "the relay runs", func() bool {
		run, err := attach.ReadRunFile(data)
		return err == nil && run != nil && run.PID == relay.Process.Pid
	})
	return func() {
		_ = relay.Process.Kill() // it may have exited
		_ = relay.Wait()
	}
}

// startAgent connects an MCP client to "hearth mcp". updated receives resource
// notifications.
func startAgent(
	t *testing.T, program, data string, updated func(context.Context, *mcp.ResourceUpdatedNotificationRequest), flags ...string,
) *mcp.ClientSession {
	t.Helper()
	command := exec.CommandContext(t.Context(), program, append([]string{"mcp", "--data", data}, flags...)...)
	command.Stderr = os.Stderr
	session, err := mcp.NewClient(&mcp.Implementation{Name: "tester", Version: "1"}, &mcp.ClientOptions{ResourceUpdatedHandler: updated}).
		Connect(t.Context(), &mcp.CommandTransport{Command: command}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return session
}

func TestMCPRuleWarnings(t *testing.T) {
	data := t.TempDir()
	t.Cleanup(startRelay(t, data))
	session := startAgent(t, headlessBinary(t), data, nil, "--edit-rules")
	defer session.Close()
	const rule = `{"name":"r","when":{"filter":{"kind":"where","field":"c","op":"gt","value":"30"}},"then":{"action":"worker"}}`
	for _, tt := range []struct{ tool, arguments, want string }{
		{"install_rule", `,"rule":` + rule, `"warning":"when.filter.value`},
		{"rule_status", ``, `"warning":"when.filter.value`},
		{"publish_event", `,"event":{"type":"a","c":35}`, `"seq":2`},
		{"explain_event", `,"rule":"r","seq":2`, `"warning":"gt compares text with a number`},
	} {
		apptest.Eventually(t, tt.tool+" returns "+tt.want, func() bool {
			arguments := json.RawMessage(`{"stream_id":"home"` + tt.arguments + `}`)
			result, err := session.CallTool(t.Context(), &mcp.CallToolParams{Name: tt.tool, Arguments: arguments})
			return err == nil && strings.Contains(result.Content[0].(*mcp.TextContent).Text, tt.want)
		})
	}
}

// Only with --edit-rules does an agent change rules and schedules, and see a webhook's URL.
func TestMCPEditRules(t *testing.T) {
	data := t.TempDir()
	t.Cleanup(startRelay(t, data))
	editor := startAgent(t, headlessBinary(t), data, nil, "--edit-rules")
	defer editor.Close()
	agent := startAgent(t, headlessBinary(t), data, nil)
	defer agent.Close()

	if list, err := editor.ListTools(t.Context(), nil); err != nil || len(list.Tools) != 21 {
		t.Fatalf("got %v, %v; want 21 tools", list, err)
	}
	rule := json.RawMessage(`{"name":"chat","when":{"filter":{"kind":"on","types":["never"]}},` +
		`"then":{"action":"webhook","params":{"url":"http://localhost/T0KEN"}}}`)
	callTool(t, editor, "install_rule", map[string]any{"stream_id": "home", "rule": rule})

	for _, tool := range []string{"install_rule", "update_rule", "archive_rule", "put_schedule", "drop_schedule"} {
		_, err := agent.CallTool(t.Context(), &mcp.CallToolParams{Name: tool})
		if err == nil || !strings.Contains(err.Error(), "unknown tool") {
			t.Errorf("%s: got %v, want an unknown tool", tool, err)
		}
	}
	for _, arguments := range []map[string]any{{}, {"rule": "chat"}} {
		if got := callTool(t, editor, "list_rules", arguments); !strings.Contains(got, "T0KEN") {
			t.Errorf("with the flag: got %s, want the URL", got)
		}
		if got := callTool(t, agent, "list_rules", arguments); strings.Contains(got, "T0KEN") || !strings.Contains(got, "chat") {
			t.Errorf("without the flag: got %s, want the rule without its URL", got)
		}
	}
	if got := callTool(t, agent, "list_streams", map[string]any{}); !strings.Contains(got, "home") {
		t.Errorf("list_streams = %s, want home", got)
	}
}
