package reflexhttp

import (
	"context"
	"math"

	"hearth/relay/reflex"
)

// Query parameters for runs and dead letters.
const (
	paramRule       = "rule"
	paramScope      = "scope"
	paramStatus     = "status"
	paramHeld       = "held"
	paramCheckpoint = "checkpoint"
)

// runs lists the runs of a stream, newest first (contract, "REST").
func (x *request) runs() error {
	q := parseQuery(x.r.URL.RawQuery, paramRule, paramScope, paramStatus, paramHeld, paramBefore, paramLimit)
	filter := reflex.RunQuery{Rule: q.text(paramRule), Scope: q.text(paramScope), Status: q.values[paramStatus], Held: q.flag(paramHeld, "true")}
	filter.Before, filter.Limit = q.pagination(reflex.MaxRuns)
	if err := q.err(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c reflex.Caller) (any, uint64, error) {
		page, err := x.handler.options.Service.Runs(ctx, c, x.stream, filter)
		return page.Runs, page.Next, err
	})
}

// run responds with a run and its attempts (contract, "REST").
func (x *request) run() error {
	q := parseQuery(x.r.URL.RawQuery, paramCheckpoint)
	whole := q.flag(paramCheckpoint, "whole")
	if err := q.err(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c reflex.Caller) (any, uint64, error) {
		run, err := x.handler.options.Service.Run(ctx, c, x.stream, x.name, whole)
		return run, 0, err
	})
}

// deadLetters lists the dead letters of a stream, newest first (contract, "REST").
func (x *request) deadLetters() error {
	q := parseQuery(x.r.URL.RawQuery, paramRule, paramBefore, paramLimit)
	filter := reflex.LetterQuery{Rule: q.text(paramRule)}
	filter.Before, filter.Limit = q.pagination(reflex.MaxRuns)
	if err := q.err(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c reflex.Caller) (any, uint64, error) {
		page, err := x.handler.options.Service.Letters(ctx, c, x.stream, filter)
		return page.Letters, page.Next, err
	})
}

// stretch returns which part of a list is wanted that has the newest first: what lies
// before a number, 0 for the newest, and how many of it, 0 if nobody says.
func (q *query) pagination(limit uint64) (from uint64, wanted int) {
	return q.number(paramBefore, 1, math.MaxInt64), int(q.number(paramLimit, 1, limit))
}

// text returns a parameter that says something; empty if it is not given.
func (q *query) text(name string) string {
	text, given := q.one(name)
	if given && text == "" {
		q.refuse(name, "string_too_short", "says nothing: leave it out for all of them")
	}
	return text
}

// flag says whether a parameter is given that can only say one thing.
func (q *query) flag(name, only string) bool {
	text, given := q.one(name)
	if given && text != only {
		q.refuse(name, "value_error", "takes only %s, not %.40q", only, text)
	}
	return given
}
