// Package consolehttp exposes a relay's console over HTTP. [Handler] serves it to the
// owner as JSON under /admin, and [Client] uses it from another process, such as the
// command line or a window.
//
// The wire types mirror those of package console, so that the JSON format stays stable
// when the console changes.
package consolehttp

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strconv"

	"hearth/relay/console"
)

// Prefix is the path prefix of all routes.
const Prefix = "/admin/"

// Authorize returns nil if a request comes from the relay's owner. A *Refusal is sent
// unchanged; any other error is sent as internal.
type Authorize func(*http.Request) error

// Handler serves c under Prefix. It adds the routes of console.Network, console.Settings,
// console.Archives and console.Automations if c implements them. Errors are sent as a
// [Refusal]. Responses are JSON, except:
//
//   - /admin/entry and /admin/export return raw bytes.
//   - /admin/changes streams a JSON line per change until the request ends.
//   - /admin/verify and /admin/backup stream [WorkLine] values until they finish.
func Handler(c console.Relay, authorize Authorize) http.Handler {
	h := &handler{authorize: authorize, routes: relayRoutes(c)}
	if n, ok := c.(console.Network); ok {
		maps.Copy(h.routes, networkRoutes(n))
	}
	if s, ok := c.(console.Settings); ok {
		maps.Copy(h.routes, settingsRoutes(s))
	}
	if a, ok := c.(console.Archives); ok {
		maps.Copy(h.routes, archiveRoutes(a))
	}
	if a, ok := c.(console.Automations); ok {
		maps.Copy(h.routes, automationRoutes(a))
	}
	return h
}

type handler struct {
	authorize Authorize
	routes    map[string]route
}

// route is how a path is answered, and the query parameters that it takes. The
// answer is an http.Handler, bytes, or what becomes JSON.
type route struct {
	answer     func(*http.Request, query) (any, error)
	parameters []string
	posted     bool // it does something: POST, not GET
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	result, err := h.answer(w, r)
	if err != nil {
		refuse(w, err)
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
	if r.Method == http.MethodHead {
		return
	}
	_, _ = w.Write(body)
}

// answer finds what a request asks for: first who asks, so that nobody else
// learns even which paths there are.
func (h *handler) answer(w http.ResponseWriter, r *http.Request) (any, error) {
	if err := h.authorize(r); err != nil {
		return nil, err
	}
	route, ok := h.routes[r.URL.EscapedPath()]
	if !ok {
		return nil, &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "there is nothing under this path"}
	}
	if route.posted != (r.Method == http.MethodPost) || !route.posted && r.Method != http.MethodGet && r.Method != http.MethodHead {
		allowed, message := "GET, HEAD", "this is only for looking: GET or HEAD"
		if route.posted {
			allowed, message = "POST", "this does something: POST"
		}
		w.Header().Set("Allow", allowed)
		return nil, &Refusal{Status: http.StatusMethodNotAllowed, Code: "method_not_allowed", Message: message}
	}
	q, err := parseQuery(r.URL.RawQuery, route.parameters)
	if err != nil {
		return nil, err
	}
	result, err := route.answer(r, q)
	if errors.Is(err, console.ErrNotFound) {
		return nil, errStreamNotFound
	}
	return result, err
}

var errStreamNotFound = &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "stream or entry not found"}

// mapSlice applies f to each element. It never returns nil, so that an empty list encodes
// as [].
func mapSlice[From, To any](list []From, f func(From) To) []To {
	to := make([]To, 0, len(list))
	for _, element := range list {
		to = append(to, f(element))
	}
	return to
}

// mapSliceOrNil is like mapSlice but returns nil for an empty list.
func mapSliceOrNil[From, To any](list []From, f func(From) To) []To {
	if len(list) == 0 {
		return nil
	}
	return mapSlice(list, f)
}
