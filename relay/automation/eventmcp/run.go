package eventmcp

import (
	"context"
	"net/url"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/relay/automation"
)

// runTemplate describes the run resources (docs/apps/mcp.md, "Runs as resources").
var runTemplate = &mcp.ResourceTemplate{
	Name: "run", Title: "Rule run", URITemplate: scheme + "{tenant_id}/{stream_id}/runs/{run_id}", MIMEType: "application/json",
	Description: "The status, attempts, errors and steps of a run. Subscribe to be notified of changes. " +
		"tenant_id is your space; list_runs returns run IDs.",
}

const scheme = "reflexr://"

// runURI is the parsed URI of a run.
type runURI struct {
	space, stream, run string
}

func (r runURI) String() string {
	return scheme + url.PathEscape(r.space) + "/" + url.PathEscape(r.stream) + "/runs/" + url.PathEscape(r.run)
}

// parseURI accepts only the canonical spelling, because the SDK matches notifications to
// subscriptions by URI.
func parseURI(uri string) (r runURI, ok bool) {
	rest, ok := strings.CutPrefix(uri, scheme)
	parts := strings.Split(rest, "/")
	if !ok || len(parts) != 4 || parts[2] != "runs" {
		return r, false
	}
	for i, to := range []*string{&r.space, &r.stream, nil, &r.run} {
		text, err := url.PathUnescape(parts[i])
		if err != nil {
			return r, false
		}
		if to != nil {
			*to = text
		}
	}
	return r, r.String() == uri
}

// findRun returns the run at uri. Runs in other spaces are not found.
func (h *Handler) findRun(ctx context.Context, s *mcp.ServerSession, uri string) (*call, runURI, automation.Run, error) {
	c, err := callOf(ctx)
	if err != nil {
		return nil, runURI{}, automation.Run{}, err
	}
	ref, ok := parseURI(uri)
	if !ok || ref.space != c.client.Space {
		return nil, ref, automation.Run{}, mcp.ResourceNotFoundError(uri)
	}
	run, err := h.options.Service.Run(ctx, callerOf(c, s), ref.stream, ref.run, false)
	if err != nil {
		if r := automation.Reject(err); r.Type != automation.NotFound && r.Type != automation.ValidationFailed {
			return nil, ref, run, h.recordError(ctx, Call{Tool: "resources/read", Stream: ref.stream}, err)
		}
		return nil, ref, run, mcp.ResourceNotFoundError(uri)
	}
	return c, ref, run, nil
}

// readRun serves a run as a resource.
func (h *Handler) readRun(ctx context.Context, req *mcp.ReadResourceRequest) (*mcp.ReadResourceResult, error) {
	_, _, run, err := h.findRun(ctx, req.Session, req.Params.URI)
	if err != nil {
		return nil, err
	}
	text, err := automation.PlainJSON(run)
	if err != nil {
		return nil, err
	}
	return &mcp.ReadResourceResult{
		Contents:   []*mcp.ResourceContents{{URI: req.Params.URI, Text: string(text)}},
		CacheScope: "private", // other clients may be in another space
	}, nil
}
