package eventmcp_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/automation/engine"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/store"
)

// Every tool has a description, annotations, valid schemas and an entry in the manual.
func TestToolsAreDescribed(t *testing.T) {
	const maxDescription = 2048 // some clients cut a description here

	r := start(t)
	s := r.connect(credentials{}, nil)
	list, err := s.ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../../docs/apps/mcp.md")
	if err != nil {
		t.Fatal(err)
	}
	names := make(map[string]*mcp.Tool)
	for _, tool := range list.Tools {
		names[tool.Name] = tool
		if tool.Title == "" || tool.Description == "" || tool.Annotations == nil || tool.Annotations.DestructiveHint == nil {
			t.Errorf("%s lacks a title, description or annotation: %+v", tool.Name, tool)
		}
		if n := utf8.RuneCountInString(tool.Description); n >= maxDescription {
			t.Errorf("%s: the description has %d characters, want fewer than %d", tool.Name, n, maxDescription)
		}
		startsActions := slices.Contains([]string{
			"publish_event", "install_rule", "update_rule", "replay_rule", "retry_run", "skip_run", "cancel_run", "put_schedule",
		}, tool.Name)
		if got := *tool.Annotations.OpenWorldHint; got != startsActions {
			t.Errorf("%s: openWorldHint is %t, want %t", tool.Name, got, startsActions)
		}
		if !strings.Contains(string(page), "`"+tool.Name+"`") {
			t.Errorf("docs/apps/mcp.md does not mention %s", tool.Name)
		}
		for _, schema := range []any{tool.InputSchema, tool.OutputSchema} {
			c := jsonschema.NewCompiler()
			if err := c.AddResource(tool.Name, schema); err != nil {
				t.Errorf("%s: %v", tool.Name, err)
			} else if _, err := c.Compile(tool.Name); err != nil {
				t.Errorf("%s: %v", tool.Name, err)
			}
		}
	}
	for _, name := range []string{ // the standard tools of reflexr.v1
		"publish_event", "read_events", "list_rules", "rule_status", "replay_rule", "list_runs", "get_run", "retry_run", "skip_run", "cancel_run",
		"list_dead_letters",
	} {
		if names[name] == nil {
			t.Errorf("missing tool %s", name)
		}
	}
}

// An agent publishes idempotently under its own name and reads pages. Errors name the
// tool's arguments.
func TestEvents(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	var first, again automation.Published
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a","n":1.0},"command_id":"1"}`, &first)
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"b"},"command_id":"1"}`, &again)
	if first.Seq != 1 || again != first {
		t.Errorf("a command ran twice: %+v, %+v", first, again)
	}
	for range 60 {
		r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"c"}}`, nil)
	}
	var page eventmcp.Events
	r.call(s, "read_events", `{"stream_id":"home"}`, &page)
	if len(page.Events) != 50 || page.Next != 50 || string(page.Events[0].Event.JSON) != `{"type":"a","n":1.0}` {
		t.Errorf("got %d events, next %d, first %s; want 50, 50 and the published event", len(page.Events), page.Next, page.Events[0].Event.JSON)
	}
	if a := page.Events[0].Actor; a.Kind != automation.ExternalAgent || a.Name != "tester" || a.OnBehalfOf.ID != "local" {
		t.Errorf("got actor %+v, want agent tester on behalf of local", a)
	}
	var last eventmcp.Events
	r.call(s, "read_events", `{"stream_id":"home","last":2,"types":["c"]}`, &last)
	if len(last.Events) != 2 || last.Events[1].Seq != 61 || last.Earlier != 60 {
		t.Errorf("got %+v, want events 60 and 61", last)
	}
	for arguments, loc := range map[string]string{
		`{"stream_id":"home"}`:                                   "event",
		`{"stream_id":"home","event":{"type":""}}`:               "event.type",
		`{"stream_id":"home","event":{"type":"a"},"other":true}`: "other",
		`{"event":{"type":"a"}}`:                                 "stream_id",
	} {
		refused := r.call(s, "publish_event", arguments, nil)
		if refused == nil || refused.Type != automation.ValidationFailed || strings.Join(refused.Errors[0].Loc, ".") != loc {
			t.Errorf("%s: got %+v, want an error for the invalid argument", arguments, refused)
		}
	}
	if refused := r.call(s, "read_events", `{"stream_id":"home","limit":"3"}`, nil); refused == nil || refused.Errors[0].Loc[0] != "limit" {
		t.Errorf("got %+v, want an error for limit", refused)
	}
}

// A page ends before an oversized event, which is refused on its own.
func TestLargeEvents(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	for _, size := range []int{100 << 10, 1 << 20} {
		r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a","text":"`+strings.Repeat("x", size)+`"}}`, nil)
	}
	var page eventmcp.Events
	r.call(s, "read_events", `{"stream_id":"home"}`, &page)
	if len(page.Events) != 1 || page.Next != 1 {
		t.Errorf("got %d events, next %d, want 1 and 1", len(page.Events), page.Next)
	}
	if refused := r.call(s, "read_events", `{"stream_id":"home","after_seq":1}`, nil); refused == nil || refused.Type != automation.TooLarge {
		t.Errorf("got %+v, want too_large", refused)
	}
}

// Installing a rule requires the owner token; a dry run does not.
func TestRulesRequireOwner(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	const rule = `{"name":"r","when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"notify","params":{"text":"x"}}}`
	refused := r.call(s, "install_rule", `{"stream_id":"home","rule":`+rule+`}`, nil)
	if refused == nil || refused.Type != automation.Forbidden {
		t.Errorf("got %+v, want forbidden", refused)
	}
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a"}}`, nil)
	var dryRun automation.DryRunResult
	r.call(s, "test_rule", `{"stream_id":"home","rule":`+rule+`}`, &dryRun)
	if dryRun.Fired != 1 {
		t.Errorf("got %+v, want one firing", dryRun)
	}
	if refused := r.call(s, "test_rule", `{"stream_id":"home","rule":{"name":"r"}}`, nil); refused == nil || len(refused.Errors) == 0 {
		t.Errorf("got %+v, want validation errors", refused)
	}
}

// A subscriber is notified when a run changes. Clients in other spaces can neither
// subscribe nor read.
func TestRunSubscription(t *testing.T) {
	r := start(t)
	r.call(r.connect(credentials{}, nil), "publish_event", `{"stream_id":"home","event":{"type":"a"}}`, nil)
	r.fire("fir_1", "run_started", store.Pending)
	r.fire("fir_2", "run_started", store.Pending)
	updates := make(chan string, 10)
	s := r.connect(credentials{}, &mcp.ClientOptions{ResourceUpdatedHandler: func(_ context.Context, n *mcp.ResourceUpdatedNotificationRequest) {
		updates <- n.Params.URI
	}})
	const uri = "reflexr://default/home/runs/fir_1"
	if err := s.Subscribe(t.Context(), &mcp.SubscribeParams{URI: uri}); err != nil {
		t.Fatal(err)
	}
	r.fire("fir_2", "run_skipped", store.Skipped)
	r.fire("fir_1", "run_cancelled", store.Cancelled)
	if got := <-updates; got != uri {
		t.Errorf("got a notification for %s, want fir_1", got)
	}
	read, err := s.ReadResource(t.Context(), &mcp.ReadResourceParams{URI: uri})
	if err != nil {
		t.Fatal(err)
	}
	if read.CacheScope != "private" {
		t.Errorf("got cache scope %q, want private", read.CacheScope)
	}
	var run automation.Run
	if err := json.Unmarshal([]byte(read.Contents[0].Text), &run); err != nil || run.Status != "cancelled" {
		t.Errorf("got %+v, %v, want a cancelled run", run, err)
	}
	other := r.connect(credentials{space: "other"}, nil)
	_, err = other.ReadResource(t.Context(), &mcp.ReadResourceParams{URI: uri})
	if err == nil || other.Subscribe(t.Context(), &mcp.SubscribeParams{URI: uri}) == nil {
		t.Error("the run is visible from another space")
	}
	if err := s.Unsubscribe(t.Context(), &mcp.UnsubscribeParams{URI: uri}); err != nil {
		t.Error(err)
	}
}

func TestPagination(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a"}}`, nil)
	r.fire("fir_1", "run_started", store.Pending)
	for _, message := range []string{"first", "second"} {
		deadLetter := store.DeadLetter{Rule: "r", Seq: 1, Error: message}
		ref := store.Ref{Space: access.DefaultSpace, Name: "home"}
		if _, err := r.store.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: ref, DeadLetters: []store.DeadLetter{deadLetter}}); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for next := uint64(0); ; {
		var page eventmcp.DeadLetters
		r.call(s, "list_dead_letters", fmt.Sprintf(`{"stream_id":"home","limit":1,"before":%d}`, next), &page)
		for _, l := range page.DeadLetters {
			got = append(got, l.Error)
		}
		if next = page.Next; next == 0 {
			break
		}
	}
	if !slices.Equal(got, []string{"second", "first"}) {
		t.Errorf("got dead letters %q, want second, first", got)
	}
}

// The error for a missing argument names it.
func TestMissingArguments(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	for _, test := range [][3]string{
		{"read_events", `{}`, "stream_id"},
		{"get_run", `{"stream_id":"home"}`, "run_id"},
		{"explain_event", `{"stream_id":"home","rule":"r"}`, "seq"},
		{"test_rule", `{"stream_id":"home"}`, "rule"},
	} {
		refused := r.call(s, test[0], test[1], nil)
		if refused == nil || refused.Type != automation.ValidationFailed || !slices.Equal(refused.Errors[0].Loc, test[2:]) {
			t.Errorf("%s %s: got %+v, want an error for the missing argument", test[0], test[1], refused)
		}
	}
}

// Only its creator can use a session, and only until it is closed.
func TestSessionOwnership(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{token: ownerToken}, nil)
	const list = `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`
	for _, v := range []struct {
		credentials
		status int
	}{
		{credentials{token: ownerToken}, http.StatusOK},
		{credentials{}, http.StatusNotFound},
		{credentials{token: ownerToken, space: "other"}, http.StatusNotFound},
		{credentials{token: "wrong"}, http.StatusUnauthorized},
	} {
		if status, result := r.post(v.credentials, s.ID(), list); status != v.status {
			t.Errorf("%+v: unexpected response %d %s", v.credentials, status, result)
		}
	}
	id := s.ID()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if status, _ := r.post(credentials{token: ownerToken}, id, list); status != http.StatusNotFound {
		t.Errorf("closed session: got status %d, want 404", status)
	}
}

// Oversized and malformed bodies are refused, and the session stays usable.
func TestInvalidBodies(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	const call = `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`
	for name, want := range map[string]struct {
		body   string
		status int
	}{
		"too large":       {strings.Repeat(" ", 5<<20), http.StatusRequestEntityTooLarge},
		"oversized batch": {"[" + repeat(call, 21) + "]", http.StatusRequestEntityTooLarge},
		"invalid JSON":    {`{"jsonrpc"`, http.StatusBadRequest},
		"invalid batch":   {`[,`, http.StatusBadRequest},
	} {
		if status, result := r.post(credentials{}, s.ID(), want.body); status != want.status {
			t.Errorf("%s: unexpected response %d %s", name, status, result)
		}
	}
	if refused := r.call(s, "list_rules", `{}`, nil); refused != nil {
		t.Errorf("next call: got %+v, want success", refused)
	}
}

// A panic fails only its own call.
func TestPanic(t *testing.T) {
	r := start(t)
	r.service.Automate(automation.Automations{Inspector: engine.NewInspector(engine.Options{})}) // the nil store panics
	s := r.connect(credentials{}, nil)
	_, err := s.CallTool(t.Context(), &mcp.CallToolParams{Name: "explain_event", Arguments: json.RawMessage(`{"stream_id":"home","rule":"r","seq":1}`)})
	if err == nil || !strings.Contains(err.Error(), automation.Reject(io.ErrClosedPipe).Message) {
		t.Errorf("got %v, want the message for internal errors", err)
	}
	if refused := r.call(s, "list_rules", `{}`, nil); refused != nil {
		t.Errorf("next call: got %+v, want success", refused)
	}
}

// A client at its session limit loses its oldest session.
func TestSessionEviction(t *testing.T) {
	r := start(t)
	first := r.connect(credentials{}, nil)
	const initialize = `{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-06-18","capabilities":{},"clientInfo":{"name":"x","version":"1"}}}`
	for range 50 {
		if status, result := r.post(credentials{}, "", initialize); status != http.StatusOK {
			t.Fatalf("got %d %s, want 200", status, result)
		}
	}
	if status, _ := r.post(credentials{}, first.ID(), `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`); status != http.StatusNotFound {
		t.Errorf("oldest session: got status %d, want 404", status)
	}
}

// post sends a raw body without the SDK.
func (r *relay) post(v credentials, session, body string) (status int, result string) {
	r.t.Helper()
	q, err := http.NewRequestWithContext(r.t.Context(), http.MethodPost, r.url, strings.NewReader(body))
	if err != nil {
		r.t.Fatal(err)
	}
	q.Header.Set("Content-Type", "application/json")
	q.Header.Set("Accept", "application/json, text/event-stream")
	if len(body) > 1<<20 { // writing a refused body can fail before the client has read the response
		q.Header.Set("Expect", "100-continue")
	}
	if session != "" {
		q.Header.Set("Mcp-Session-Id", session)
	}
	client := http.Client{Transport: v, Timeout: time.Minute}
	response, err := client.Do(q)
	if err != nil {
		r.t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		r.t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func TestEmptyTypesAreNoFilter(t *testing.T) {
	t.Parallel()
	r := start(t)
	s := r.connect(credentials{}, nil)
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a"}}`, nil)

	var got struct{ Events []any }
	refused := r.call(s, "read_events", `{"stream_id":"home","after_seq":0,"before_seq":0,"limit":0,"last":0,"types":[]}`, &got)
	if len(got.Events) != 1 {
		t.Errorf("got %v, %v; want one event", got.Events, refused)
	}
}
