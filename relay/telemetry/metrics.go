package telemetry

import (
	"context"
	"net/http"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"hearth/internal/data/diskspace"
	"hearth/relay/admin/problem"
	"hearth/relay/automation"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// metrics holds the Prometheus metrics. No label names a stream or a client, so
// cardinality is bounded.
type metrics struct {
	registry                      *prometheus.Registry
	writes, repeats, reads, waits prometheus.Counter
	entriesWritten, entriesRead   prometheus.Counter
	bytesWritten, bytesRead       prometheus.Counter
	eventsPublished, eventsRead   prometheus.Counter
	eventsSent, eventDuplicates   prometheus.Counter
	blobsPut, blobsRead           prometheus.Counter
	blobBytesPut, blobBytesRead   prometheus.Counter
	commands                      *prometheus.CounterVec
	refusals                      *prometheus.CounterVec
	writeTime, readTime           prometheus.Histogram
}

// latencyBuckets are in seconds and range from less than one commit to a client timeout.
var latencyBuckets = []float64{0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30}

func newMetrics() *metrics {
	m := &metrics{registry: prometheus.NewRegistry()}
	m.writes = m.counter("writes_total", "Batches written.")
	m.repeats = m.counter("repeats_total", "Duplicate batches that were not written again.")
	m.reads = m.counter("reads_total", "Pages read.")
	m.waits = m.counter("waits_total", "Long polls answered.")
	m.entriesWritten = m.counter("entries_written_total", "Entries written.")
	m.entriesRead = m.counter("entries_read_total", "Entries read.")
	m.bytesWritten = m.counter("bytes_written_total", "Bytes of batch request bodies.")
	m.bytesRead = m.counter("bytes_read_total", "Bytes of pages sent.")
	m.eventsPublished = m.counter("events_published_total", "Events appended.")
	m.eventDuplicates = m.counter("event_duplicates_total", "Events skipped because their ID already existed.")
	m.eventsRead = m.counter("events_read_total", "Events read in pages.")
	m.eventsSent = m.counter("events_sent_total", "Events sent over WebSockets, counted when the socket closes.")
	m.blobsPut = m.counter("blob_puts_total", "Blobs stored.")
	m.blobsRead = m.counter("blob_gets_total", "Blobs and ranges of blobs sent.")
	m.blobBytesPut = m.counter("blob_bytes_written_total", "Bytes of blobs stored.")
	m.blobBytesRead = m.counter("blob_bytes_read_total", "Bytes of blobs sent.")
	m.commands = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "hearth", Name: "commands_total", Help: "Commands by result: ok or the rejection type.",
	}, []string{"result"})
	m.commands.WithLabelValues(commandOK)
	m.refusals = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "hearth", Name: "refusals_total", Help: "Refusals by code.",
	}, []string{"code"})
	// Create all series at zero, so that the first occurrence shows as an increase.
	for _, code := range protocol.Codes() {
		m.refusals.WithLabelValues(string(code))
	}
	for _, reason := range automation.RejectionTypes() {
		m.refusals.WithLabelValues(string(reason))
		m.commands.WithLabelValues(string(reason))
	}
	m.writeTime = m.histogram("write_seconds", "Time from receiving a complete request body to the store's result.")
	m.readTime = m.histogram("read_seconds", "Time to read a page from the store.")
	m.registry.MustRegister(m.commands, m.refusals, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

func (m *metrics) counter(name, help string) prometheus.Counter {
	c := prometheus.NewCounter(prometheus.CounterOpts{Namespace: "hearth", Name: name, Help: help})
	m.registry.MustRegister(c)
	return c
}

func (m *metrics) histogram(name, help string) prometheus.Histogram {
	h := prometheus.NewHistogram(prometheus.HistogramOpts{Namespace: "hearth", Name: name, Help: help, Buckets: latencyBuckets})
	m.registry.MustRegister(h)
	return h
}

func (m *metrics) gauge(name, help string, value func() float64) {
	m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "hearth", Name: name, Help: help}, value))
}

// registerGauges adds the metrics that are computed on each scrape.
func (o *Observer) registerGauges(dir string, s Store) {
	m := o.metrics
	total := func(of func(store.Totals) float64) func() float64 {
		return func() float64 {
			t, err := s.Totals(context.Background())
			if err != nil {
				return 0 // the store is closing
			}
			return of(t)
		}
	}
	m.gauge("waiting", "Long polls in progress.", func() float64 { return float64(o.waiting.Load()) })
	m.gauge("live_sockets", "Open WebSockets.", func() float64 { return float64(o.following.Load()) })
	m.gauge("streams", "Streams in all spaces.", total(func(t store.Totals) float64 { return float64(t.Streams) }))
	m.gauge("entries", "Entries in all streams.", total(func(t store.Totals) float64 { return float64(t.Entries) }))
	m.gauge("entry_bytes", "Bytes of all entries.", total(func(t store.Totals) float64 { return float64(t.Bytes) }))
	m.gauge("disk_bytes", "Bytes of the database files.", total(func(t store.Totals) float64 { return float64(t.Disk) }))
	m.gauge("log_bytes", "Bytes of the write-ahead log.", total(func(t store.Totals) float64 { return float64(t.Log) }))
	m.gauge("disk_free_bytes", "Free bytes on the database's disk.", func() float64 {
		free, _ := datafolder.DatabaseDisk(dir)
		return float64(free)
	})

	blobs := func(of func(blobstore.Usage) uint64) func() float64 {
		return func() (sum float64) {
			list, _ := s.BlobStreams(context.Background()) // empty while the store is closing
			for _, u := range list {
				sum += float64(of(u))
			}
			return sum
		}
	}
	m.gauge("blobs", "Intact blobs in all streams.", blobs(func(u blobstore.Usage) uint64 { return u.Count }))
	m.gauge("blob_bytes", "Bytes of all intact blobs.", blobs(func(u blobstore.Usage) uint64 { return u.Bytes }))
	m.gauge("blobs_lost", "Blobs that are missing or corrupt.", blobs(func(u blobstore.Usage) uint64 { return u.Lost }))
	m.gauge("blob_disk_free_bytes", "Free bytes on the blob store's disk.", func() float64 {
		free, _ := diskspace.Of(filepath.Join(dir, datafolder.BlobsDir))
		return float64(free)
	})
}

// ExportProblems adds a gauge for each kind of problem.
func (o *Observer) ExportProblems(current func() problem.List) {
	o.metrics.registry.MustRegister(problemGauges(current))
}

var problemDesc = prometheus.NewDesc("hearth_problem", "1 while the relay has the problem.", []string{"code", "severity"}, nil)

// problemGauges implements [prometheus.Collector].
type problemGauges func() problem.List

func (problemGauges) Describe(out chan<- *prometheus.Desc) { out <- problemDesc }

func (current problemGauges) Collect(out chan<- prometheus.Metric) {
	list := current()
	for _, k := range problem.Catalog {
		value := 0.0
		if list.Has(k.Code) {
			value = 1
		}
		if k.Surfaces != problem.StatusOnly {
			out <- prometheus.MustNewConstMetric(problemDesc, prometheus.GaugeValue, value, string(k.Code), string(k.Severity))
		}
	}
}

// MetricsHandler returns the handler for /metrics.
func (o *Observer) MetricsHandler() http.Handler {
	return promhttp.HandlerFor(o.metrics.registry, promhttp.HandlerOpts{})
}
