package guard

import (
	"context"
	"net/http"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// corsPolicy lists what a page may send. No policy allows the browser's credentials.
type corsPolicy struct {
	methods, headers string
}

var (
	// listedPolicy covers v1, blobs, reflexr.v1 and MCP Streamable HTTP.
	listedPolicy = corsPolicy{
		methods: "GET, HEAD, POST, PUT, DELETE",
		headers: "Authorization, Content-Type, Range, Hearth-Stuck, Hearth-Space, Hearth-Run, Mcp-Session-Id, Mcp-Protocol-Version, Last-Event-ID",
	}

	// foreignPolicy covers v1 and blobs.
	foreignPolicy = corsPolicy{methods: "GET, HEAD, POST, PUT", headers: "Authorization, Content-Type, Range, Hearth-Stuck"}
)

const (
	// exposedHeaders are the response headers of v1 and blobs. Other APIs replace the list.
	exposedHeaders = "Accept-Ranges, Content-Range, Retry-After"

	// preflightMaxAge is the CORS preflight cache time in seconds. It is short so that
	// settings changes apply soon.
	preflightMaxAge = "600"
)

// apply lets the sender of r read the response. It answers a preflight, and reports whether it did.
func (p corsPolicy) apply(w http.ResponseWriter, r *http.Request) (answered bool) {
	header := w.Header()
	header.Set("Access-Control-Allow-Origin", r.Header.Get("Origin"))
	header.Add("Vary", "Origin")
	if r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		header.Set("Access-Control-Expose-Headers", exposedHeaders)
		return false
	}

	header.Set("Access-Control-Allow-Methods", p.methods)
	header.Set("Access-Control-Allow-Headers", p.headers)
	header.Set("Access-Control-Max-Age", preflightMaxAge)
	w.WriteHeader(http.StatusNoContent)
	return true
}

var livePath = lazyregexp.New(`^/reflex/v1/streams/[^/]+/live$`)

// servesForeign reports whether r is for v1, blobs or a live socket. Like the routers, it
// reads the escaped path.
func servesForeign(r *http.Request) bool {
	path := r.URL.EscapedPath()
	if strings.HasPrefix(path, "/v1/") || strings.HasPrefix(path, "/blobs/v1/") {
		return true
	}
	return r.Method == http.MethodGet && strings.EqualFold(r.Header.Get("Upgrade"), "websocket") && livePath().MatchString(path)
}

type foreignKey struct{}

func markForeign(r *http.Request) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), foreignKey{}, true))
}

// IsForeign reports whether a request that passed [Guard.Handler] comes from a web page whose
// origin is neither the server's nor listed. See [Rules.AdmitForeign].
func IsForeign(r *http.Request) bool { return r.Context().Value(foreignKey{}) != nil }
