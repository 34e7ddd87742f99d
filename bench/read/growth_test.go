//go:build linux

package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"hearth/bench/internal/measure"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/automation"
	"hearth/relay/relaytest/housetest"
)

var hearth = flag.String("hearth", "", "path of the program that BenchmarkGrowth measures")

const (
	roomsPerDay = 100 // streams for each day of the house
	runsPerRoom = 10  // of which the last fails

	// roomRule fails for a reading without a value.
	roomRule = `{"name": "room-%d", "streams": ["room-%[1]d"], "when": {"filter": {"kind": "on", "types": ["reading"]}},
		"then": {"action": "publish", "params": {"event": {"type": "seen", "value": "{{ event.value }}"}}}}`

	// idleRule shares its stream with many other rules, and never fires.
	idleRule = `{"name": "idle-%d", "streams": ["mqtt"], "when": {"filter": {"kind": "on", "types": ["idle-%[1]d"]}},
		"then": {"action": "notify"}}`
)

// BenchmarkGrowth measures the CPU time of everyday commands and requests in a house, and in a house
// with ten times its streams, rules and events. Each has the same amount of output in both.
func BenchmarkGrowth(b *testing.B) {
	if *hearth == "" {
		b.Fatal(`the flag -hearth is missing; run "make bench-growth"`)
	}

	for _, days := range []int{1, 10} {
		b.Run(fmt.Sprintf("size=%d", days), func(b *testing.B) {
			h := housetest.House{End: house.End, Span: time.Duration(days) * housetest.Day, Rules: true}
			fill := func(ctx context.Context, r *relay) error { return addRooms(ctx, r, days*roomsPerDay) }
			work := func(ctx context.Context, r *relay) error { return measureWork(ctx, b, r) }
			if err := run(&relay{program: *hearth}, h.Store, fill, work); err != nil {
				b.Fatal(err)
			}
		})
	}
}

// addRooms adds streams with a rule, runs and a dead letter each, and as many rules to the stream mqtt.
func addRooms(ctx context.Context, r *relay, rooms int) error {
	for first := 0; first < rooms; first += roomsPerDay {
		var rules []string
		for i := range roomsPerDay {
			rules = append(rules, fmt.Sprintf(roomRule, first+i), fmt.Sprintf(idleRule, first+i))
		}
		body := `{"rules": [` + strings.Join(rules, ",") + `]}`
		if err := r.request(ctx, http.MethodPost, "/reflex/v1/definitions", body, new(any)); err != nil {
			return err
		}
	}

	readings := `{"events": [` + strings.Repeat(`{"event": {"type": "reading", "value": 1}},`, runsPerRoom-1) + `{"event": {"type": "reading"}}]}`
	for i := range rooms {
		if err := r.request(ctx, http.MethodPost, fmt.Sprintf("/reflex/v1/streams/room-%d/events", i), readings, new(any)); err != nil {
			return err
		}
	}

	for i := 0; i < rooms; {
		var letters []automation.DeadLetter
		if err := r.get(ctx, fmt.Sprintf("/reflex/v1/streams/room-%d/dead-letters", i), &letters); err != nil {
			return err
		}
		if len(letters) == 0 {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		i++
	}
	return nil
}

// measureWork runs a benchmark for each command and request.
func measureWork(ctx context.Context, b *testing.B, r *relay) error {
	const room = "room-99" // sorts late among the streams
	var runs []automation.Run
	if err := r.get(ctx, "/reflex/v1/streams/"+room+"/runs", &runs); err != nil {
		return err
	}
	if err := waitUntilVerified(ctx, r); err != nil {
		return err
	}

	for _, line := range []string{
		"runs list", "runs list --status dead_lettered", "runs list --held", "runs list --rule " + room, "runs list --stream " + room,
		"runs show " + runs[0].ID, "rules dead-letters", "rules show idle-0", "verify " + room, "read " + room,
	} {
		b.Run(line, func(b *testing.B) { measureCommand(ctx, b, r, line) })
	}

	for _, path := range []string{
		"runs?limit=64", "runs?limit=64&status=dead_lettered", "runs?limit=64&space=default&rule=" + room,
		"run?space=default&name=" + room + "&id=" + runs[0].ID, "deadletters?limit=100", "rule?space=default&name=idle-0", "overview",
	} {
		b.Run("window "+path, func(b *testing.B) {
			measureCPU(b, r, func() (time.Duration, error) { return 0, r.get(ctx, adminhttp.Prefix+path, new(json.RawMessage)) })
		})
	}

	for _, call := range [][2]string{
		{"list_runs", `{"stream_id": "` + room + `"}`},
		{"get_run", `{"stream_id": "` + room + `", "run_id": "` + runs[0].ID + `"}`},
		{"list_dead_letters", `{"stream_id": "` + room + `"}`},
		{"rule_status", `{"stream_id": "mqtt", "rule": "idle-0"}`},
	} {
		b.Run("mcp "+call[0], func(b *testing.B) {
			measureCPU(b, r, func() (time.Duration, error) { return 0, callTool(ctx, r, call[0], call[1]) })
		})
	}

	if err := r.process.Stop(); err != nil {
		return err
	}
	b.Run("stopped verify "+room, func(b *testing.B) {
		measureCommand(ctx, b, &relay{program: r.program, dir: r.dir}, "verify "+room)
	})
	return r.start(ctx)
}

// waitUntilVerified waits for the verification after the relay's start, which takes CPU time too.
func waitUntilVerified(ctx context.Context, r *relay) error {
	for {
		var overview admin.Overview
		if err := r.get(ctx, adminhttp.Prefix+"overview", &overview); err != nil || !overview.Checked.IsZero() {
			return err
		}
		time.Sleep(time.Second)
	}
}

// callTool calls an MCP tool without a session.
func callTool(ctx context.Context, r *relay, name, arguments string) error {
	body := fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": %q, "arguments": %s, "_meta": {
		"io.modelcontextprotocol/protocolVersion": "2026-07-28", "io.modelcontextprotocol/clientCapabilities": {}}}}`, name, arguments)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, r.run.URL+"/mcp", strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header = http.Header{
		"Authorization": {"Bearer " + r.run.Token}, "Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"},
		"Mcp-Protocol-Version": {"2026-07-28"}, "Mcp-Method": {"tools/call"}, "Mcp-Name": {name},
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	reply, err := io.ReadAll(response.Body)
	if err == nil && !strings.Contains(string(reply), `"structuredContent"`) || strings.Contains(string(reply), `"isError":true`) {
		return fmt.Errorf("%s: %s", name, reply)
	}
	return err
}

func measureCommand(ctx context.Context, b *testing.B, r *relay, line string) {
	measureCPU(b, r, func() (time.Duration, error) {
		cmd := r.command(ctx, r.program, strings.Fields(line)...)
		if err := cmd.Run(); err != nil {
			return 0, err
		}
		return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
	})
}

// measureCPU reports the CPU time that task returns, plus that of the relay if it runs.
func measureCPU(b *testing.B, r *relay, task func() (time.Duration, error)) {
	relayTime := func() time.Duration {
		if r.process == nil {
			return 0
		}
		used, err := measure.CPUTime(r.process.PID())
		if err != nil {
			b.Fatal(err)
		}
		return used
	}

	total := -relayTime()
	for b.Loop() {
		used, err := task()
		if err != nil {
			b.Fatal(err)
		}
		total += used
	}
	total += relayTime()

	b.ReportMetric(1000*total.Seconds()/float64(b.N), "cpu-ms/op")
	b.ReportMetric(0, "ns/op") // hides the wall time
}
