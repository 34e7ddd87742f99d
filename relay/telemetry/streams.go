package telemetry

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"hearth/internal/data/seal"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/streamhttp"
)

// joinEntries is the number of entries that even a client that only writes may read: the key
// entry, and the first item, which shows the app. Such a read does not count as a fetch.
const joinEntries = 2

var _ streamhttp.Observer = (*Observer)(nil)

// isFolderSync reports whether the client is Hearth's folder sync rather than an app.
func isFolderSync(r *http.Request) bool { return r.UserAgent() == admin.SyncUserAgent }

// isDevice reports whether the client follows streams. Folder sync on the relay's computer does,
// although it sends the owner token.
func isDevice(r *http.Request, v access.Client) bool { return !v.Browses() || isFolderSync(r) }

// Wrote implements [streamhttp.Observer].
func (o *Observer) Wrote(r *http.Request, v access.Client, a store.Append, w store.Written, bytes int, took time.Duration) {
	entries := w.Last - w.First + 1
	o.activity.recordWrite(time.Now(), clientAddr(v), v.Key, a.Ref, int(entries), bytes)
	v.Grant.AddTraffic(bytes)
	if !v.Owner && !w.Repeated { // the relay also confirms a repeated batch of an earlier epoch
		o.fetches.NoteAppend(v.Key, a.Ref)
	}
	if w.Repeated {
		o.metrics.repeats.Inc()
	} else {
		o.metrics.writes.Inc()
		o.metrics.entriesWritten.Add(float64(entries))
		o.metrics.bytesWritten.Add(float64(bytes))
	}
	o.metrics.writeTime.Observe(took.Seconds())
	o.logger.LogAttrs(r.Context(), slog.LevelInfo, "write", slog.String("client", clientAddr(v)), slog.String("space", a.Space),
		slog.String("stream", a.Name), slog.Uint64("first", w.First), slog.Uint64("entries", entries),
		slog.Int("bytes", bytes), slog.Bool("repeated", w.Repeated), slog.Duration("took", took))

	if !isFolderSync(r) {
		return
	}
	o.synced(v, a.Ref)
	if a.Batch.First != nil {
		// Folder sync appends this way only after it has read everything. It never reads the entry
		// that ends a moved folder's stream, and would stay one behind for good.
		o.fetches.Note(v.Key, a.Ref, w.Stream, w.Last)
	}
}

// Read implements [streamhttp.Observer].
func (o *Observer) Read(r *http.Request, v access.Client, q store.Read, p store.Page, bytes int, took time.Duration, err error) {
	o.countRead(v, q.Name, p.Count, bytes, took)
	o.metrics.entriesRead.Add(float64(p.Count))
	attrs := []slog.Attr{
		slog.String("client", clientAddr(v)), slog.String("space", q.Space), slog.String("stream", q.Name),
		slog.Uint64("last", p.Last), slog.Int("entries", p.Count), slog.Int("bytes", bytes), slog.Duration("took", took),
	}
	if err != nil {
		attrs = append(attrs, slog.Any("broken_off", err))
	}
	o.logger.LogAttrs(r.Context(), readLevel(p.Count, err), "read", attrs...)

	joining := q.After == nil && q.Entries <= joinEntries
	keyLookup := r.Header.Get(seal.LookupHeader) != ""
	isFetch := isDevice(r, v) && !joining && !keyLookup
	if isFetch && err == nil {
		o.fetches.Note(v.Key, q.Ref, p.Stream, p.Last)
		o.noteCursor(r, v, q, p)
	}
	if q.After != nil && isFolderSync(r) {
		o.synced(v, q.Ref)
	}
}

// noteCursor records the cursor of a read, if it has one. It ignores a report of an epoch that the stream has not reached.
func (o *Observer) noteCursor(r *http.Request, v access.Client, q store.Read, p store.Page) {
	if q.After == nil {
		return
	}

	if report := r.Header.Get(protocol.StuckHeader); report != "" {
		epoch, err := strconv.ParseUint(report, 10, 32)
		if err == nil && epoch > 0 && uint32(epoch) <= p.Epoch {
			o.fetches.NoteStuck(v.Key, *q.After, uint32(epoch))
			return
		}
	}

	asks := p.Count > 0 && !isFolderSync(r) // folder sync reads every epoch
	o.fetches.NoteCursor(context.WithoutCancel(r.Context()), v.Key, q.Ref, *q.After, asks)
}

// Polled implements [streamhttp.Observer].
func (o *Observer) Polled(r *http.Request, v access.Client, ref store.Ref, c protocol.Cursor, head uint64) {
	if !isDevice(r, v) {
		return
	}

	if c.Seq == head { // any other cursor leads to a read, which also verifies its link
		o.fetches.NotePoll(v.Key, ref, c.Stream, head)
	}
	o.fetches.NoteCursor(r.Context(), v.Key, ref, c, false)
}

// BlobTransferred implements [streamhttp.Observer].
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
func (o *Observer) Refused(req *http.Request, r streamhttp.Refusal) {
	out := admin.Refusal{
		Code: r.Problem.Code, Status: r.Status, Message: r.Problem.Message,
		Action: admin.Action(r.Action), Stream: r.Stream, Position: r.Position, HasCursor: r.HasCursor,
		Method: req.Method, Path: req.URL.EscapedPath(),
		Folder: isFolderSync(req) && r.Stream != "",
	}
	if r.Problem.Head != nil {
		out.Head = *r.Problem.Head
	}
	if behind, ok := errors.AsType[*store.EpochBehindError](r.Err); ok {
		out.BatchEpoch = behind.Batch
	}
	if r.Problem.Epoch != nil {
		out.Epoch = *r.Problem.Epoch
	}
	if r.Problem.Limit != nil {
		out.Limit = *r.Problem.Limit
	}
	o.recordRefusal(req.Context(), r.Visitor, out, r.Err)
}
