package eventmcp

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/internal/base/escape"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/guard"
)

const (
	// callHeader links an MCP message to its HTTP request. The SDK passes only the
	// request's headers to method handlers.
	callHeader = "Hearth-Call"

	// callTimeout bounds a call. It is shorter than the guard's request deadline.
	callTimeout = time.Minute

	// maxClientName limits a client's name, in bytes.
	maxClientName = 100
)

// call is the HTTP request that carries an MCP message.
type call struct {
	ctx    context.Context // ends with the request
	client access.Client
	agent  string     // the name in the session ID, if any
	budget guard.Room // the client's memory budget for responses

	restricted bool // the request has RestrictedHeader
}

type callKey struct{}

// registerCall stores c under a random ID until done is called.
func (h *Handler) registerCall(c *call) (id string, done func()) {
	id = rand.Text()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.calls[id] = c
	return id, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.calls, id)
	}
}

var errDisconnected = errors.New("client disconnected")

// callOf returns the call that a message belongs to.
func callOf(ctx context.Context) (*call, error) {
	if c, _ := ctx.Value(callKey{}).(*call); c != nil {
		return c, nil
	}
	return nil, errDisconnected
}

// middleware ties each message's context to its HTTP request and turns panics into
// errors.
func (h *Handler) middleware(next mcp.MethodHandler) mcp.MethodHandler {
	return func(ctx context.Context, method string, req mcp.Request) (result mcp.Result, err error) {
		defer func() {
			if value := recover(); value != nil {
				cause := guard.Panicked(value)
				result, err = nil, errors.New(h.recordError(ctx, Call{Tool: method}, cause).Message)
			}
		}()
		var c *call
		if extra := req.GetExtra(); extra != nil {
			h.mu.Lock()
			c = h.calls[extra.Header.Get(callHeader)]
			h.mu.Unlock()
		}
		if c == nil { // a notification, which can outlive its request
			return next(ctx, method, req)
		}
		ctx, cancel := context.WithTimeout(context.WithValue(ctx, callKey{}, c), callTimeout)
		defer cancel()
		defer context.AfterFunc(c.ctx, cancel)()
		result, err = next(ctx, method, req)
		if s, ok := req.GetSession().(*mcp.ServerSession); ok && err == nil && method == "initialize" && s.ID() != "" {
			h.bind(c.client, s)
		}
		return result, err
	}
}

// recordError reports a failed call and returns the rejection for the agent.
func (h *Handler) recordError(ctx context.Context, record Call, cause error) *automation.Rejection {
	record.Rejection, record.Err = automation.Reject(cause), cause
	var v access.Client
	if c, err := callOf(ctx); err == nil {
		v = c.client
	}
	h.options.Called(ctx, v, record)
	return record.Rejection
}

// callerOf returns the agent's identity. An agent with a key is identified by it. Others
// are identified by their client name and act on behalf of the owner or the local user.
func callerOf(from *call, s *mcp.ServerSession) automation.Caller {
	v, name := from.client, cmp.Or(from.agent, "agent")
	if p := s.InitializeParams(); p != nil && p.ClientInfo != nil {
		if clean := sanitizeName(p.ClientInfo.Name); clean != "" {
			name = clean
		}
	}
	c := automation.Caller{Space: v.Space, Owner: v.Owner, Key: v.Key, ReadOnly: v.Grant.ReadOnly(), Browses: v.Browses(), Restricted: from.restricted}
	c.Actor = automation.Actor{Kind: automation.ExternalAgent, ClientID: name, Name: name}
	switch {
	case v.Owner:
		c.Actor.OnBehalfOf = &automation.Actor{Kind: automation.User, ID: "owner"}
	case v.Key != "":
		c.Actor.ClientID = v.Key
	default:
		c.Actor.OnBehalfOf = &automation.Actor{Kind: automation.User, ID: "local"}
	}
	return c
}

// sanitizeName strips control characters and truncates name for display.
func sanitizeName(name string) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return -1
		}
		return r
	}, name)
	return strings.TrimSpace(escape.Truncate(name, maxClientName))
}

// toolRequest is one invocation of a tool.
type toolRequest struct {
	*Handler
	ctx       context.Context
	caller    automation.Caller
	arguments json.RawMessage
	stream    string // from the arguments; may be empty
}

// toolHandler adapts t to the SDK. Rejections are tool results rather than protocol
// errors, so that the agent can read them and correct its call.
func (h *Handler) toolHandler(t *tool) mcp.ToolHandler {
	return func(ctx context.Context, req *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
		c, err := callOf(ctx)
		if err != nil {
			return nil, err
		}
		a := &toolRequest{Handler: h, ctx: ctx, caller: callerOf(c, req.Session), arguments: req.Params.Arguments}
		if len(a.arguments) == 0 || string(a.arguments) == "null" {
			a.arguments = json.RawMessage("{}")
		}
		var target struct {
			StreamID string `json:"stream_id"`
		}
		_ = json.Unmarshal(a.arguments, &target) // the tool reports invalid arguments
		a.stream = target.StreamID
		start := h.options.Now()
		result, err := t.serve(a)
		if c.ctx.Err() != nil {
			return nil, errDisconnected
		}
		done := Call{Tool: t.name, Stream: a.stream, Reads: t.effect.readOnly, Took: h.options.Now().Sub(start), Result: result}
		if err == nil {
			h.options.Called(ctx, c.client, done)
			return &mcp.CallToolResult{Content: []mcp.Content{&mcp.TextContent{Text: string(result)}}, StructuredContent: result}, nil
		}
		text, err := automation.PlainJSON(h.recordError(ctx, done, err))
		if err != nil {
			return nil, fmt.Errorf("encode rejection: %w", err)
		}
		return &mcp.CallToolResult{Content: []mcp.Content{&mcp.TextContent{Text: string(text)}}, IsError: true}, nil
	}
}
