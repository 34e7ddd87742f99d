package eventhttp

import (
	"errors"
	"net/http"
	"strings"

	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/httpkit"
)

type endpoint struct {
	serve  func(*request) error
	action Action
}

// routes lists the routes of reflexr.v1 and Hearth's extensions for workers, rule history,
// types and schemas (docs/protocol/events.md, docs/protocol/workers.md).
var routes = map[string]endpoint{
	"GET /streams/{stream_id}/live":                      {(*request).live, Follow},
	"POST /streams/{stream_id}/commands":                 {(*request).command, Command},
	"GET /streams/{stream_id}/events":                    {(*request).read, Read},
	"POST /streams/{stream_id}/events":                   {(*request).publish, Publish},
	"GET /streams/{stream_id}/rules":                     {(*request).ruleStatuses, Read},
	"POST /streams/{stream_id}/rules/test":               {(*request).dryRun, Read},
	"GET /streams/{stream_id}/rules/{name}/explain":      {(*request).explain, Read},
	"GET /streams/{stream_id}/runs":                      {(*request).runs, Read},
	"GET /streams/{stream_id}/runs/{run_id}":             {(*request).run, Read},
	"GET /streams/{stream_id}/dead-letters":              {(*request).deadLetters, Read},
	"POST /streams/{stream_id}/claims":                   {(*request).claim, Work},
	"POST /streams/{stream_id}/runs/{run_id}/heartbeat":  {report(automation.DecodeHeartbeat), Work},
	"POST /streams/{stream_id}/runs/{run_id}/checkpoint": {report(automation.DecodeCheckpoint), Work},
	"POST /streams/{stream_id}/runs/{run_id}/complete":   {report(automation.DecodeCompletion), Work},
	"POST /streams/{stream_id}/runs/{run_id}/fail":       {report(automation.DecodeBreakdown), Work},

	"POST /definitions":         {(*request).applyDefinitions, Command},
	"GET /rules":                {(*request).rules, Read},
	"GET /rules/{name}":         {(*request).rule, Read},
	"GET /rules/{name}/backlog": {(*request).backlog, Read},
	"GET /rules/{name}/history": {(*request).ruleHistory, Read},
	"GET /watched-streams":      {(*request).watchedStreams, Read},
	"GET /runs":                 {(*request).allRuns, Read},
	"GET /dead-letters":         {(*request).allDeadLetters, Read},
	"GET /schedules":            {(*request).schedules, Read},
	"GET /types":                {(*request).types, Other},
	"GET /types/{name}":         {(*request).getType, Other},
	"PUT /types/{name}":         {(*request).putType, Other},
	"DELETE /types/{name}":      {(*request).dropType, Other},
	"GET /schemas":              {(*request).schemas, Other},
	"GET /schemas/{name}":       {(*request).schemaFile, Other},
	"GET /openapi.json":         {(*request).document, Other},
}

var router = httpkit.NewRouter(Prefix, routes)

// IsDryRun reports whether the POST r only tests a rule.
func IsDryRun(r *http.Request) bool { return isStreamRoute(r, "/rules/test") }

// IsClaim reports whether the POST r is a worker's claim, which waits for a run.
func IsClaim(r *http.Request) bool { return isStreamRoute(r, "/claims") }

func isStreamRoute(r *http.Request, suffix string) bool {
	return strings.HasPrefix(r.URL.Path, Prefix+"/streams/") && strings.HasSuffix(r.URL.Path, suffix)
}

// routeRejection converts a routing error to a rejection. Other errors are unchanged.
func routeRejection(w http.ResponseWriter, err error) error {
	switch {
	case httpkit.SetAllow(w, err):
		return &automation.Rejection{Type: automation.MethodNotAllowed, Message: err.Error()}
	case errors.Is(err, httpkit.ErrNotFound), errors.Is(err, httpkit.ErrBadPath):
		return &automation.Rejection{Type: automation.NotFound, Message: err.Error(), Entity: "path", Cause: cause.Of(err)}
	}
	return err
}
