package telemetry

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// automationObserver overrides Refused, whose signature differs between the two
// observer interfaces.
type automationObserver struct{ *Observer }

// Automation returns o as an observer of reflexr.v1 requests.
func (o *Observer) Automation() eventhttp.Observer { return automationObserver{o} }

// Published implements [eventhttp.Observer].
func (o *Observer) Published(ctx context.Context, v access.Client, ref store.Ref, events []store.Published, bytes int, took time.Duration) {
	if len(events) == 0 {
		return // empty request
	}
	added := 0
	for _, e := range events {
		if !e.Duplicate {
			added++
		}
	}
	o.countPublished(v, ref, len(events), added, bytes, took)
	o.logger.LogAttrs(ctx, slog.LevelInfo, "publish", slog.String("client", clientAddr(v)), slog.String("space", ref.Space),
		slog.String("stream", ref.Name), slog.Uint64("last", events[len(events)-1].Seq), slog.Int("events", len(events)),
		slog.Int("duplicates", len(events)-added), slog.Int("bytes", bytes), slog.Duration("took", took))
}

// countPublished counts published events, of which added were not duplicates.
func (o *Observer) countPublished(v access.Client, ref store.Ref, events, added, bytes int, took time.Duration) {
	o.activity.recordWrite(time.Now(), clientAddr(v), v.Key, ref, events, bytes)
	v.Grant.AddTraffic(bytes)
	o.metrics.eventsPublished.Add(float64(added))
	o.metrics.eventDuplicates.Add(float64(events - added))
	o.metrics.writeTime.Observe(took.Seconds())
}

// commandOK is the result label of accepted commands.
const commandOK = "ok"

// outcomePublished is the outcome type of publish commands.
const outcomePublished = "published"

// Commanded implements [eventhttp.Observer].
func (o *Observer) Commanded(ctx context.Context, v access.Client, ref store.Ref, r automation.CommandResult, bytes int, took time.Duration) {
	result := commandOK
	if r.Rejection != nil {
		result = string(r.Rejection.Type)
	}
	o.metrics.commands.WithLabelValues(result).Inc()
	var p automation.Published
	if r.OK && json.Unmarshal(r.Outcome, &p) == nil && p.Type == outcomePublished {
		added := 1
		if p.Duplicate {
			added = 0
		}
		o.countPublished(v, ref, 1, added, bytes, took)
	}
	o.logger.LogAttrs(ctx, slog.LevelInfo, "command", slog.String("client", clientAddr(v)), slog.String("space", ref.Space),
		slog.String("stream", truncateName(ref.Name)), slog.String("result", result), slog.Int("bytes", bytes), slog.Duration("took", took))
}

// Paged implements [eventhttp.Observer].
func (o *Observer) Paged(ctx context.Context, v access.Client, ref store.Ref, p automation.Page, bytes int, took time.Duration, err error) {
	o.countRead(v, ref.Name, p.Count, bytes, took)
	o.metrics.eventsRead.Add(float64(p.Count))
	attrs := []slog.Attr{
		slog.String("client", clientAddr(v)), slog.String("space", ref.Space), slog.String("stream", ref.Name),
		slog.Int("events", p.Count), slog.Int("bytes", bytes), slog.Duration("took", took),
	}
	if err != nil {
		attrs = append(attrs, slog.Any("broken_off", err))
	}
	o.logger.LogAttrs(ctx, readLevel(p.Count, err), "read events", attrs...)
}

// Following implements [eventhttp.Observer].
func (o *Observer) Following(ctx context.Context, v access.Client, ref store.Ref) {
	o.following.Add(1)
	o.activity.recordFollow(time.Now(), clientAddr(v), v.Key, ref.Name)
	o.logger.LogAttrs(ctx, slog.LevelInfo, "follow", slog.String("client", clientAddr(v)), slog.String("space", ref.Space),
		slog.String("stream", ref.Name))
	o.changed()
}

// Followed implements [eventhttp.Observer].
func (o *Observer) Followed(ctx context.Context, v access.Client, ref store.Ref, events uint64, code int, took time.Duration) {
	o.following.Add(-1)
	o.metrics.eventsSent.Add(float64(events))
	o.logger.LogAttrs(ctx, slog.LevelInfo, "followed", slog.String("client", clientAddr(v)), slog.String("space", ref.Space),
		slog.String("stream", ref.Name), slog.Uint64("events", events), slog.Int("close", code), slog.Duration("took", took))
	o.changed()
}

// eventActions maps reflexr.v1 actions to those of package admin.
var eventActions = map[eventhttp.Action]admin.Action{
	eventhttp.Publish: admin.ActionWrite,
	eventhttp.Command: admin.ActionWrite,
	eventhttp.Read:    admin.ActionRead,
	eventhttp.Follow:  admin.ActionFollow,
	eventhttp.Work:    admin.ActionWrite,
	eventhttp.Other:   admin.ActionOther,
}

// Refused implements [eventhttp.Observer].
func (o automationObserver) Refused(ctx context.Context, r eventhttp.Refusal) {
	out := admin.Refusal{
		Code: protocol.Code(r.Rejection.Type), Status: r.Rejection.Type.Status(), Message: r.Rejection.Message, Cause: r.Rejection.Cause,
		Action: eventActions[r.Action], Stream: r.Stream, Hook: r.Hook, Limit: uint64(r.Rejection.Limit),
		Method: r.Method, Path: r.Path,
	}
	// The owner sees the guard's code, which is more specific than the rejection.
	if e, ok := errors.AsType[*guard.RefusedError](r.Err); ok {
		out.Code = e.Code
	}
	o.recordRefusal(ctx, r.Visitor, out, r.Err)
}

// ToolCalled records an MCP tool call. Tools that write count as commands.
func (o *Observer) ToolCalled(ctx context.Context, v access.Client, c eventmcp.Call) {
	ref := store.Ref{Space: v.Space, Name: c.Stream}
	result := commandOK
	if c.Rejection != nil {
		result = string(c.Rejection.Type)
	}
	o.logger.LogAttrs(ctx, slog.LevelInfo, "tool", slog.String("client", clientAddr(v)), slog.String("tool", c.Tool),
		slog.String("stream", truncateName(c.Stream)), slog.String("result", result), slog.Int("bytes", len(c.Result)), slog.Duration("took", c.Took))
	action := eventhttp.Read
	switch {
	case !c.Reads:
		action = eventhttp.Command
		o.Commanded(ctx, v, ref, automation.CommandResult{OK: c.Rejection == nil, Outcome: c.Result, Rejection: c.Rejection}, len(c.Result), c.Took)
	case c.Rejection == nil && c.Stream != "":
		o.activity.recordRead(time.Now(), clientAddr(v), v.Key, c.Stream)
		v.Grant.AddTraffic(len(c.Result))
	}
	if c.Rejection != nil {
		o.Automation().Refused(ctx, eventhttp.Refusal{
			Visitor: v, Action: action, Stream: c.Stream, Rejection: c.Rejection, Err: c.Err,
			Method: http.MethodPost, Path: eventmcp.Path,
		})
	}
}
