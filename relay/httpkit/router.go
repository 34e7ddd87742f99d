package httpkit

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/cause"
)

// Errors of [Router.Match].
var (
	ErrNotFound = cause.With(cause.UnknownPath, errors.New("path not found"))
	ErrBadPath  = errors.New("the path must be percent-encoded UTF-8")
)

// MethodError reports that a path does not support the request's method.
type MethodError struct {
	Method string
	Allow  string // value for the Allow header
}

func (e *MethodError) Error() string {
	return fmt.Sprintf("method %.20q is not allowed; use %s", e.Method, e.Allow)
}

// Router maps requests to handlers of type H. Unlike [http.ServeMux], it never cleans
// a path or responds with an HTML redirect.
type Router[H any] struct {
	prefix string
	routes []route[H]
}

type route[H any] struct {
	method   string
	segments []string
	handler  H
}

// Params holds the wildcard segments of a path, unescaped but not validated.
type Params struct {
	Stream   string // {stream_id}
	Identity string // {identity}
	Name     string // any other wildcard
}

// NewRouter returns a router for patterns such as "GET /streams/{stream_id}/runs/{run_id}",
// relative to prefix. A wildcard matches one segment, even an empty one. GET also
// matches HEAD. Patterns must not overlap.
func NewRouter[H any](prefix string, handlers map[string]H) *Router[H] {
	r := &Router[H]{prefix: strings.TrimSuffix(prefix, "/") + "/"}
	for pattern, handler := range handlers {
		method, path, _ := strings.Cut(pattern, " /")
		r.routes = append(r.routes, route[H]{method, strings.Split(path, "/"), handler})
	}
	return r
}

// Match finds the handler for a request. It unescapes each segment once, so %2F is
// never a separator. The error is ErrNotFound, ErrBadPath or a *MethodError; with the
// last, params is still set.
func (r *Router[H]) Match(req *http.Request) (handler H, params Params, err error) {
	path, ok := strings.CutPrefix(req.URL.EscapedPath(), r.prefix)
	if !ok {
		return handler, params, ErrNotFound
	}
	segments, err := appendSegments(make([]string, 0, 8), path) // stays on the stack
	if err != nil {
		return handler, params, err
	}
	allow := make([]string, 0, 4)
	for i := range r.routes {
		route := &r.routes[i]
		p, ok := matchPath(route.segments, segments)
		if !ok {
			continue
		}
		params, allow = p, append(allow, route.method)
		if route.method == http.MethodGet {
			allow = append(allow, http.MethodHead)
		}
		if slices.Contains(allow, req.Method) {
			return route.handler, params, nil
		}
	}
	if len(allow) == 0 {
		return handler, params, ErrNotFound
	}
	slices.Sort(allow)
	return handler, params, &MethodError{req.Method, strings.Join(allow, ", ")}
}

// appendSegments splits and unescapes path. It is separate from Match because the
// iterator allocates in some instantiations of a generic function.
func appendSegments(dst []string, path string) ([]string, error) {
	for escaped := range strings.SplitSeq(path, "/") {
		segment, err := url.PathUnescape(escaped)
		if err != nil || !utf8.ValidString(segment) {
			return nil, ErrBadPath
		}
		dst = append(dst, segment)
	}
	return dst, nil
}

func matchPath(pattern, segments []string) (p Params, ok bool) {
	if len(pattern) != len(segments) {
		return p, false
	}
	for i, want := range pattern {
		switch {
		case want == "{stream_id}":
			p.Stream = segments[i]
		case want == "{identity}":
			p.Identity = segments[i]
		case strings.HasPrefix(want, "{"):
			p.Name = segments[i]
		case want != segments[i]:
			return p, false
		}
	}
	return p, true
}

// SetAllow reports whether err is a *MethodError, and if so sets the Allow header.
func SetAllow(w http.ResponseWriter, err error) bool {
	e, ok := errors.AsType[*MethodError](err)
	if ok {
		w.Header().Set("Allow", e.Allow)
	}
	return ok
}
