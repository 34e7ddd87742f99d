package eventhttp

import (
	"context"

	"hearth/relay/automation"
)

// Query parameters for runs and dead letters.
const (
	paramID         = "id"
	paramRule       = "rule"
	paramScope      = "scope"
	paramStatus     = "status"
	paramHeld       = "held"
	paramCheckpoint = "checkpoint"
)

// runs lists the runs of a stream, newest first (docs/protocol/events.md, "Rules and runs").
func (x *request) runs() error {
	return x.listRuns(func(ctx context.Context, c automation.Caller, q automation.RunQuery) (automation.RunPage, error) {
		return x.handler.options.Service.Runs(ctx, c, x.stream, q)
	})
}

// allRuns lists the runs of all streams.
func (x *request) allRuns() error { return x.listRuns(x.handler.options.Service.AllRuns) }

func (x *request) listRuns(list func(context.Context, automation.Caller, automation.RunQuery) (automation.RunPage, error)) error {
	q := parseQuery(x.r.URL.RawQuery, paramID, paramRule, paramScope, paramStatus, paramHeld, paramBefore, paramLimit)
	filter := automation.RunQuery{
		ID: q.text(paramID), Rule: q.text(paramRule), Scope: q.text(paramScope), Status: q.Values[paramStatus], Held: q.flag(paramHeld, "true"),
	}
	filter.Before, filter.Limit = q.pagination(automation.MaxRuns)
	if err := q.rejection(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		page, err := list(ctx, c, filter)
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
	return x.listDeadLetters(func(ctx context.Context, c automation.Caller, q automation.DeadLetterQuery) (automation.DeadLetterPage, error) {
		return x.handler.options.Service.DeadLetters(ctx, c, x.stream, q)
	})
}

// allDeadLetters lists the dead letters of all streams.
func (x *request) allDeadLetters() error {
	return x.listDeadLetters(x.handler.options.Service.AllDeadLetters)
}

func (x *request) listDeadLetters(list func(context.Context, automation.Caller, automation.DeadLetterQuery) (automation.DeadLetterPage, error)) error {
	q := parseQuery(x.r.URL.RawQuery, paramRule, paramBefore, paramLimit)
	filter := automation.DeadLetterQuery{Rule: q.text(paramRule)}
	filter.Before, filter.Limit = q.pagination(automation.MaxRuns)
	if err := q.rejection(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		page, err := list(ctx, c, filter)
		return page.DeadLetters, page.Next, err
	})
}
