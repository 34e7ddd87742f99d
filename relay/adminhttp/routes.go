package adminhttp

import (
	"maps"

	"hearth/relay/admin"
)

// route is an endpoint. serve returns an http.Handler, raw bytes, or a value to encode as JSON.
type route struct {
	params         string // accepted query parameters, separated by spaces
	allowZeroLimit bool
	readOnly       bool // a POST that changes nothing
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
		"POST /backup": {params: "folder", serve: func(r *request) (any, error) {
			return jobHandler[admin.Backup]{backupJob(o, r.query.Get("folder")), backupSlot, errBackupRunning}, nil
		}},
		"GET /changes": {serve: func(*request) (any, error) { return changes, nil }},
	}
	maps.Copy(routes, archiveRoutes(o))
	maps.Copy(routes, operationRoutes(o))
	return routes
}

// IsReadOnly reports whether the POST with the given [admin.Route.Pattern] changes nothing.
func IsReadOnly(pattern string) bool { return newRoutes(nil)[pattern].readOnly }
