package relay

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"hearth/relay/access"
	"hearth/relay/console"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/streamhttp"
)

type observer struct {
	logger       *slog.Logger
	metrics      *metrics
	changed      func()
	systemEvents *happenings
	refusals     refusalLog
	activity     activity
	waiting      atomic.Int64
}

var _ streamhttp.Observer = (*observer)(nil)

// Wrote implements [streamhttp.Observer].
func (o *observer) Wrote(ctx context.Context, v access.Visitor, ref store.Ref, w store.Written, bytes int, took time.Duration) {
	entries := w.Last - w.First + 1
	o.activity.recordWrite(time.Now(), client(v), v.Key, ref, int(entries), bytes)
	if w.Repeated {
		o.metrics.repeats.Inc()
	} else {
		o.metrics.writes.Inc()
		o.metrics.entriesWritten.Add(float64(entries))
		o.metrics.bytesWritten.Add(float64(bytes))
	}
	o.metrics.writeTime.Observe(took.Seconds())
	o.logger.LogAttrs(ctx, slog.LevelInfo, "write", slog.String("client", client(v)), slog.String("space", ref.Space),
		slog.String("stream", ref.Name), slog.Uint64("first", w.First), slog.Uint64("entries", entries),
		slog.Int("bytes", bytes), slog.Bool("repeated", w.Repeated), slog.Duration("took", took))
}

// Read implements [streamhttp.Observer].
func (o *observer) Read(ctx context.Context, v access.Visitor, ref store.Ref, p store.Page, bytes int, took time.Duration, err error) {
	o.activity.recordRead(time.Now(), client(v), v.Key, ref.Name)
	o.metrics.reads.Inc()
	o.metrics.entriesRead.Add(float64(p.Count))
	o.metrics.bytesRead.Add(float64(bytes))
	o.metrics.readTime.Observe(took.Seconds())
	attrs := []slog.Attr{
		slog.String("client", client(v)), slog.String("space", ref.Space), slog.String("stream", ref.Name),
		slog.Uint64("last", p.Last), slog.Int("entries", p.Count), slog.Int("bytes", bytes), slog.Duration("took", took),
	}
	if err != nil {
		attrs = append(attrs, slog.Any("broken_off", err))
	}
	o.logger.LogAttrs(ctx, slog.LevelInfo, "read", attrs...)
}

// Waiting implements [streamhttp.Observer].
func (o *observer) Waiting(delta int) {
	o.waiting.Add(int64(delta))
	o.changed()
}

// Waited implements [streamhttp.Observer].
func (o *observer) Waited(ctx context.Context, v access.Visitor, watched, differ int, took time.Duration) {
	o.activity.recordWait(time.Now(), client(v), v.Key)
	o.metrics.waits.Inc()
	o.logger.LogAttrs(ctx, slog.LevelDebug, "wait", slog.String("client", client(v)), slog.String("space", v.Space),
		slog.Int("watched", watched), slog.Int("differ", differ), slog.Duration("took", took))
}

// Refused implements [streamhttp.Observer].
func (o *observer) Refused(ctx context.Context, r streamhttp.Refusal) {
	out := console.Refusal{
		Code: string(r.Problem.Code), Status: r.Status, Message: r.Problem.Message,
		Action: console.Action(r.Action), Stream: r.Stream, Position: r.Position,
	}
	if r.Problem.Head != nil {
		out.Head = *r.Problem.Head
	}
	if r.Problem.Epoch != nil {
		out.Epoch = *r.Problem.Epoch
	}
	if r.Problem.Limit != nil {
		out.Limit = *r.Problem.Limit
	}
	o.recordRefusal(ctx, r.Visitor, out, r.Err)
}

// recordRefusal records a refusal. cause is logged and may hold details that the client
// did not receive.
func (o *observer) recordRefusal(ctx context.Context, v access.Visitor, r console.Refusal, cause error) {
	o.metrics.refusals.WithLabelValues(r.Code).Inc()
	level := slog.LevelInfo
	if r.Code == string(protocol.Internal) {
		level = slog.LevelError
	}
	r.Stream = truncateName(r.Stream) // client input: bounded here, quoted by the logger
	o.logger.LogAttrs(ctx, level, "refusal", slog.String("client", client(v)), slog.String("action", string(r.Action)),
		slog.String("stream", r.Stream), slog.String("code", r.Code), slog.Any("error", cause))
	now := time.Now()
	r.Space, r.Client, r.Key = v.Space, client(v), v.Key
	r.First, r.Last, r.Times = now, now, 1
	o.refusals.add(r)
	o.activity.recordRefusal(now, r)
	o.systemEvents.ReportRefusal(v, r.Code, string(r.Action), r.Stream)
	o.changed()
}

// clientAddr returns the client's IP address, or "" if it is unknown.
func client(v access.Visitor) string {
	if !v.Remote.IsValid() {
		return ""
	}
	return v.Remote.Unmap().String()
}

// truncateName shortens a stream name that exceeds the protocol's limit.
func truncateName(name string) string {
	if len(name) > protocol.MaxName {
		return strings.ToValidUTF8(name[:protocol.MaxName], "") + "…" // the cut may split a rune
	}
	return name
}
