package browse

import (
	"bytes"
	"runtime"
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/relay/store"
)

const (
	// maxScanBytes and admin.MaxScan limit the data and the entries that one scan examines,
	// and so the life of its snapshot. The last entry or segment may exceed them.
	maxScanBytes = 12 << 20

	// maxMatches and maxResultBytes limit a result, so that it arrives in time on a slow line.
	maxMatches     = 1000
	maxResultBytes = 512 << 10

	// A reader on a fast line may ask for bulkFactor times as much, because each scan costs it two connections.
	bulkFactor = 4

	// A scan yields its core after yieldEntries entries, which take about two milliseconds. Two scans
	// occupy a small relay, and each step of an append would otherwise wait for their preemption.
	yieldEntries = 512

	// manyMatches is the number from which a result is allocated at its full size.
	manyMatches = 32

	// A result has only the first previewSize bytes of an entry that is larger than maxInline.
	maxInline   = 256 << 10
	previewSize = 8 << 10
)

// Collector builds the result of one [admin.Scanner.Scan].
type Collector struct {
	query   admin.ScanQuery
	events  bool
	matcher *matcher
	actors  actorCache

	result                             admin.ScanResult
	scanned, scannedBytes, resultBytes int
}

// NewCollector returns a collector for a query of s, or an error if the query is invalid.
func NewCollector(s admin.Stream, q admin.ScanQuery) (*Collector, error) {
	m, err := newMatcher(q.Text, q.Search)
	if err != nil {
		return nil, err
	}

	if q.Limit <= 0 {
		q.Limit = maxMatches
	}
	q.Limit = min(q.Limit, bulkFactor*maxMatches)
	return &Collector{
		query: q, events: s.Kind == admin.KindEvents, matcher: m, actors: make(actorCache),
		result: admin.ScanResult{Identity: s.Identity, Head: s.Head},
	}, nil
}

// Add examines the next entry in the order of the scan, and reports whether it matches and whether
// the scan should continue. It does not retain r.
func (c *Collector) Add(r *store.Record) (matched, more bool) {
	matched = c.examine(r)
	if matched {
		if len(c.result.Matches) == manyMatches {
			c.result.Matches = slices.Grow(c.result.Matches, max(0, c.query.Limit-manyMatches))
		}
		c.resultBytes += inlineSize(len(r.Data))
		c.result.Matches = append(c.result.Matches, newMatch(r))
	}

	return matched, c.wantsMore()
}

// examine counts an entry as scanned, and reports whether it matches.
func (c *Collector) examine(r *store.Record) bool {
	c.result.Last = r.Seq
	c.count(1, len(r.Data))
	return c.match(r)
}

// newMatch copies an entry for a result.
func newMatch(r *store.Record) admin.ScanMatch {
	return admin.ScanMatch{
		Position: r.Seq, WrittenAt: r.WrittenAt, Epoch: r.Epoch, Link: r.Link.String(),
		EndsBatch: r.EndsBatch, Writer: r.Writer, Size: len(r.Data), Data: bytes.Clone(r.Data[:inlineSize(len(r.Data))]),
	}
}

// cloneMatch copies a match, whose data would keep the whole result of its scan in memory.
func cloneMatch(m admin.ScanMatch) admin.ScanMatch {
	m.Data = bytes.Clone(m.Data)
	return m
}

// inlineSize returns how many bytes of an entry a result holds.
func inlineSize(size int) int {
	if size > maxInline {
		return previewSize
	}
	return size
}

// Skip passes over the next segment if its bytes show that it has no match. If it does, more
// reports whether the scan should continue. Only events are skipped, because entries can be CBOR.
func (c *Collector) Skip(s store.Segment) (skipped, more bool) {
	if !c.events || c.matcher == nil {
		return false, true
	}
	if c.matcher.mayHaveNumbers(s.Wire) && c.matcher.mayContain(s.Wire) {
		return false, true
	}

	first, last := c.query.Range(c.result.Head)
	c.result.Last = min(s.Last(), last)
	if c.query.Backward {
		c.result.Last = max(s.First, first)
	}
	c.count(s.Count, s.Bytes)
	return true, c.wantsMore()
}

// count notes some scanned entries with their size in bytes.
func (c *Collector) count(entries, size int) {
	c.scanned += entries
	c.scannedBytes += size
	if c.scanned%yieldEntries < entries {
		runtime.Gosched()
	}
}

func (c *Collector) wantsMore() bool {
	hasRoom := len(c.result.Matches) < c.query.Limit && c.resultBytes < maxResultBytes*max(1, c.query.Limit/maxMatches)
	return hasRoom && c.scanned < admin.MaxScan && c.scannedBytes < maxScanBytes
}

// Result returns the matches so far.
func (c *Collector) Result() admin.ScanResult { return c.result }

func (c *Collector) match(r *store.Record) bool {
	_, named := slices.BinarySearch(c.query.Only, r.Seq)
	switch {
	case len(c.query.Only) > 0 && !named:
		return false
	case c.query.KeyEntries:
		return stateOf(r.Data) == StreamKey
	case c.events:
		return c.matchEvent(r)
	case len(c.query.Types) > 0 || !c.inPeriod(r.WrittenAt):
		return false
	case c.query.Actor != "" && c.query.Actor != EntryActor(r.Writer).Participant():
		return false
	default:
		return c.matcher == nil || stateOf(r.Data) == Plain && c.matcher.matchEntry(r.Data)
	}
}

func (c *Collector) matchEvent(r *store.Record) bool {
	if c.matcher != nil && (!c.matcher.mayHaveNumbers(r.Data) || !c.matcher.mayMatch(r.Data)) {
		return false
	}

	hasPeriod := !c.query.Since.IsZero() || !c.query.Until.IsZero()
	if c.matcher == nil && !c.filtersEnvelopes() && !hasPeriod {
		return true
	}

	e, err := store.ReadEnvelope(r.Data)
	switch {
	case err != nil:
		return c.matcher == nil && !c.filtersEnvelopes() && c.inPeriod(r.WrittenAt)
	case !c.inPeriod(e.TS):
		return false
	case len(c.query.Types) > 0 && !slices.Contains(c.query.Types, eventType(e)):
		return false
	case c.query.Actor != "" && c.query.Actor != c.actors.parse(e.Actor).Participant():
		return false
	default:
		return c.matcher == nil || c.matcher.matchEvent(e, r.Data)
	}
}

func (c *Collector) filtersEnvelopes() bool { return len(c.query.Types) > 0 || c.query.Actor != "" }

func (c *Collector) inPeriod(t time.Time) bool {
	return !t.Before(c.query.Since) && (c.query.Until.IsZero() || !t.After(c.query.Until))
}

// Bisect finds the result of [admin.Scanner.PositionAt] by binary search.
func Bisect(head uint64, t time.Time, timeAt func(position uint64) (time.Time, error)) (uint64, error) {
	low, high := uint64(1), head
	for low < high {
		middle := low + (high-low)/2
		at, err := timeAt(middle)
		if err != nil {
			return 0, err
		}

		if at.Before(t) {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return high, nil
}
