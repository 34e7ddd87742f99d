// Package adminhttp exposes the relay's [admin.Owner] over HTTP. [Handler] serves it to the
// owner as JSON under /admin, and [Client] uses it from another process, such as the
// command line or a window. Both must have the same [Revision], so no code has a fallback for another version.
package adminhttp

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"hearth/relay/admin"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
)

// Prefix is the path prefix of all routes.
const Prefix = "/admin/"

// Authorize returns nil if a request comes from the relay's owner. A *Refusal is sent
// unchanged; any other error is sent as internal.
type Authorize func(*http.Request) error

// Handler serves o under Prefix. Errors are sent as a [Refusal]. Responses are JSON, except:
//
//   - /admin/entry and /admin/export return raw bytes.
//   - /admin/changes streams a JSON line per change until the request ends.
//   - /admin/verify and /admin/backup stream [WorkLine] values until they finish.
func Handler(o admin.Owner, authorize Authorize) http.Handler {
	return &handler{authorize, httpkit.NewRouter(Prefix, newRoutes(o))}
}

type handler struct {
	authorize Authorize
	router    *httpkit.Router[route]
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	result, err := h.dispatch(w, r)
	// A slow operation outlasts the default deadline.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(responseTimeout))
	if err != nil {
		fail(w, r, err)
		return
	}
	if streaming, ok := result.(http.Handler); ok {
		streaming.ServeHTTP(w, r)
		return
	}
	body, raw := result.([]byte)
	w.Header().Set("Content-Type", "application/octet-stream")
	if !raw {
		w.Header().Set("Content-Type", "application/json")
		if body, err = json.Marshal(result); err != nil {
			refuse(w, fmt.Errorf("encode response: %w", err))
			return
		}
	}
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(http.StatusOK)
	if r.Method == http.MethodHead {
		return
	}
	writeBody(w, body)
}

// writeBody sends a body for as long as it makes progress.
func writeBody(w http.ResponseWriter, body []byte) {
	const step = 256 << 10 // passes within responseTimeout at 18 kbit/s
	for piece := range slices.Chunk(body, step) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(responseTimeout))
		if _, err := w.Write(piece); err != nil {
			return // the client has disconnected
		}
	}
}

// dispatch authorizes first, so that other clients cannot discover the routes.
func (h *handler) dispatch(w http.ResponseWriter, r *http.Request) (any, error) {
	if err := h.authorize(r); err != nil {
		return nil, err
	}
	r, err := checkRevision(w, r)
	if err != nil {
		return nil, err
	}
	route, _, err := h.router.Match(r)
	if r.URL.RawPath != "" { // only the literal spelling of a path is served
		err = httpkit.ErrNotFound
	}
	switch {
	case httpkit.SetAllow(w, err):
		return nil, &Refusal{Status: http.StatusMethodNotAllowed, Code: protocol.MethodNotAllowed, Message: err.Error()}
	case err != nil:
		return nil, &Refusal{Status: http.StatusNotFound, Code: protocol.NotFound, Message: err.Error()}
	}
	req, err := parseRequest(r, route)
	if err != nil {
		return nil, err
	}
	result, err := route.serve(req)
	if errors.Is(err, admin.ErrNotFound) {
		return nil, errStreamNotFound
	}
	return result, err
}
