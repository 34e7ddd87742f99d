// Package telemetry records served requests in the log, the Prometheus metrics
// and the activity and refusal lists. It never records the contents of entries.
package telemetry

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/systemevents"
	"hearth/relay/telemetry/fetches"
)

// Observer records the requests of all APIs. It is safe for concurrent use.
type Observer struct {
	store        Store
	fetches      *fetches.Table
	synced       func(access.Client, store.Ref)
	logger       *slog.Logger
	metrics      *metrics
	changed      func()
	systemEvents *systemevents.Publisher
	refusals     refusalLog
	activity     activity
	exposure     atomic.Pointer[string]
	forwarder    atomic.Bool  // a request has come through a local forwarder
	waiting      atomic.Int64 // long polls in progress
	following    atomic.Int64 // open WebSockets

	refusalFile   string
	savedRefusals uint64 // the refusal count at the last save
	saveFailed    bool
}

// Store supplies the totals for the storage metrics, and the details of refusals.
type Store interface {
	Totals(ctx context.Context) (store.Totals, error)
	BlobStreams(ctx context.Context) ([]blobstore.Usage, error)
	Heads(ctx context.Context, space string, names []string) ([]store.State, error)
	Quota(space string) (limit, used uint64, ok bool)
}

// New returns an Observer for the store s in the data folder dir. It reports fetches and refusals
// to table, and refusals to events. It calls synced for folder sync's appends and its reads after
// a cursor, and changed when the window should refresh.
func New(dir string, s Store, table *fetches.Table, synced func(access.Client, store.Ref), events *systemevents.Publisher, logger *slog.Logger, changed func()) *Observer {
	o := &Observer{store: s, fetches: table, synced: synced, logger: logger, metrics: newMetrics(), changed: changed, systemEvents: events}
	o.refusalFile = filepath.Join(dir, refusalFileName)
	o.refusals.load(SavedRefusals(dir, logger))
	o.registerGauges(dir, s)
	return o
}

// LongPolls returns the number of long polls in progress.
func (o *Observer) LongPolls() int { return int(o.waiting.Load()) }

// Activity returns the client activity of the last hour.
func (o *Observer) Activity() admin.Activity { return o.activity.snapshot(time.Now()) }

// NoActivity returns an hour without activity that ends now.
func NoActivity() admin.Activity { return new(activity).snapshot(time.Now()) }

// StreamHour returns a stream's batches per minute for the hour up to now.
func (o *Observer) StreamHour(now time.Time, ref store.Ref) admin.Hour {
	return o.activity.streamHour(now, ref)
}

// Refusals returns the recent refusals, newest first.
func (o *Observer) Refusals() []admin.Refusal { return o.refusals.recent() }

// LastRefusal returns the latest refusal with a code, even if the list has dropped it, or the zero
// value. Only [protocol.QuotaExceeded] takes a space.
func (o *Observer) LastRefusal(code protocol.Code, space string) admin.Refusal {
	return o.refusals.last(kind{string(code), space})
}

// RefusalCount returns the number of refusals since startup.
func (o *Observer) RefusalCount() uint64 { return o.refusals.count() }

// countRead counts a page of entries or events. An empty page is a poll, and like a long poll no
// traffic of the key.
func (o *Observer) countRead(v access.Client, stream string, count, bytes int, took time.Duration) {
	o.activity.recordRead(time.Now(), clientAddr(v), v.Key, stream)
	if count > 0 {
		v.Grant.AddTraffic(bytes)
	}
	o.metrics.reads.Inc()
	o.metrics.bytesRead.Add(float64(bytes))
	o.metrics.readTime.Observe(took.Seconds())
}

// readLevel returns the log level for a page of count entries. Logging each poll would keep the disk awake.
func readLevel(count int, err error) slog.Level {
	if count == 0 && err == nil {
		return slog.LevelDebug
	}
	return slog.LevelInfo
}

// clientAddr returns the client's IP address, or "" if it is unknown.
func clientAddr(v access.Client) string {
	if !v.Remote.IsValid() {
		return ""
	}
	return v.Remote.Unmap().String()
}

// truncateName shortens a stream name that exceeds the protocol's limit. Such a name may be
// a misplaced key.
func truncateName(name string) string {
	if len(name) > protocol.MaxName {
		return access.Redact(escape.Truncate(name, protocol.MaxName)) + "…"
	}
	return name
}
