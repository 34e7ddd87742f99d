package eventhttp

import (
	"context"
	"encoding/json"
	"math"
	"time"

	"hearth/relay/automation"
)

const (
	// paramBefore is the pagination parameter of lists sorted newest first.
	paramBefore = "before"

	// maxVersions limits a page of rule versions. Each may have 64 KiB of definition and
	// 64 KiB of provenance.
	maxVersions = automation.DefaultRuns
)

// rules lists the installed rules (docs/protocol/events.md, "Rules and runs").
func (x *request) rules() error {
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		list, err := x.handler.options.Service.Rules(ctx, c)
		items := make([]json.RawMessage, len(list))
		for i, r := range list {
			items[i] = r.Rule
		}
		return items, 0, err
	})
}

// rule responds with the newest version of a rule.
func (x *request) rule() error {
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		r, err := x.handler.options.Service.Rule(ctx, c, x.name)
		return r, 0, err
	})
}

// ruleHistory lists the versions of a rule, newest first.
func (x *request) ruleHistory() error {
	q := parseQuery(x.r.URL.RawQuery, paramBefore, paramLimit)
	from, limit := q.pagination(maxVersions)
	if err := q.rejection(); err != nil {
		return err
	}
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		list, err := x.handler.options.Service.RuleHistory(ctx, c, x.name, from, limit)
		next := uint64(0)
		if n := len(list); n > 0 && list[n-1].Version > 1 {
			next = list[n-1].Version
		}
		return list, next, err
	})
}

// watchedStreams lists the streams that may have automation state.
func (x *request) watchedStreams() error {
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		list, err := x.handler.options.Service.WatchedStreams(ctx, c)
		return list, 0, err
	})
}

// ruleStatuses lists the status of each rule in a stream (docs/protocol/events.md, "Rules and runs").
func (x *request) ruleStatuses() error {
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		list, err := x.handler.options.Service.RuleStatuses(ctx, c, x.stream, "")
		return list, 0, err
	})
}

// backlog counts the events that wait for a disabled rule.
func (x *request) backlog() error {
	var b automation.Backlog
	err := x.untilShutdown(func(ctx context.Context) (err error) {
		b, err = x.handler.options.Service.Backlog(ctx, callerOf(x.client), x.name, nil)
		return err
	})
	if err != nil {
		return err
	}
	return x.respondLarge(b)
}

// explain reports how a rule evaluated an event.
func (x *request) explain() error {
	q := parseQuery(x.r.URL.RawQuery, "seq")
	seq := q.Uint("seq", 0, 1, math.MaxInt64)
	if !q.Values.Has("seq") {
		q.Fail("seq", "missing", "is required")
	}
	if err := q.rejection(); err != nil {
		return err
	}
	var e automation.Explanation
	err := x.untilShutdown(func(ctx context.Context) (err error) {
		e, err = x.handler.options.Service.Inspector().Explain(ctx, callerOf(x.client), x.stream, x.name, seq)
		return err
	})
	if err != nil {
		return err
	}
	return x.respondLarge(e)
}

// dryRun evaluates a rule against a stream's history without side effects.
func (x *request) dryRun() error {
	params, body, err := readJSON(x, automation.DecodeDryRun)
	if err != nil {
		return err
	}
	defer body.Release()
	var r automation.DryRunResult
	err = x.untilShutdown(func(ctx context.Context) (err error) {
		r, err = x.handler.options.Service.Inspector().DryRun(ctx, callerOf(x.client), x.stream, params)
		return err
	})
	if err != nil {
		return err
	}
	return x.respondLarge(r)
}

// schedules lists the schedules and their ticks (docs/protocol/events.md, "Rules and runs").
func (x *request) schedules() error {
	return x.respondPage(func(ctx context.Context, c automation.Caller) (any, uint64, error) {
		list, err := x.handler.options.Service.Schedules(ctx, c, time.Now())
		return list, 0, err
	})
}

// applyDefinitions creates or updates rules and schedules atomically.
func (x *request) applyDefinitions() error {
	body, err := x.body(maxBody)
	if err != nil {
		return err
	}
	defer body.Release()
	definitions, err := automation.DecodeDefinitions(body.Bytes)
	if err != nil {
		return err
	}
	applied, err := x.handler.options.Service.Apply(x.r.Context(), callerOf(x.client), definitions)
	if err != nil {
		return err
	}
	return x.respondLarge(applied)
}
