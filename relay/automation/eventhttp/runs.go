package eventhttp

import (
	"context"

	"hearth/relay/automation"
)

// Query parameters for runs and dead letters.
const (
	paramRule       = "rule"
	paramScope      = "scope"
	paramStatus     = "status"
	paramHeld       = "held"
	paramCheckpoint = "checkpoint"
)

// runs lists the runs of a stream, newest first (docs/protocol/events.md, "Rules and runs").
func (x *request) runs() error {
	q := parseQuery(x.r.URL.RawQuery, paramRule, paramScope, paramStatus, paramHeld, paramBefore, paramLimit)
	filter := automation.RunQuery{Rule: q.text(paramRule), Scope: q.text(paramScope), Status: q.Values[paramStatus], Held: q.flag(paramHeld, "true")}
	filter.Before, filter.Limit = q.pagination(automation.MaxRuns)
	if err := q.rejection(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		page, err := x.handler.options.Service.Runs(ctx, c, x.stream, filter)
		return page.Runs, page.Next, err
	})
}

// run responds with a run and its attempts (docs/protocol/events.md, "Rules and runs").
func (x *request) run() error {
	q := parseQuery(x.r.URL.RawQuery, paramCheckpoint)
	whole := q.flag(paramCheckpoint, "whole")
	if err := q.rejection(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		run, err := x.handler.options.Service.Run(ctx, c, x.stream, x.name, whole)
		return run, 0, err
	})
}

// deadLetters lists the dead letters of a stream, newest first (docs/protocol/events.md, "Rules and runs").
func (x *request) deadLetters() error {
	q := parseQuery(x.r.URL.RawQuery, paramRule, paramBefore, paramLimit)
	filter := automation.DeadLetterQuery{Rule: q.text(paramRule)}
	filter.Before, filter.Limit = q.pagination(automation.MaxRuns)
	if err := q.rejection(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		page, err := x.handler.options.Service.DeadLetters(ctx, c, x.stream, filter)
		return page.DeadLetters, page.Next, err
	})
}
