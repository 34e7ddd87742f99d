package telemetry

import (
	"context"
	"log/slog"
	"time"

	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/store"
	"hearth/relay/streamhttp"
)

var _ streamhttp.Observer = (*Observer)(nil)

// Wrote implements [streamhttp.Observer].
func (o *Observer) Wrote(ctx context.Context, v access.Client, ref store.Ref, w store.Written, bytes int, took time.Duration) {
	entries := w.Last - w.First + 1
	o.activity.recordWrite(time.Now(), clientAddr(v), v.Key, ref, int(entries), bytes)
	v.Grant.AddTraffic(bytes)
	if !v.Owner {
		o.fetches.NoteAppend(v.Key, ref)
	}
	if w.Repeated {
		o.metrics.repeats.Inc()
	} else {
		o.metrics.writes.Inc()
		o.metrics.entriesWritten.Add(float64(entries))
		o.metrics.bytesWritten.Add(float64(bytes))
	}
	o.metrics.writeTime.Observe(took.Seconds())
	o.logger.LogAttrs(ctx, slog.LevelInfo, "write", slog.String("client", clientAddr(v)), slog.String("space", ref.Space),
		slog.String("stream", ref.Name), slog.Uint64("first", w.First), slog.Uint64("entries", entries),
		slog.Int("bytes", bytes), slog.Bool("repeated", w.Repeated), slog.Duration("took", took))
}

// Read implements [streamhttp.Observer].
func (o *Observer) Read(ctx context.Context, v access.Client, ref store.Ref, p store.Page, bytes int, took time.Duration, err error) {
	o.countRead(v, ref.Name, p.Count, bytes, took)
	o.metrics.entriesRead.Add(float64(p.Count))
	attrs := []slog.Attr{
		slog.String("client", clientAddr(v)), slog.String("space", ref.Space), slog.String("stream", ref.Name),
		slog.Uint64("last", p.Last), slog.Int("entries", p.Count), slog.Int("bytes", bytes), slog.Duration("took", took),
	}
	if err != nil {
		attrs = append(attrs, slog.Any("broken_off", err))
	}
	o.logger.LogAttrs(ctx, readLevel(p.Count, err), "read", attrs...)
}

// BlobTransferred records a put or get of a blob.
func (o *Observer) BlobTransferred(ctx context.Context, v access.Client, action streamhttp.Action, stream string, bytes int64) {
	v.Grant.AddTraffic(int(bytes))
	if action == streamhttp.Write {
		o.activity.recordWrite(time.Now(), clientAddr(v), v.Key, store.Ref{Space: v.Space, Name: stream}, 0, int(bytes))
		o.metrics.blobsPut.Inc()
		o.metrics.blobBytesPut.Add(float64(bytes))
	} else {
		o.activity.recordRead(time.Now(), clientAddr(v), v.Key, stream)
		o.metrics.blobsRead.Inc()
		o.metrics.blobBytesRead.Add(float64(bytes))
	}
	o.logger.LogAttrs(ctx, slog.LevelDebug, "blob", slog.String("client", clientAddr(v)), slog.String("action", string(action)),
		slog.String("space", v.Space), slog.String("stream", stream), slog.Int64("bytes", bytes))
}

// Waiting implements [streamhttp.Observer].
func (o *Observer) Waiting(delta int) {
	o.waiting.Add(int64(delta))
	o.changed()
}

// Waited implements [streamhttp.Observer].
func (o *Observer) Waited(ctx context.Context, v access.Client, watched, differ int, took time.Duration) {
	o.activity.recordWait(time.Now(), clientAddr(v), v.Key)
	o.metrics.waits.Inc()
	o.logger.LogAttrs(ctx, slog.LevelDebug, "wait", slog.String("client", clientAddr(v)), slog.String("space", v.Space),
		slog.Int("watched", watched), slog.Int("differ", differ), slog.Duration("took", took))
}

// Refused implements [streamhttp.Observer].
func (o *Observer) Refused(ctx context.Context, r streamhttp.Refusal) {
	out := admin.Refusal{
		Code: string(r.Problem.Code), Status: r.Status, Message: r.Problem.Message,
		Action: admin.Action(r.Action), Stream: r.Stream, Position: r.Position, HasCursor: r.HasCursor,
		Method: r.Method, Path: r.Path,
		Folder: r.UserAgent == admin.SyncUserAgent && r.Stream != "",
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
