package relay

import (
	"context"
	"net/http"
	"strings"
	"time"

	"hearth/internal/connect/pairing"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/automation/hooks"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/streamhttp"
)

// Memory budgets in bytes. A request body or page is not read until its budget has
// capacity.
const (
	smallBodyBudget = 32 << 20  // bodies up to 64 KiB: thousands of typical writes
	largeBodyBudget = 128 << 20 // eight bodies of the maximum size
	pageReadBudget  = 72 << 20  // four concurrent page reads, which take milliseconds
	smallPageBudget = 16 << 20  // outgoing pages up to 64 KiB: hundreds of typical ones
	largePageBudget = 112 << 20 // thirteen full outgoing pages
)

// newHandler builds the request path: guard, authentication, then the API selected by the
// URL path. Every refusal is recorded and sent in that API's format.
func (r *Relay) newHandler(requestGuard *guard.Guard) http.Handler {
	bodies, sending := guard.NewLanes(smallBodyBudget, largeBodyBudget), guard.NewLanes(smallPageBudget, largePageBudget)
	reading := guard.NewBudget(pageReadBudget)
	r.requireKeys.Store(r.options.RequireKeys)
	auth := access.Authenticator{
		Open: r.open.Load, OpenGrant: r.openGrant.Load, Shared: r.shared.Load, KeysRequired: r.requireKeys.Load,
		OwnerToken: r.token, Lookup: r.keys.Lookup, Transport: guard.Transport, Foreign: guard.IsForeign, LocalUser: r.checkLocalUser,
	}
	showKey := func(c access.Client, key string) (access.Client, error) {
		c, err := auth.AuthenticateKey(c, key)
		if err == nil {
			r.keyAddresses.Note(c)
		}
		return c, err
	}
	r.initAutomation(reading)
	r.streams = streamhttp.New(streamhttp.Options{
		Store: r.store, Hub: r.hub, Observer: r.observer, Bodies: bodies, Pages: reading, Sending: sending,
		Metrics: r.observer.MetricsHandler(), Closing: r.closing.Load, Trouble: r.automation.healthError, Quota: r.store.Quota,
		Blobs: r.blobs, ReservedForHook: r.isReservedForHook,
	})
	r.events = eventhttp.New(eventhttp.Options{
		Service:  r.automation.service,
		Observer: r.observer.Automation(), AuthenticateKey: showKey, Bodies: bodies, Pages: reading, Sending: sending,
	})
	r.mcp = eventmcp.New(eventmcp.Options{
		Service: r.automation.service, Version: r.options.Version, Now: time.Now, Called: r.observer.ToolCalled, Refuse: r.events.Refuse,
		Streams: r.store, Bodies: bodies, Pages: reading, Sending: sending,
		Record: func(req *http.Request, err error) { r.streams.Record(req, err) },
	})
	r.authorizeAdmin = func(req *http.Request) error {
		if v, ok := access.FromContext(req.Context()); ok && v.Owner {
			return nil
		}
		return adminRefusal(r.streams.Record(req, errNotOwner))
	}
	hookHandler := r.newHookHandler(requestGuard)
	refuse := func(w http.ResponseWriter, req *http.Request, err error) {
		switch {
		case isAdmin(req), isPairing(req), req.URL.Path == admin.DevicePath, req.URL.Path == admin.ProblemsPath:
			adminhttp.Refuse(w, adminRefusal(r.streams.Record(req, err)))
		case hooks.Matches(req):
			hookHandler.Refuse(w, req, err)
		case isAutomation(req), isMCP(req):
			r.events.Refuse(w, req, err)
		default:
			r.streams.Refuse(w, req, err)
		}
	}
	dispatch := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		r.noteClient(req, requestGuard)
		switch {
		case isAdmin(req):
			r.serveAdmin(w, req)
		case isAutomation(req):
			r.events.ServeHTTP(w, req)
		case isMCP(req):
			r.mcp.ServeHTTP(w, req)
		case req.URL.Path == admin.DevicePath:
			if err := r.serveDevice(w, req); err != nil {
				refuse(w, req, err)
			}
		case req.URL.Path == admin.ProblemsPath:
			if err := r.serveProblems(w, req); err != nil {
				refuse(w, req, err)
			}
		case req.URL.Path == protocol.RecoveryPath:
			if err := r.serveRecovery(w, req); err != nil {
				refuse(w, req, err)
			}
		case req.URL.Path == "/v1/limits":
			w.Header().Set(protocol.RecoveryHeader, protocol.RecoveryPath)
			w.Header().Set(admin.DeviceHeader, admin.DevicePath)
			if mayReportProblems(req) {
				w.Header().Set(admin.ProblemsHeader, admin.ProblemsPath)
			}
			r.streams.ServeHTTP(w, req)
		default:
			r.streams.ServeHTTP(w, req)
		}
	})
	api := r.sharing.Handler(auth.Handler(dispatch, refuse), refuse)
	return requestGuard.Handler(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if hooks.Matches(req) { // the token in the path replaces a key
			hookHandler.ServeHTTP(w, req)
		} else {
			api.ServeHTTP(w, req)
		}
	}), refuse)
}

func isAdmin(req *http.Request) bool { return strings.HasPrefix(req.URL.Path, adminhttp.Prefix) }

func isPairing(req *http.Request) bool {
	return req.URL.Path == pairing.Path || req.URL.Path == pairing.ShortPath
}

// isAutomation reports whether the path is under /reflex, where even unknown routes answer in
// JSON.
func isAutomation(req *http.Request) bool {
	rest, ok := strings.CutPrefix(req.URL.Path, "/reflex")
	return ok && (rest == "" || rest[0] == '/')
}

func isMCP(req *http.Request) bool { return strings.TrimSuffix(req.URL.Path, "/") == eventmcp.Path }

// SetOwner sets the operations that are served under /admin. The default is
// [Relay.Owner]; a program can wrap it to add settings and addresses.
func (r *Relay) SetOwner(c admin.Owner) {
	r.owner.Store(&c)
	r.admin.Store(new(adminhttp.Handler(c, r.authorizeAdmin)))
}

// serveAdmin serves /admin. Shutdown cancels the request, because the change feed never
// ends otherwise.
func (r *Relay) serveAdmin(w http.ResponseWriter, req *http.Request) {
	ctx, cancel := context.WithCancel(req.Context())
	defer cancel()
	defer context.AfterFunc(r.ctx, cancel)()
	(*r.admin.Load()).ServeHTTP(w, req.WithContext(ctx))
}

var errNotOwner = &access.UnauthorizedError{
	Reason: "the owner token is required: find it in run.json in the data folder",
}

func adminRefusal(p protocol.Problem) *adminhttp.Refusal {
	return &adminhttp.Refusal{Status: p.Code.Status(), Code: p.Code, Message: p.Message}
}

// noteClient records the address of a request's key, and reports a keyless client from the internet.
func (r *Relay) noteClient(req *http.Request, requestGuard *guard.Guard) {
	c, _ := access.FromContext(req.Context())
	r.keyAddresses.Note(c)
	if c.Key == "" && r.open.Load() && !r.requireKeys.Load() && requestGuard.IsPublic(c.Remote) {
		r.observer.ReportPublicClient(c.Remote)
	}
}
