package admin

import (
	"context"
	"time"
)

// Scanner searches the entries or events of a stream. Package browse iterates over its results.
// Both operations return ErrNotFound for a missing stream.
type Scanner interface {
	// Scan examines a bounded part of the query's range, and reports where it stopped.
	// It fails if a match does not fit the hash chain.
	Scan(ctx context.Context, q ScanQuery) (ScanResult, error)

	// PositionAt returns the first position at or after a time, or the head if all are older.
	// The result is approximate for entries that were written while the clock was set back.
	PositionAt(ctx context.Context, q TimeQuery) (uint64, error)
}

// ScanQuery selects entries or events. Zero fields select everything.
type ScanQuery struct {
	Stream   StreamRef `json:"stream"`
	After    uint64    `json:"after,omitempty"`  // exclusive
	Before   uint64    `json:"before,omitempty"` // exclusive
	Backward bool      `json:"backward,omitempty"`
	Limit    int       `json:"limit,omitempty"` // matches

	Search     string    `json:"search,omitempty"` // terms that must all hold
	Text       string    `json:"text,omitempty"`   // words that must all occur
	Types      []string  `json:"types,omitempty"`
	Actor      string    `json:"actor,omitempty"`       // a Actor.Participant value
	Since      time.Time `json:"since,omitzero"`        // inclusive
	Until      time.Time `json:"until,omitzero"`        // inclusive
	KeyEntries bool      `json:"key_entries,omitempty"` // only the entries that hold a stream key
	Only       []uint64  `json:"only,omitempty"`        // ascending positions
}

// Filters reports whether the query can omit entries within its range.
func (q ScanQuery) Filters() bool {
	hasPeriod := !q.Since.IsZero() || !q.Until.IsZero()
	hasFacets := len(q.Types) > 0 || q.Actor != ""
	return hasPeriod || hasFacets || q.Search+q.Text != "" || q.KeyEntries || len(q.Only) > 0
}

// Range returns the first and last position of the query in a stream with the given head.
// The range is empty if first exceeds last.
func (q ScanQuery) Range(head uint64) (first, last uint64) {
	last = head
	if q.Before > 0 {
		last = min(last, q.Before-1)
	}
	return min(q.After, last) + 1, last
}

// ScanResult is the outcome of one call of Scan.
type ScanResult struct {
	Identity string      `json:"identity"` // of the stream
	Head     uint64      `json:"head"`
	Last     uint64      `json:"last"`    // the last position examined; 0 if the range is empty
	Skipped  uint64      `json:"skipped"` // the positions that the relay has ruled out without reading them
	Matches  []ScanMatch `json:"matches"` // in the order of the scan
}

// ScanMatch is a stored entry or event.
type ScanMatch struct {
	Position  uint64    `json:"position"`
	WrittenAt time.Time `json:"written_at"`
	Epoch     uint32    `json:"epoch,omitempty"`
	Link      string    `json:"link"`
	EndsBatch bool      `json:"ends_batch,omitempty"`
	Writer    string    `json:"writer,omitempty"`
	Size      int       `json:"size"`
	Data      []byte    `json:"data"` // only the start of a large entry; EntryData returns all of it
}

// TimeQuery names a time in a stream.
type TimeQuery struct {
	StreamRef
	Time time.Time `json:"time"`
}

// A scan is a POST, which keeps the words out of the logs of proxies.
var scan = declare(Route{Pattern: "POST /scan", ReadOnly: true, NotFound: "stream not found"}, Owner.Scan)

// Scan implements [Owner].
func (c Client) Scan(ctx context.Context, q ScanQuery) (ScanResult, error) {
	return scan.call(ctx, c, q)
}

var positionAt = declare(Route{Pattern: "GET /position", Params: "space name time", NotFound: "stream not found"}, Owner.PositionAt)

// PositionAt implements [Owner].
func (c Client) PositionAt(ctx context.Context, q TimeQuery) (uint64, error) {
	return positionAt.call(ctx, c, q)
}
