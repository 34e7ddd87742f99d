package adminhttp

import (
	"errors"
	"maps"
	"net/http"
	"slices"

	"hearth/relay/admin"
)

// route is an endpoint. serve returns an http.Handler, raw bytes, or a value to encode as JSON.
type route struct {
	params         string // accepted query parameters, separated by spaces
	allowZeroLimit bool
	serve          func(*request) (any, error)
}

func relayRoutes(c admin.Relay) map[string]route {
	f := newChangesHandler(c)
	// These jobs read the whole store, so only one of each kind runs at a time.
	verifySlot, backupSlot := make(chan struct{}, 1), make(chan struct{}, 1)
	routes := map[string]route{
		"GET /overview": {serve: func(r *request) (any, error) {
			overview, err := c.Overview(r.Context())
			return OverviewOf(overview), err
		}},
		"GET /streams": {params: "after_space after_name limit", serve: func(r *request) (any, error) {
			after := admin.StreamRef{Space: r.query.Get("after_space"), Name: r.query.Get("after_name")}
			streams, err := c.Streams(r.Context(), after, r.limit)
			if err != nil {
				return nil, err
			}
			return omitKnown(r, mapSlice(streams, StreamOf))
		}},
		"GET /stream": {params: "space name", serve: func(r *request) (any, error) {
			stream, err := c.Stream(r.Context(), r.ref)
			return StreamOf(stream), err
		}},
		"GET /entries": {params: "space name before limit", serve: func(r *request) (any, error) {
			entries, err := c.Entries(r.Context(), r.ref, r.before, r.limit)
			return mapSlice(entries, EntryOf), err
		}},
		"GET /entry": {params: "space name position", serve: func(r *request) (any, error) {
			return c.EntryData(r.Context(), r.ref, r.position)
		}},
		"GET /epochs": {params: "space name limit", serve: func(r *request) (any, error) {
			starts, err := c.Epochs(r.Context(), r.ref, r.limit)
			return mapSlice(starts, EpochStartOf), err
		}},
		"GET /check": {params: "space name cursor", serve: func(r *request) (any, error) {
			verdict, err := c.Check(r.Context(), r.ref, r.query.Get("cursor"))
			if errors.Is(err, admin.ErrCursor) {
				return nil, badRequest("%v", err)
			}
			return VerdictOf(verdict), err
		}},
		"GET /activity": {serve: func(r *request) (any, error) {
			activity, err := c.Activity(r.Context())
			return ActivityOf(activity), err
		}},
		"GET /refusals": {serve: func(r *request) (any, error) {
			refusals, err := c.Refusals(r.Context())
			if err != nil {
				return nil, err
			}
			return omitKnown(r, mapSlice(refusals, RefusedOf))
		}},
		"POST /verify": {params: "space name", serve: func(r *request) (any, error) {
			return jobHandler[Verification]{verifyJob(c, r.ref), verifySlot, errVerifyRunning}, nil
		}},
		"GET /backups": {serve: func(r *request) (any, error) {
			backups, err := c.Backups(r.Context())
			return BackupsOf(backups), err
		}},
		"POST /backup": {params: "folder", serve: func(r *request) (any, error) {
			return jobHandler[Backup]{backupJob(c, r.query.Get("folder")), backupSlot, errBackupRunning}, nil
		}},
		"GET /changes": {serve: func(*request) (any, error) { return f, nil }},
	}
	maps.Copy(routes, eventRoutes(c))
	return routes
}

// maxTests limits concurrent self-tests, which listen on the network for seconds.
const maxTests = 2

func networkRoutes(c admin.Network) map[string]route {
	tests := make(chan struct{}, maxTests)
	return map[string]route{
		"GET /neighbourhood": {serve: func(r *request) (any, error) {
			status, err := c.Neighbourhood(r.Context())
			return NeighbourhoodOf(status), err
		}},
		"POST /selftest": {serve: func(r *request) (any, error) {
			select {
			case tests <- struct{}{}:
				defer func() { <-tests }()
			default:
				return nil, busy("a network test is already running: try again in a moment")
			}
			checks, err := c.SelfTest(r.Context())
			return mapSlice(checks, CheckOf), err
		}},
		"GET /ask": {params: "address", serve: func(r *request) (any, error) {
			check, err := c.Ask(r.Context(), r.query.Get("address"))
			return CheckOf(check), err
		}},
	}
}

func settingsRoutes(c admin.Settings) map[string]route {
	return map[string]route{
		"GET /settings": {serve: func(r *request) (any, error) {
			values, err := c.Settings(r.Context())
			return ValuesOf(values), err
		}},
		"POST /change": {serve: func(r *request) (any, error) {
			change, err := readBody[Change](r, "settings change", maxChange)
			if err != nil {
				return nil, err
			}
			message, err := c.Change(r.Context(), change.Console())
			if err != nil {
				return nil, &Refusal{Status: http.StatusConflict, Code: "change_refused", Message: err.Error()}
			}
			return Changed{message}, nil
		}},
		"GET /log": {serve: func(r *request) (any, error) {
			lines, err := c.Log(r.Context())
			return mapSlice(latest(lines), LogLineOf), err
		}},
	}
}

// maxLog limits the log text in a response, in bytes. It is ten times what the window
// shows, and stays below maxResponse after JSON escaping.
const maxLog = 2 << 20

// latest returns the newest lines that fit in maxLog.
func latest(lines []admin.LogLine) []admin.LogLine {
	size := 0
	for i, line := range slices.Backward(lines) {
		size += len(line.Text)
		if size > maxLog {
			return lines[i+1:]
		}
	}
	return lines
}
