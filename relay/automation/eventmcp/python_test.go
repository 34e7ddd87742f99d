package eventmcp_test

import (
	"bufio"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
)

// The Python SDK's client calls tools, validates results against their schemas, and
// subscribes to a run.
func TestPythonClient(t *testing.T) {
	python := needtest.Python(t)
	r := start(t)
	r.call(r.connect(credentials{}, nil), "publish_event", `{"stream_id":"home","event":{"type":"a"}}`, nil)
	r.fire("fir_1", "run_started", store.Pending)
	const rule = `{"name":"r","when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"notify","params":{"text":"x"}}}`
	calls := `[["publish_event",{"stream_id":"home","event":{"type":"a"}}],["read_events",{"stream_id":"home"}],["list_rules",{}],
		["rule_status",{"stream_id":"home"}],["explain_event",{"stream_id":"home","rule":"r","seq":1}],["test_rule",{"stream_id":"home","rule":` + rule + `}],
		["list_runs",{"stream_id":"home"}],["get_run",{"stream_id":"home","run_id":"fir_1"}],["list_dead_letters",{"stream_id":"home"}],["list_schedules",{}]]`
	agent := exec.CommandContext(t.Context(), python, "testdata/agent.py", r.url)
	agent.Stdin = strings.NewReader(calls)
	agent.Stderr = os.Stderr
	out, err := agent.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := agent.Start(); err != nil {
		t.Fatal(err)
	}
	var report struct {
		Tools   int             `json:"tools"`
		Results map[string]bool `json:"results"`
	}
	lines := bufio.NewScanner(out)
	lines.Scan()
	if json.Unmarshal(lines.Bytes(), &report) != nil || report.Tools != 21 || len(report.Results) != 10 {
		t.Errorf("got %q, want 21 tools and 10 results", lines.Text())
	}
	for tool, ok := range report.Results {
		if !ok {
			t.Errorf("%s was refused", tool)
		}
	}
	r.fire("fir_1", "run_cancelled", store.Cancelled)
	lines.Scan()
	if lines.Text() != `"cancelled"` {
		t.Errorf("got run status %q, want cancelled", lines.Text())
	}
	if err := agent.Wait(); err != nil {
		t.Error(err)
	}
}
