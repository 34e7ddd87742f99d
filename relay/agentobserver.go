package relay

import (
	"context"
	"log/slog"
	"time"

	"hearth/relay/access"
	"hearth/relay/reflex"
	"hearth/relay/reflex/reflexhttp"
	"hearth/relay/reflex/reflexmcp"
	"hearth/relay/store"
)

// ToolCalled records an MCP tool call. Tools that write count as commands.
func (o *eventObserver) ToolCalled(ctx context.Context, v access.Visitor, c reflexmcp.Call) {
	ref := store.Ref{Space: v.Space, Name: c.Stream}
	result := commandOK
	if c.Rejection != nil {
		result = string(c.Rejection.Type)
	}
	o.logger.LogAttrs(ctx, slog.LevelInfo, "tool", slog.String("client", client(v)), slog.String("tool", c.Tool),
		slog.String("stream", truncateName(c.Stream)), slog.String("result", result), slog.Int("bytes", len(c.Result)), slog.Duration("took", c.Took))
	action := reflexhttp.Read
	switch {
	case !c.Reads:
		action = reflexhttp.Command
		o.Commanded(ctx, v, ref, reflex.CommandResult{OK: c.Rejection == nil, Outcome: c.Result, Rejection: c.Rejection}, len(c.Result), c.Took)
	case c.Rejection == nil && c.Stream != "":
		o.activity.recordRead(time.Now(), client(v), v.Key, c.Stream)
	}
	if c.Rejection != nil {
		o.Refused(ctx, reflexhttp.Refusal{Visitor: v, Action: action, Stream: c.Stream, Rejection: c.Rejection, Err: c.Err})
	}
}
