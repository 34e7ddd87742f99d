package adminhttp

import (
	"maps"
	"net/http"
	"strings"
	"sync"

	"hearth/relay/admin"
)

// route is an endpoint. serve returns an http.Handler, raw bytes, or a value to encode as JSON.
type route struct {
	params         string // accepted query parameters, separated by spaces
	allowZeroLimit bool
	readOnly       bool // a POST that changes nothing
	slow           bool // a POST that can run for hours
	serve          func(*request) (any, error)
}

// newRoutes returns all routes by their patterns. Those listed here are not declared in package admin,
// because their responses are raw, streamed or partial.
func newRoutes(o admin.Owner) map[string]route {
	changes := newChangesHandler(o)
	// These jobs read the whole store, so only one of each kind runs at a time.
	verifySlot, backupSlot := make(chan struct{}, 1), make(chan struct{}, 1)

	routes := map[string]route{
		"GET /streams": {params: "after_space after_name limit", serve: func(r *request) (any, error) {
			after := admin.StreamRef{Space: r.query.Get("after_space"), Name: r.query.Get("after_name")}
			streams, err := o.Streams(r.Context(), after, r.limit)
			if err != nil {
				return nil, err
			}
			return omitKnown(r, streams)
		}},
		"GET /refusals": {serve: func(r *request) (any, error) {
			refusals, err := o.Refusals(r.Context())
			if err != nil {
				return nil, err
			}
			return omitKnown(r, refusals)
		}},
		"GET /entry": {params: "space name position", serve: func(r *request) (any, error) {
			return o.EntryData(r.Context(), r.ref, r.position)
		}},
		"POST /verify": {params: "space name", readOnly: true, serve: func(r *request) (any, error) {
			return jobHandler[admin.Verification]{verifyJob(o, r.ref), verifySlot, errVerifyRunning}, nil
		}},
		"POST /backup": {params: "folder", slow: true, serve: func(r *request) (any, error) {
			return jobHandler[admin.Backup]{backupJob(o, r.query.Get("folder")), backupSlot, errBackupRunning}, nil
		}},
		"GET /changes": {serve: func(*request) (any, error) { return changes, nil }},
	}
	maps.Copy(routes, archiveRoutes(o))
	maps.Copy(routes, operationRoutes(o))
	routes["GET /overview"] = withProbe(o, routes["GET /overview"])
	return routes
}

// IsReadOnly reports whether r is a POST under Prefix that changes nothing.
func IsReadOnly(r *http.Request) bool { return describe(r).readOnly }

// IsSlow reports whether r is a POST under Prefix that can run for hours.
func IsSlow(r *http.Request) bool { return describe(r).slow }

// descriptions holds the routes without an owner, so they cannot serve.
var descriptions = sync.OnceValue(func() map[string]route { return newRoutes(nil) })

// describe returns the route of r, or the zero route.
func describe(r *http.Request) route {
	path, ok := strings.CutPrefix(r.URL.Path, Prefix)
	if !ok {
		return route{}
	}
	return descriptions()[r.Method+" /"+path]
}
