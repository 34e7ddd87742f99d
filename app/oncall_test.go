package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// pager is a webhook receiver that counts requests by idempotency key.
type pager struct {
	mu       sync.Mutex
	up       bool
	refused  map[string]int
	received map[string]int
}

func (p *pager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := r.Header.Get("Idempotency-Key")
	if !p.up {
		p.refused[key]++
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	p.received[key]++
}

func (p *pager) recover() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.up = true
}

// TestOnCall runs docs/examples/oncall end to end. Service errors fire a rule whose
// webhook fails until the run is dead-lettered. The dead letter survives a kill, is
// retried from the owner and is delivered once. A silent service raises a notice. An
// MCP agent observes each step.
func TestOnCall(t *testing.T) {
	data := t.TempDir()
	receiver := &pager{refused: make(map[string]int), received: make(map[string]int)}
	hook := httptest.NewServer(receiver)
	defer hook.Close()
	address := hook.Listener.Addr().String()
	prepareOnCall(t, data, strings.NewReplacer(
		"127.0.0.1:18099", address, "max_attempts: 5, backoff: PT1S", "max_attempts: 2, backoff: PT0.1S", "PT30S", "PT1S",
	))
	program := headlessBinary(t)
	hearth := func(args ...string) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), program, append(args, "--data", data)...).CombinedOutput(); err != nil {
			t.Fatalf("hearth %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
	kill := startRelay(t, data)
	defer func() { kill() }() //nolint:gocritic // kill is reassigned below
	hearth("rules", "apply", filepath.Join(data, "rules.yaml"))
	for i, kind := range []string{"service.alive", "service.error", "service.error", "service.error"} {
		hearth("publish", "oncall", fmt.Sprintf(`{"type":%q,"service":"auth","severity":8,"message":"no database"}`, kind), "--id", fmt.Sprint("e", i))
	}

	window := adminhttp.NewClient(func() (url, token string, err error) {
		run, err := attach.ReadRunFile(data) // changes with each start
		if err != nil {
			return "", "", err
		}
		if run == nil {
			return "", "", attach.ErrNotRunning
		}
		return run.URL, run.Token, nil
	})
	defer window.Close()
	var letter admin.DeadLetter
	dead := func() bool {
		list, err := window.DeadLetters(t.Context(), 0, 10)
		if err != nil || len(list) != 1 {
			return false
		}
		letter = list[0]
		return true
	}
	apptest.Eventually(t, "the page is a dead letter", dead)
	kill()
	kill = startRelay(t, data)
	apptest.Eventually(t, "the dead letter is listed after a kill", dead)

	updates := make(chan struct{}, 1)
	agent := startAgent(t, program, data, func(context.Context, *mcp.ResourceUpdatedNotificationRequest) {
		wake.Signal(updates)
	})
	if err := agent.Subscribe(t.Context(), &mcp.SubscribeParams{URI: "reflexr://default/oncall/runs/" + letter.Run}); err != nil {
		t.Fatal(err)
	}
	run := func() string {
		return callTool(t, agent, "get_run", map[string]any{"stream_id": "oncall", "run_id": letter.Run})
	}
	if got := run(); !strings.Contains(got, `"status":"dead_lettered"`) {
		t.Errorf("get_run = %s, want dead_lettered", got)
	}
	receiver.recover()
	ref := admin.RunRef{StreamRef: letter.StreamRef, ID: letter.Run}
	if err := window.OperateRun(t.Context(), ref, admin.RetryRun); err != nil {
		t.Fatal(err)
	}
	<-updates
	apptest.Eventually(t, "the run has succeeded", func() bool { return strings.Contains(run(), `"status":"succeeded"`) })
	if len(receiver.received) != 1 || receiver.received[letter.Run] != 1 || receiver.refused[letter.Run] != 2 {
		t.Errorf("received %v, refused %v, want 1 and 2 for the run", receiver.received, receiver.refused)
	}
	apptest.Eventually(t, "the silence and the failed page have raised notices", func() bool {
		updates := callTool(t, agent, "read_events", map[string]any{"stream_id": "_relay", "types": []string{"noticed"}})
		return strings.Count(updates, "auth is silent") == 1 && strings.Count(updates, "Nobody was reached") == 1
	})
	if list, err := window.DeadLetters(t.Context(), 0, 10); err != nil || len(list) != 0 {
		t.Errorf("dead letters: %+v, %v", list, err)
	}
	if err := agent.Close(); err != nil {
		t.Error(err)
	}
}

// prepareOnCall copies the example to a data folder, applying the replacements.
func prepareOnCall(t *testing.T, data string, change *strings.Replacer) {
	t.Helper()
	for _, name := range []string{"rules.yaml", config.FileName} {
		text, err := os.ReadFile(filepath.Join("..", "docs", "examples", "oncall", name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(data, name), []byte(change.Replace(string(text))), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// callTool returns the text result of a tool call that must succeed.
func callTool(t *testing.T, agent *mcp.ClientSession, name string, arguments map[string]any) string {
	t.Helper()
	result, err := agent.CallTool(t.Context(), &mcp.CallToolParams{Name: name, Arguments: arguments})
	if err != nil {
		t.Fatal(err)
	}
	text := result.Content[0].(*mcp.TextContent).Text
	if result.IsError {
		t.Fatalf("%s: %s", name, text)
	}
	return text
}
