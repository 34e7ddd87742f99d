package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/store"
)

const allowedMethods = "GET, HEAD, POST, PUT"

var errUnknown = &automation.Rejection{
	Type: automation.NotFound, Entity: "hook", Cause: cause.UnknownHook,
	Message: "no hook has this URL: it is mistyped, or the hook was deleted",
}

// Options configure a Handler. All fields are required.
type Options struct {
	Registry *Registry
	Service  *automation.Service
	Observer eventhttp.Observer

	OnNetwork func() bool           // reports whether the relay is shared or open
	IsOpen    func() bool           // reports whether all network clients may use plain HTTP
	IsPublic  func(netip.Addr) bool // reports whether an address is outside the local network
}

// Handler serves the URLs of hooks. Requests must pass [guard.Guard] first. The token in the
// path is the only credential. Small devices disconnect without waiting for the response, so every
// request must be a write for [guard.Completion].
type Handler struct {
	options Options
	bodies  *guard.Lanes
}

// NewHandler returns a handler.
func NewHandler(o Options) *Handler {
	return &Handler{options: o, bodies: guard.NewLanes(smallBodyBudget, largeBodyBudget)}
}

// Matches reports whether r is for a Handler.
func Matches(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, admin.HookPrefix) }

// ServeHTTP implements [http.Handler].
func (s *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer httpkit.Recover(func(err error) { s.Refuse(w, r, err) })
	if err := s.serve(w, r); err != nil {
		s.Refuse(w, r, err)
	}
}

func (s *Handler) serve(w http.ResponseWriter, r *http.Request) error {
	h, rest := s.options.Registry.find(r.URL.Path)
	if h == nil {
		return errUnknown
	}
	signal, err := parseSignal(rest)
	if err != nil {
		return err
	}

	client := access.Anonymous(r)
	client.Space = h.spec.Space
	client.Secure, client.Proxied = guard.Transport(r)
	if err := s.checkTransport(client, h.spec.AllowHTTP); err != nil {
		return err
	}
	if r.Method == http.MethodHead && signal.isZero() { // only checks the URL
		send(w, r, http.StatusOK, nil)
		return nil
	}

	switch r.Method {
	case http.MethodPost, http.MethodPut:
	case http.MethodGet, http.MethodHead:
		if err := checkBrowser(r.Header); err != nil {
			return err
		}
	default:
		w.Header().Set("Allow", allowedMethods)
		err := httpkit.MethodError{Method: r.Method, Allow: allowedMethods}
		return &automation.Rejection{Type: automation.MethodNotAllowed, Message: err.Error()}
	}
	if err := h.admit(); err != nil {
		return err
	}
	return s.publish(w, r, h, signal, client)
}

// publish appends the events of a request and responds with their positions.
func (s *Handler) publish(w http.ResponseWriter, r *http.Request, h *hook, signal signal, client access.Client) error {
	truncated := !signal.isZero() && isLongLog(r)
	read := readBody
	if truncated {
		read = readLogEnd
	}
	body, err := read(w, r, s.bodies.Share(r))
	if err != nil {
		return err
	}
	defer body.Release()

	start := time.Now()
	ctx := r.Context()
	req := &request{signal: signal, header: r.Header, query: r.URL.RawQuery, body: body.Bytes, truncated: truncated}
	events, published, err := s.publishRequest(ctx, h, req)
	if rejection, ok := errors.AsType[*automation.Rejection](err); ok && rejection.Type == automation.ValidationFailed && events != nil {
		req.noCopies = true // the type's schema may forbid other fields
		events, published, err = s.publishRequest(ctx, h, req)
	}
	if err != nil {
		return err
	}
	if last := len(events) - 1; last >= 0 {
		h.setLastEvent(events[last].Event.Type, published[last])
	}
	s.options.Observer.Published(ctx, client, store.Ref(h.spec.Ref()), published, len(body.Bytes), time.Since(start))
	list := append(make([]byte, 0, 128), '[')
	for _, p := range published {
		list = p.AppendOutcome(appendComma(list))
	}
	send(w, r, http.StatusOK, append(list, ']'))
	return nil
}

// publishRequest converts a request to events and publishes them. It returns the events
// even if they are refused.
func (s *Handler) publishRequest(ctx context.Context, h *hook, r *request) ([]automation.NewEvent, []store.Published, error) {
	events, err := mapRequest(&h.spec, r)
	if err != nil {
		return nil, nil, err
	}
	if err := h.grant.Err(); err != nil { // deleted during the upload
		return nil, nil, err
	}
	published, err := s.publishDistinct(ctx, &h.spec, events)
	return events, published, err
}

// Refuse records and responds to a refused request.
func (s *Handler) Refuse(w http.ResponseWriter, r *http.Request, err error) {
	rejection := automation.Reject(err)
	rejection.Message, rejection.Errors = access.Redact(rejection.Message), nil // both can quote the request
	refusal := eventhttp.Refusal{
		Visitor: access.Anonymous(r), Action: eventhttp.Publish, Rejection: rejection, Err: err,
		Method: r.Method, Path: r.URL.EscapedPath(),
	}
	if h, _ := s.options.Registry.find(r.URL.Path); h != nil {
		h.setLastRefusal(rejection.Message)
		refusal.Visitor.Space, refusal.Stream, refusal.Hook = h.spec.Space, h.spec.Stream, h.spec.Name
	}
	s.options.Observer.Refused(r.Context(), refusal)
	if rejection.Retry > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(rejection.Retry))
	}
	body, _ := json.Marshal(eventhttp.Detail{Detail: rejection}) // rejections always encode
	send(w, r, rejection.Type.Status(), body)
}

func send(w http.ResponseWriter, r *http.Request, status int, body []byte) {
	_ = httpkit.Send(w, r, status, "application/json", body) // the sender has disconnected
}

func invalid(format string, args ...any) error {
	return &automation.Rejection{Type: automation.ValidationFailed, Message: fmt.Sprintf(format, args...)}
}
