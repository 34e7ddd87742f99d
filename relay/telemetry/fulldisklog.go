package telemetry

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// LimitFullDiskLog returns a logger that repeats each message about a full disk only once a minute.
// The log may be a file on that disk, where retrying devices and rules would use up the floor.
// It also adds the hints of errors, which the handler of an embedding program does not know.
func LimitFullDiskLog(logger *slog.Logger) *slog.Logger {
	return slog.New(fullDiskHandler{logger.Handler(), new(sync.Map)})
}

type fullDiskHandler struct {
	slog.Handler
	limits *sync.Map // a *rate.Sometimes for each message; messages are constants
}

func (h fullDiskHandler) Handle(ctx context.Context, r slog.Record) (err error) {
	full := reportsFullDisk(r)
	r = withHints(r)
	if !full {
		return h.Handler.Handle(ctx, r)
	}

	limit, _ := h.limits.LoadOrStore(r.Message, &rate.Sometimes{Interval: time.Minute})
	limit.(*rate.Sometimes).Do(func() { err = h.Handler.Handle(ctx, r) })
	return err
}

func (h fullDiskHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return fullDiskHandler{h.Handler.WithAttrs(attrs), h.limits}
}

func withHints(r slog.Record) slog.Record {
	hinted := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	for a := range r.Attrs {
		hinted.AddAttrs(cause.LogAttr(nil, a))
	}
	return hinted
}

func reportsFullDisk(r slog.Record) (full bool) {
	r.Attrs(func(a slog.Attr) bool {
		switch a.Key {
		case "code", "result":
			full = a.Value.String() == string(protocol.StorageFull)
		case "error":
			err, _ := a.Value.Any().(error)
			full = cause.Has[*store.FullError](err)
		}
		return !full
	})
	return full
}
