package eventmcp_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/automation/engine"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/guard"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func init() { fasttest.CopyDatabases() }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const ownerToken = "hearth_owner_test"

// relay is the full request path, from a socket to a real store.
type relay struct {
	t       testing.TB
	store   *sqlite.Store
	service *automation.Service
	handler *eventmcp.Handler
	url     string

	mu    sync.Mutex
	calls []eventmcp.Call
}

type nopObserver struct{ eventhttp.Observer }

func (nopObserver) Refused(context.Context, eventhttp.Refusal) {}

// start serves a relay until the test ends.
func start(t testing.TB) *relay {
	t.Helper()
	hub := new(store.Hub)
	s := sqlitetest.Open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{Publish: hub.Publish})
	r := &relay{t: t, store: s}
	budget := guard.NewBudget(1 << 30)
	r.service = automation.New(automation.Options{Store: s, Hub: hub, Pages: budget})
	options := engine.Options{Store: s, Hub: hub, Now: time.Now, Logger: slog.New(slog.DiscardHandler)}
	r.service.Automate(automation.Automations{Rules: engine.New(options), Inspector: engine.NewInspector(options)})
	refusals := eventhttp.New(eventhttp.Options{Observer: nopObserver{}})
	r.handler = eventmcp.New(eventmcp.Options{
		Service: r.service, Streams: s, Version: "test", Now: time.Now, Refuse: refusals.Refuse, Bodies: budget, Pages: budget, Sending: budget,
		Called: func(_ context.Context, _ access.Client, c eventmcp.Call) {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.calls = append(r.calls, c)
		},
	})
	rules, err := guard.New(guard.Rules{Origins: []string{allowedOrigin}})
	if err != nil {
		t.Fatal(err)
	}
	auth := access.Authenticator{Open: func() bool { return false }, OwnerToken: ownerToken}
	server := &http.Server{Handler: rules.Handler(auth.Handler(r.handler, refusals.Refuse), refusals.Refuse), ReadHeaderTimeout: time.Minute}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r.url = "http://" + l.Addr().String() + eventmcp.Path
	served := make(chan struct{})
	go func() {
		defer close(served)
		_ = server.Serve(l)
	}()
	t.Cleanup(func() {
		r.handler.Close(context.Background())
		if err := server.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
		<-served
		hub.Close()
	})
	return r
}

// credentials is a transport that adds a token and a space to each request.
type credentials struct {
	token, space string
}

// RoundTrip implements [http.RoundTripper].
func (v credentials) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	if v.token != "" {
		r.Header.Set("Authorization", "Bearer "+v.token)
	}
	if v.space != "" {
		r.Header.Set(access.SpaceHeader, v.space)
	}
	return http.DefaultTransport.RoundTrip(r)
}

// connect connects the SDK's client until the test ends.
func (r *relay) connect(v credentials, o *mcp.ClientOptions) *mcp.ClientSession {
	r.t.Helper()
	return r.connectOver(v, o)
}

func (r *relay) connectOver(transport http.RoundTripper, o *mcp.ClientOptions) *mcp.ClientSession {
	r.t.Helper()
	client := mcp.NewClient(&mcp.Implementation{Name: "tester", Version: "1"}, o)
	s, err := client.Connect(r.t.Context(), &mcp.StreamableClientTransport{Endpoint: r.url, HTTPClient: &http.Client{Transport: transport}}, nil)
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() {
		_ = s.Close() // the relay may have ended it
		http.DefaultTransport.(*http.Transport).CloseIdleConnections()
	})
	return s
}

// call calls a tool and returns its rejection, if any. It decodes the result into out
// unless out is nil.
func (r *relay) call(s *mcp.ClientSession, tool, arguments string, out any) *automation.Rejection {
	r.t.Helper()
	result, err := s.CallTool(r.t.Context(), &mcp.CallToolParams{Name: tool, Arguments: json.RawMessage(arguments)})
	if err != nil {
		r.t.Fatalf("%s %s: %v", tool, arguments, err)
	}
	text := result.Content[0].(*mcp.TextContent).Text
	if result.IsError {
		rejection := new(automation.Rejection)
		if err := json.Unmarshal([]byte(text), rejection); err != nil {
			r.t.Fatalf("%s %s: %s: %v", tool, arguments, text, err)
		}
		return rejection
	}
	if out != nil {
		if err := json.Unmarshal([]byte(text), out); err != nil {
			r.t.Fatalf("%s %s: %s: %v", tool, arguments, text, err)
		}
	}
	return nil
}

// fire creates or updates a run and publishes an event about it.
func (r *relay) fire(id, eventType string, status store.RunStatus) {
	r.t.Helper()
	ref := store.Ref{Space: access.DefaultSpace, Name: "home"}
	event, err := automation.NewReservedEvent(ref.Name, automation.Actor{Kind: automation.System, Name: "reactor"}, eventType, map[string]any{"run_id": id, "rule": "r"}, "", nil)
	if err != nil {
		r.t.Fatal(err)
	}
	update := store.AutomationUpdate{Ref: ref, Events: []store.ReservedEvent{event}}
	old, err := r.store.RuleRun(r.t.Context(), ref, id)
	if err != nil {
		rule := store.Rule{
			Space: ref.Space, Name: "r", Version: 1, Actor: []byte(`{"kind":"user","id":"anna"}`),
			Spec: []byte(`{"name":"r","streams":["home"],"when":{"filter":{"kind":"on","types":["a"]}},"then":{"action":"notify"}}`),
		}
		if _, err := r.store.UpdateAutomation(r.t.Context(), store.AutomationUpdate{Ref: ref, Rule: &rule}); err != nil {
			r.t.Log(err) // the rule already exists
		}
		update.NewRuns = []store.RuleRun{{Ref: ref, ID: id, Rule: "r", ScopeKey: "[]", Scope: []byte("{}"), FiredSeq: 1, Matched: []uint64{1}, Chain: "c", Status: status}}
	} else {
		change := store.RunChange{RuleRun: old, Was: old.Epoch}
		change.Status = status
		update.Runs = []store.RunChange{change}
	}
	if _, err := r.store.UpdateAutomation(r.t.Context(), update); err != nil {
		r.t.Fatal(err)
	}
}

// repeat joins copies of text with commas.
func repeat(text string, times int) string {
	return strings.TrimSuffix(strings.Repeat(text+",", times), ",")
}
