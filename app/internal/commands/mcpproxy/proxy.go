// Package mcpproxy forwards the Model Context Protocol from stdio to a running relay.
package mcpproxy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/app/internal/attach"
	"hearth/internal/base/wake"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation/eventmcp"
)

// Options configures [Serve].
type Options struct {
	Version string // reported as the server's version

	// EditRules lets the agent change rules and schedules, and see the parameters and errors
	// of webhooks and programs.
	EditRules bool
}

// proxy forwards an agent's MCP requests to the relay.
type proxy struct {
	relay   *attach.Client
	options Options
	server  *mcp.Server // serves the agent

	mu            sync.Mutex
	session       *mcp.ClientSession // nil when not connected to the relay
	token         string             // owner token when the session was opened
	subscriptions []string           // URIs the agent has subscribed to
}

// Serve speaks MCP on in and out until the agent disconnects or ctx is canceled.
func Serve(ctx context.Context, relay *attach.Client, o Options, in io.ReadCloser, out io.Writer) error {
	p := newProxy(relay, o)
	defer p.close()
	return p.server.Run(ctx, &mcp.IOTransport{Reader: in, Writer: nopCloser{out}})
}

func newProxy(relay *attach.Client, o Options) *proxy {
	p := &proxy{relay: relay, options: o}
	p.server = mcp.NewServer(&mcp.Implementation{Name: "hearth", Title: "Hearth", Version: o.Version}, &mcp.ServerOptions{
		Instructions:              eventmcp.ServerInstructions,
		SupportedProtocolVersions: protocolVersions(),
		Capabilities:              &mcp.ServerCapabilities{Tools: new(mcp.ToolCapabilities), Resources: &mcp.ResourceCapabilities{Subscribe: true}},
		SubscribeHandler:          p.subscribe,
		UnsubscribeHandler:        p.unsubscribe,
	})
	tools, runs := eventmcp.Catalog(o.EditRules) // listing needs no relay
	for _, tool := range tools {
		p.server.AddTool(tool, p.callTool)
	}
	p.server.AddResourceTemplate(runs, p.readResource)
	return p
}

// protocolVersions returns the session-based MCP versions, which subscriptions need.
func protocolVersions() []string {
	const withoutSessions = "2026-07-28" // versions are dates, so they sort as strings
	return slices.DeleteFunc(mcp.SupportedProtocolVersions(), func(v string) bool { return v >= withoutSessions })
}

// close ends the session with the relay.
func (p *proxy) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.session != nil {
		_ = p.session.Close() // the relay also expires sessions
	}
}

func (p *proxy) callTool(ctx context.Context, r *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
	return forward(ctx, p, p.clientInfo(r), func(s *mcp.ClientSession) (*mcp.CallToolResult, error) {
		return s.CallTool(ctx, &mcp.CallToolParams{Name: r.Params.Name, Arguments: r.Params.Arguments})
	})
}

func (p *proxy) readResource(ctx context.Context, r *mcp.ReadResourceRequest) (*mcp.ReadResourceResult, error) {
	return forward(ctx, p, p.clientInfo(r), func(s *mcp.ClientSession) (*mcp.ReadResourceResult, error) {
		return s.ReadResource(ctx, &mcp.ReadResourceParams{URI: r.Params.URI})
	})
}

func (p *proxy) subscribe(ctx context.Context, r *mcp.SubscribeRequest) error {
	_, err := forward(ctx, p, p.clientInfo(r), func(s *mcp.ClientSession) (any, error) {
		return nil, s.Subscribe(ctx, &mcp.SubscribeParams{URI: r.Params.URI})
	})
	if err == nil {
		p.mu.Lock()
		p.subscriptions = append(p.subscriptions, r.Params.URI)
		p.mu.Unlock()
	}
	return err
}

func (p *proxy) unsubscribe(ctx context.Context, r *mcp.UnsubscribeRequest) error {
	p.mu.Lock()
	p.subscriptions = slices.DeleteFunc(p.subscriptions, func(uri string) bool { return uri == r.Params.URI })
	p.mu.Unlock()
	_, err := forward(ctx, p, p.clientInfo(r), func(s *mcp.ClientSession) (any, error) {
		return nil, s.Unsubscribe(ctx, &mcp.UnsubscribeParams{URI: r.Params.URI})
	})
	return err
}

// clientInfo returns the agent's self-reported name and version.
func (p *proxy) clientInfo(r interface{ ClientInfo() *mcp.Implementation }) *mcp.Implementation {
	if info := r.ClientInfo(); info != nil {
		return info
	}
	return &mcp.Implementation{Name: "agent", Version: p.options.Version}
}

// forward runs call on the relay session. A request on a closed session fails
// without running, so forward retries once on a new session.
func forward[T any](ctx context.Context, p *proxy, client *mcp.Implementation, call func(*mcp.ClientSession) (T, error)) (T, error) {
	for retried := false; ; retried = true {
		var zero T
		s, err := p.connect(ctx, client)
		if _, unavailable := errors.AsType[*attach.UnavailableError](err); unavailable {
			return zero, fmt.Errorf(`no relay is running on %s: start Hearth or run "hearth serve", then try again`, p.relay.Folder)
		}
		if err != nil {
			return zero, fmt.Errorf("cannot reach the relay: %w", err)
		}
		result, err := call(s)
		if err == nil {
			return result, nil
		}
		if retried || !errors.Is(err, mcp.ErrSessionMissing) && !errors.Is(err, mcp.ErrConnectionClosed) {
			return zero, err
		}
		p.drop(s)
	}
}

// connect returns the relay session, opening one if necessary.
func (p *proxy) connect(ctx context.Context, client *mcp.Implementation) (*mcp.ClientSession, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.session != nil {
		if p.token == p.currentToken() {
			return p.session, nil
		}
		_ = p.session.Close() // the relay restarted and lost the subscriptions
		p.session = nil
	}
	c := mcp.NewClient(client, &mcp.ClientOptions{
		ResourceUpdatedHandler: func(ctx context.Context, r *mcp.ResourceUpdatedNotificationRequest) {
			_ = p.server.ResourceUpdated(ctx, r.Params) // the agent may have disconnected
		},
	})
	transport := &mcp.StreamableClientTransport{Endpoint: placeholderURL, HTTPClient: &http.Client{Transport: p}}
	s, err := c.Connect(ctx, transport, &mcp.ClientSessionOptions{ProtocolVersion: slices.Max(protocolVersions())})
	if err != nil {
		return nil, err
	}
	for _, uri := range p.subscriptions {
		// Report updates that the agent may have missed, unless the run no longer exists.
		if s.Subscribe(ctx, &mcp.SubscribeParams{URI: uri}) == nil {
			_ = p.server.ResourceUpdated(ctx, &mcp.ResourceUpdatedNotificationParams{URI: uri})
		}
	}
	p.session, p.token = s, p.currentToken()
	return s, nil
}

// currentToken returns the owner token, which changes with each start of the relay, or "".
func (p *proxy) currentToken() string {
	if run, _ := attach.ReadRunFile(p.relay.Folder); run != nil { // send reports errors
		return run.Token
	}
	return ""
}

// drop discards a session that the relay no longer knows.
func (p *proxy) drop(s *mcp.ClientSession) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.session == s {
		p.session = nil
		_ = s.Close()
	}
}

const (
	// placeholderURL is replaced with the relay's current address in each request.
	placeholderURL = "http://relay" + eventmcp.Path

	// reconnectTimeout is how long a request waits for an unavailable relay. A restart
	// takes about a second; after a longer outage the agent should get an error.
	reconnectTimeout = 10 * time.Second
)

// RoundTrip implements [http.RoundTripper]. It sends r to the relay's current address and
// retries undelivered requests for up to reconnectTimeout.
func (p *proxy) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil {
		defer r.Body.Close()
	}
	for until := time.Now().Add(reconnectTimeout); ; {
		response, err := p.send(r)
		_, unavailable := errors.AsType[*attach.UnavailableError](err)
		if !unavailable || r.Method == http.MethodDelete || time.Now().After(until) { // closing a session is not retried
			return response, err
		}
		if !wake.Sleep(r.Context(), attach.MinBackoff) {
			return nil, r.Context().Err()
		}
	}
}

// send makes one attempt. It returns a [*attach.UnavailableError] if the request did not
// reach the relay.
func (p *proxy) send(r *http.Request) (*http.Response, error) {
	run, err := attach.ReadRunFile(p.relay.Folder)
	if err != nil {
		return nil, err
	}
	if run == nil {
		return nil, &attach.UnavailableError{Err: attach.ErrNotRunning}
	}
	target, err := url.Parse(run.URL + eventmcp.Path)
	if err != nil {
		return nil, err
	}
	sent := r.Clone(r.Context())
	sent.URL, sent.Host = target, target.Host
	sent.Header.Set("Authorization", "Bearer "+run.Token)
	sent.Header.Set(access.SpaceHeader, p.relay.Space)
	sent.Header.Set("User-Agent", admin.CommandUserAgent)
	if !p.options.EditRules {
		sent.Header.Set(eventmcp.RestrictedHeader, "true")
	}
	if r.GetBody != nil {
		if sent.Body, err = r.GetBody(); err != nil {
			return nil, err
		}
	}
	response, err := p.relay.HTTP.Transport.RoundTrip(sent)
	if opErr, ok := errors.AsType[*net.OpError](err); ok && opErr.Op == "dial" {
		return nil, &attach.UnavailableError{Err: err}
	}
	if err == nil && response.StatusCode == http.StatusUnauthorized { // the relay restarted after the lookup
		_ = response.Body.Close()
		return nil, &attach.UnavailableError{Err: errors.New("it rejects the token in " + attach.RunFileName)}
	}
	return response, err
}

// nopCloser adds a no-op Close to a writer.
type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }
