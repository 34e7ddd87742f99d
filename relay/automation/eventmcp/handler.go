package eventmcp

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
)

// Path is the URL path of the MCP endpoint.
const Path = "/mcp"

// RestrictedHeader makes the caller of a request [automation.Caller.Restricted], whatever its value.
// A proxy sends it to lend the owner token to an agent.
const RestrictedHeader = "Hearth-Restricted"

// Shared is a memory budget with a share per client, such as [guard.Budget].
type Shared interface {
	Share(r *http.Request) guard.Room
}

// Options configure a Handler. All fields but Streams and Record are required.
type Options struct {
	Service *automation.Service
	Streams StreamLister // without it, list_streams is rejected
	Version string       // program version reported to clients
	Now     func() time.Time

	// Called observes each finished tool call. It runs on the call's goroutine.
	Called func(ctx context.Context, v access.Client, c Call)

	// Refuse records and responds to a refused HTTP request.
	Refuse func(w http.ResponseWriter, r *http.Request, cause error)

	// Record records a malformed request, to which the handler has already responded.
	Record func(r *http.Request, cause error)

	// Memory budgets for request bodies, for pages being read from the store, and for
	// data being sent.
	Bodies  Shared
	Pages   guard.Room
	Sending Shared
}

// Call describes a finished tool call.
type Call struct {
	Tool   string
	Stream string // from the arguments, not validated; may be empty
	Reads  bool   // true for read-only tools, false for commands
	Took   time.Duration

	Result json.RawMessage // nil if the call was refused

	// If the call was refused, Rejection is what the agent received and Err is the cause.
	Rejection *automation.Rejection
	Err       error
}

// Handler serves MCP at Path. Requests must be authenticated first; see
// [access.FromContext].
type Handler struct {
	options   Options
	server    *mcp.Server
	toolsOnce sync.Once // runs addTools
	transport http.Handler
	stateless http.Handler // serves requests that have no live session
	watcher   *runWatcher
	gate      *guard.Gate // tracks running requests

	mu       sync.Mutex
	opening  int // running requests that may create a session
	sessions map[string]*session
	closed   []string         // IDs of the sessions that were last deleted or evicted
	calls    map[string]*call // by the value of callHeader
	tasks    sync.WaitGroup   // background goroutines
}

// New returns a handler. Close it when done.
func New(o Options) *Handler {
	h := &Handler{options: o, gate: guard.NewGate(), sessions: make(map[string]*session), calls: make(map[string]*call)}
	h.server = mcp.NewServer(&mcp.Implementation{Name: "hearth", Title: "Hearth", Version: o.Version}, &mcp.ServerOptions{
		Instructions:       ServerInstructions,
		Capabilities:       &mcp.ServerCapabilities{Tools: new(mcp.ToolCapabilities), Resources: &mcp.ResourceCapabilities{Subscribe: true}},
		SubscribeHandler:   h.subscribe,
		UnsubscribeHandler: h.unsubscribe,
	})
	h.watcher = newRunWatcher(h)
	h.server.AddReceivingMiddleware(h.middleware)
	h.server.AddResourceTemplate(runTemplate, h.readRun)
	h.transport, h.stateless = h.newTransport(false), h.newTransport(true)
	return h
}

// addTools gives the server its tools. Their schemas would take a fifth of a relay's start, so
// this waits for the first request.
func (h *Handler) addTools() {
	for i := range tools {
		h.server.AddTool(tools[i].describe(), h.toolHandler(&tools[i]))
	}
}

func (h *Handler) newTransport(stateless bool) http.Handler {
	return mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return h.server }, &mcp.StreamableHTTPOptions{
		Stateless:                  stateless,
		JSONResponse:               true, // calls send no progress
		SessionTimeout:             sessionTimeout,
		MaxRequestBodyBytes:        maxBody,
		DisableLocalhostProtection: true, // the guard checks the Host header
	})
}

// Close ends all calls and sessions. It waits for their goroutines until ctx ends.
func (h *Handler) Close(ctx context.Context) {
	h.gate.Close(ctx, func() {
		var all sync.WaitGroup
		for s := range h.server.Sessions() {
			all.Go(func() { _ = s.Close() }) // the session ends even on error
		}
		all.Wait()
		h.tasks.Wait()
	})
}

// ServeHTTP implements [http.Handler].
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	x := &request{handler: h, w: w, r: r}
	defer httpkit.Recover(x.handlePanic)

	h.toolsOnce.Do(h.addTools)
	if err := httpkit.Cause(r, x.serve()); err != nil && !errors.Is(err, context.Canceled) {
		h.options.Refuse(w, r, err)
	}
}
