package eventscmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"hearth/app/internal/attach"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/browse"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// A page of the events API aims at pageBytes of content, because a dropout repeats it, and nothing is
// printed until it is complete. The size of the next entries is a guess. So the first page and a
// repeated page have firstPageSize entries, and later pages grow by at most pageGrowth times.
const (
	pageBytes     = 512 << 10
	firstPageSize = 32
	pageGrowth    = 4
)

// openReader returns a reader for a stream, and its head. It uses the relay's scan if the relay has
// one and this computer has the owner's rights, and otherwise the events API. The error for
// a missing stream wraps [admin.ErrNotFound].
func openReader(ctx context.Context, relay *attach.Client, stream string) (r *browse.Reader, head uint64, err error) {
	ref := admin.StreamRef{Space: relay.Space, Name: stream}
	if client, _ := attach.IfOwner(ctx, relay.Folder); client != nil {
		_ = client.Close() // cannot fail
		source := newOwnerSource(relay)
		if err := source.open(ctx, ref); err == nil {
			return browse.NewReader(source, source.stream), source.stream.Head, nil
		}
	}

	// This also serves a link that has just lost its rights, and explains a missing stream.
	source, err := openEventSource(ctx, relay, ref)
	if err != nil {
		return nil, 0, err
	}
	return browse.NewReader(source, source.stream), source.stream.Head, nil
}

// eventSource is a [browse.Source] that fetches one stream through the events API, and matches
// in this process. It ends at the head that the stream had when it was opened or refreshed, and
// fails with a [*historyError] once the stream lacks that head. Its entries have no chain links or
// batch ends.
type eventSource struct {
	relay  *attach.Client
	stream admin.Stream
	head   *protocol.Cursor

	// checked is the end of the last page that was checked. It saves the next page a request.
	checked atomic.Pointer[protocol.Cursor]

	// first caches position 1, which each search reads to learn whether the stream is encrypted.
	first atomic.Pointer[store.Record]

	// pageSize is the number of entries in the next page; 0 before the first scan.
	pageSize atomic.Int64
}

// newEventSource returns a source that is not yet open. If known is not nil, the stream's history
// must contain that cursor.
func newEventSource(relay *attach.Client, stream string, known *protocol.Cursor) *eventSource {
	ref := admin.StreamRef{Space: relay.Space, Name: stream}
	return &eventSource{relay: relay, stream: admin.Stream{StreamRef: ref, Kind: admin.KindEvents}, head: known}
}

func openEventSource(ctx context.Context, relay *attach.Client, ref admin.StreamRef) (*eventSource, error) {
	s := newEventSource(relay, ref.Name, nil)
	if err := s.open(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

// open fetches the stream's head and kind.
func (s *eventSource) open(ctx context.Context) error {
	if err := s.refresh(ctx); err != nil {
		return err
	}

	// An entry's ID holds the stream's identity, which the publisher of a first event cannot know.
	first, err := s.envelopeAt(ctx, 1)
	if err != nil {
		return err
	}
	if first.ID == s.stream.Identity+".1" {
		s.stream.Kind = admin.KindEntries
	}
	return nil
}

// refresh moves the end of the source to the stream's current head. No scan may run meanwhile.
func (s *eventSource) refresh(ctx context.Context) error {
	_, head, err := s.request(ctx, "last=0", s.head)
	if err != nil {
		return err
	}

	s.head = &head
	s.stream.Identity = head.Stream.String()
	s.stream.Head = head.Seq
	return nil
}

// get fetches a page of envelopes after a position, and the cursor at its end.
func (s *eventSource) get(ctx context.Context, after uint64, query string) ([]json.RawMessage, protocol.Cursor, error) {
	if after > 0 {
		return s.request(ctx, fmt.Sprintf("after_seq=%d&%s", after, query), s.head)
	}

	// A request with a cursor cannot start at position 0, so a second request checks the history.
	page, end, err := s.request(ctx, query, nil)
	if err != nil {
		return nil, end, err
	}
	_, _, err = s.request(ctx, "limit=0", s.head)
	return page, end, err
}

// request fetches a page. If known is not nil, the stream's history must contain that cursor.
func (s *eventSource) request(ctx context.Context, query string, known *protocol.Cursor) (page []json.RawMessage, end protocol.Cursor, err error) {
	if known != nil {
		query += "&resume_cursor=" + known.String()
	}

	var data []byte
	var header http.Header
	err = s.relay.Retry(ctx, func() (err error) {
		data, header, err = s.relay.Do(ctx, http.MethodGet, attach.StreamPath(s.stream.Name, "events?"+query), nil)
		if err != nil {
			query = shortenPage(query)
		}
		return err
	})
	if err != nil {
		return nil, end, attach.UserError(err)
	}

	end, err = protocol.ParseCursor(header.Get(cursorHeader))
	switch {
	case known != nil && header.Get(resetHeader) != "":
		return nil, end, &historyError{stream: s.stream.Name, reason: header.Get(resetHeader), cursor: *known, found: end}
	case header.Get(cursorHeader) == "":
		return nil, end, s.notFound(ctx)
	case err != nil:
		return nil, end, err
	}

	err = attach.DecodeResponse(data, &page)
	return page, end, err
}

// shortenPage limits the page of a query to firstPageSize entries.
func shortenPage(query string) string {
	values, _ := url.ParseQuery(query) // this file has built it
	for _, side := range []string{"limit", "last"} {
		if n, _ := strconv.Atoi(values.Get(side)); n > firstPageSize {
			values.Set(side, strconv.Itoa(firstPageSize))
		}
	}
	return values.Encode()
}

// notFound returns the error for a missing stream, with a hint that works on this computer.
func (s *eventSource) notFound(ctx context.Context) error {
	err := fmt.Errorf("stream %s %w in space %s", escape.Quote(s.stream.Name), admin.ErrNotFound, escape.Quote(s.stream.Space))
	owner, _ := attach.IfOwner(ctx, s.relay.Folder)
	if owner == nil {
		return cause.WithHint(err, `to list the streams, run "hearth streams" on the relay's computer`)
	}

	defer owner.Close()
	return cause.WithHint(err, `"hearth streams" lists the streams`)
}

// getExisting is like get for positions that the stream is known to have.
func (s *eventSource) getExisting(ctx context.Context, after uint64, query string) ([]json.RawMessage, protocol.Cursor, error) {
	page, end, err := s.get(ctx, after, query)
	if err == nil && len(page) == 0 {
		return nil, end, browse.ErrReplaced
	}
	return page, end, err
}

// getRecords fetches consecutive entries, and checks that their chain ends at the page's cursor.
func (s *eventSource) getRecords(ctx context.Context, after uint64, query string) ([]store.Record, error) {
	page, end, err := s.getExisting(ctx, after, query)
	if err != nil {
		return nil, err
	}
	start, err := s.cursorAt(ctx, end.Seq-uint64(len(page)))
	if err != nil {
		return nil, err
	}

	chain := protocol.NewChain(start.Seq, start.Link)
	records := make([]store.Record, len(page))
	for i, envelope := range page {
		records[i], err = s.toRecord(envelope)
		if err != nil {
			return nil, s.corrupt(start, end)
		}
		chain.Next(records[i].Epoch, records[i].Data)
	}
	if chain.Link() != end.Link {
		return nil, s.corrupt(start, end)
	}

	s.checked.Store(&end)
	return records, nil
}

func (s *eventSource) cursorAt(ctx context.Context, position uint64) (protocol.Cursor, error) {
	if c := s.checked.Load(); c != nil && c.Seq == position {
		return *c, nil
	}

	_, c, err := s.get(ctx, position, "limit=0")
	return c, err
}

// corrupt returns the error for an altered entry after start and up to end.
func (s *eventSource) corrupt(start, end protocol.Cursor) error {
	err := fmt.Errorf("stream %s is corrupt: positions %d to %d do not match the hash chain", escape.Quote(s.stream.Name), start.Seq+1, end.Seq)
	return cause.WithHint(err, `run "hearth verify --repair" on the relay's computer`)
}

func (s *eventSource) envelopeAt(ctx context.Context, position uint64) (store.Envelope, error) {
	page, _, err := s.getExisting(ctx, position-1, "limit=1&data=none")
	if err != nil {
		return store.Envelope{}, err
	}
	return store.ReadEnvelope(page[0])
}

// toRecord returns the stored entry that an envelope stands for.
func (s *eventSource) toRecord(envelope []byte) (store.Record, error) {
	e, err := store.ReadEnvelope(envelope)
	record := store.Record{Seq: e.Seq, Data: envelope, WrittenAt: e.TS}
	if err != nil || s.stream.Kind == admin.KindEvents {
		return record, err
	}

	var entry struct {
		Epoch uint32 `json:"epoch"`
		Data  []byte `json:"data"`
	}
	err = attach.DecodeResponse(e.Event, &entry)
	record.Epoch = entry.Epoch
	record.Data = entry.Data
	if writer := browse.ParseActor(e.Actor).Name; writer != "local" { // the name of a writer without a key
		record.Writer = writer
	}
	return record, err
}

// Scan implements [admin.Scanner]. It examines a whole page, and so can exceed the query's limit.
func (s *eventSource) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	collector, err := browse.NewCollector(s.stream, q)
	if err != nil {
		return admin.ScanResult{}, err
	}
	first, last := q.Range(s.stream.Head)
	if first > last {
		return collector.Result(), nil
	}

	if record := s.first.Load(); record != nil && last == 1 {
		return collect(collector, []store.Record{*record}), nil
	}

	side := "limit"
	if q.Backward {
		side = "last"
	}
	page, err := s.getRecords(ctx, first-1, fmt.Sprintf("before_seq=%d&%s=%d", last+1, side, s.limitFor(q)))
	if err != nil {
		return admin.ScanResult{}, err
	}
	if last == 1 {
		s.first.Store(&page[0])
	} else {
		s.pageSize.Store(entriesPerPage(page))
	}
	if q.Backward {
		slices.Reverse(page)
	}
	return collect(collector, page), nil
}

// collect returns the matches in page with their whole data, which need not be fetched again.
func collect(collector *browse.Collector, page []store.Record) admin.ScanResult {
	for _, record := range page {
		if matched, _ := collector.Add(&record); matched {
			matches := collector.Result().Matches
			matches[len(matches)-1].Data = record.Data
		}
	}
	return collector.Result()
}

// limitFor returns the number of entries to fetch for q.
func (s *eventSource) limitFor(q admin.ScanQuery) int {
	limit := int(cmp.Or(s.pageSize.Load(), firstPageSize))
	if q.Limit > 0 && !q.Filters() {
		return min(limit, q.Limit)
	}
	return limit
}

// entriesPerPage returns the size of the page after sample.
func entriesPerPage(sample []store.Record) int64 {
	size := 1
	for _, record := range sample {
		size += len(record.Data)
	}
	fitting := max(pageBytes*len(sample)/size, 1)
	grown := max(pageGrowth*len(sample), firstPageSize)
	return int64(min(fitting, grown, automation.DefaultLimit))
}

// PositionAt implements [admin.Scanner].
func (s *eventSource) PositionAt(ctx context.Context, q admin.TimeQuery) (uint64, error) {
	return browse.Bisect(s.stream.Head, q.Time, func(position uint64) (time.Time, error) {
		e, err := s.envelopeAt(ctx, position)
		return e.TS, err
	})
}

// EntryData implements [browse.Source].
func (s *eventSource) EntryData(ctx context.Context, _ admin.StreamRef, position uint64) ([]byte, error) {
	page, err := s.getRecords(ctx, position-1, "limit=1")
	if err != nil {
		return nil, err
	}
	return page[0].Data, nil
}
