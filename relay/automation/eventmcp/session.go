package eventmcp

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/internal/base/wake"
	"hearth/relay/access"
	"hearth/relay/automation"
)

const (
	// sessionHeader names the session of a request (MCP 2025-11-25, "Session Management").
	sessionHeader = "Mcp-Session-Id"

	// sessionTimeout ends idle sessions. Later calls are served statelessly.
	sessionTimeout = 30 * time.Minute

	// pingInterval and pingTimeout apply to clients with an open event stream.
	pingInterval = sessionTimeout / 3
	pingTimeout  = 30 * time.Second

	// A session takes about 30 KB. maxPerClient allows for a household's agents and their
	// abandoned sessions.
	maxSessions  = 500
	maxPerClient = 50
)

// owner identifies the clients that may use a session.
type owner struct {
	space, key      string
	owner, loopback bool
}

func ownerOf(v access.Client) owner { return owner{v.Space, v.Key, v.Owner, v.Loopback} }

// session adds the relay's state to an SDK session.
type session struct {
	*mcp.ServerSession
	owner   owner
	used    time.Time       // time of the last request
	watched map[runURI]bool // subscribed runs; nil after the session ends
}

// admit returns the request's session, if any. If the request may create one, admit
// reserves a slot until done is called. A session lost to a restart or timeout is nil
// without an error.
func (h *Handler) admit(v access.Client, r *http.Request) (s *session, done func(), err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	id := r.Header.Get(sessionHeader)
	if id != "" {
		s = h.sessions[id]
		switch {
		case s == nil && !slices.Contains(h.closed, id):
			return nil, func() {}, nil
		case s == nil || s.owner != ownerOf(v):
			return nil, nil, errNoSession
		case r.Method == http.MethodDelete:
			h.markClosed(id)
		}
		s.used = h.options.Now()
	}
	if id != "" || r.Method != http.MethodPost {
		return s, func() {}, nil
	}
	if len(h.sessions)+h.opening >= maxSessions {
		return nil, nil, errTooManySessions
	}
	h.opening++
	return nil, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.opening--
	}, nil
}

// retryAfter is the Retry-After value in seconds, roughly the time that a restart takes.
const retryAfter = 5

var (
	errStopping  = &automation.Rejection{Type: automation.Busy, Message: "the relay is stopping", Retry: retryAfter}
	errNoSession = &automation.Rejection{
		Type: automation.NotFound, Message: "session not found or expired: start a new session", Entity: "session",
	}
	errTooManySessions = &automation.Rejection{
		Type: automation.Busy, Message: "too many sessions: close an unused session", Retry: retryAfter,
	}
)

// bind registers a new session. If the client is at its limit, its least recently used
// session is closed.
func (h *Handler) bind(v access.Client, sdkSession *mcp.ServerSession) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := &session{ServerSession: sdkSession, owner: ownerOf(v), used: h.options.Now(), watched: make(map[runURI]bool)}
	count, oldest := 0, (*session)(nil)
	for _, other := range h.sessions {
		if other.owner != s.owner {
			continue
		}
		count++
		if oldest == nil || other.used.Before(oldest.used) {
			oldest = other
		}
	}
	if count >= maxPerClient {
		delete(h.sessions, oldest.ID())
		h.markClosed(oldest.ID())
		h.tasks.Go(func() { _ = oldest.Close() }) // the session ends even on error
	}
	h.sessions[s.ID()] = s
	h.tasks.Go(func() {
		defer v.Grant.Watch(func() { _ = s.Close() })()
		_ = s.Wait()
		h.unbind(s)
	})
}

// markClosed makes later requests for a session fail. The caller must hold h.mu.
func (h *Handler) markClosed(id string) {
	if h.closed = append(h.closed, id); len(h.closed) > maxSessions {
		h.closed = h.closed[1:]
	}
}

// unbind removes an ended session and its subscriptions.
func (h *Handler) unbind(s *session) {
	h.mu.Lock()
	if h.sessions[s.ID()] == s {
		delete(h.sessions, s.ID())
	}
	watched := s.watched
	s.watched = nil
	h.mu.Unlock()
	for run := range watched {
		h.watcher.leave(run)
	}
}

// keepAlive pings the client until ctx ends. Replies keep the session from expiring.
func (h *Handler) keepAlive(ctx context.Context, s *session) {
	h.tasks.Go(func() {
		for wake.Sleep(ctx, pingInterval) {
			pingCtx, cancel := context.WithTimeout(ctx, pingTimeout)
			_ = s.Ping(pingCtx, nil) // without a reply, the session expires
			cancel()
		}
	})
}
