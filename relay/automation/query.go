package automation

import (
	"bytes"
	"fmt"

	"hearth/relay/automation/jsonscan"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// DefaultLimit is the default number of events in a page.
	DefaultLimit = 1000

	// MaxLimit is the maximum number of events in a page.
	MaxLimit = 10_000

	// maxPage is the approximate size limit of a page in bytes, as in v1. A single
	// envelope may exceed it.
	maxPage = protocol.MaxPageData

	// maxScan and maxScanBytes limit the entries scanned for a filtered page to tens of
	// milliseconds of work.
	maxScan      = 100_000
	maxScanBytes = 64 << 20
)

// Query selects the events to read.
type Query struct {
	After  uint64 // exclusive lower bound
	Before uint64 // exclusive upper bound; 0 reads to the head
	Limit  *int   // return the first n events; nil means DefaultLimit
	Last   *int   // return the last n events instead

	// Types filters by event type. Nil matches all events, an empty slice none.
	Types []string

	// Cursor optionally identifies the history that the client knows. If the stream's
	// history differs, After is ignored.
	Cursor *protocol.Cursor

	WithoutData bool // omit the data of opaque entries
}

// Reasons for restarting at the beginning of a stream (Page.Reset, Welcome.Reason).
const (
	StreamReplaced = string(protocol.StreamReplaced) // the stream has a different identity
	CursorAhead    = string(protocol.CursorAhead)    // the stream ends before the cursor
	CursorDiverged = string(protocol.CursorDiverged) // the stream has a different link at the cursor
)

// check returns a *Rejection if q is invalid.
func (q Query) check() error {
	var errs []FieldError
	bad := func(name, kind, msg string) {
		errs = append(errs, fieldError(msg, kind, "query", name))
	}
	if q.Limit != nil && q.Last != nil {
		bad("last", badValue, "cannot be combined with limit")
	}
	if q.Limit != nil && (*q.Limit < 0 || *q.Limit > MaxLimit) {
		bad("limit", badRange, fmt.Sprintf("must be between 0 and %d", MaxLimit))
	}
	if q.Last != nil && (*q.Last < 0 || *q.Last > MaxLimit) {
		bad("last", badRange, fmt.Sprintf("must be between 0 and %d", MaxLimit))
	}
	if len(q.Types) > maxFilterTypes {
		bad("type", tooManyItems, fmt.Sprintf("must list at most %d types", maxFilterTypes))
	}
	for _, name := range q.Types {
		if !validType(name) {
			bad("type", badValue, fmt.Sprintf("event type must be 1 to %d bytes of UTF-8 without control characters", MaxTypeName))
			break
		}
	}
	if len(errs) > 0 {
		return invalid("", errs...)
	}
	return nil
}

// filter is a set of event types, encoded as JSON strings. A nil filter matches all
// events, an empty one none.
type filter map[string]struct{}

func newFilter(types []string) filter {
	if types == nil {
		return nil
	}
	f := make(filter, len(types))
	for _, name := range types {
		f[string(store.AppendID(nil, name))] = struct{}{}
	}
	return f
}

// eventMarker precedes the event type in an envelope. Actors have no "event" field, so
// the first occurrence is the right one.
var eventMarker = []byte(`,"event":{"type":`)

// matches reports whether an encoded envelope or event frame passes the filter.
func (f filter) matches(envelope []byte) bool {
	if f == nil {
		return true
	}
	at := bytes.Index(envelope, eventMarker)
	if at < 0 || len(f) == 0 {
		return false
	}
	kind := envelope[at+len(eventMarker):]
	_, ok := f[string(kind[:jsonscan.StringEnd(kind, 0)])]
	return ok
}
