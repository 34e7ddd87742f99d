package browse

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hearth/relay/admin"
)

// maxPageBytes limits the content of a page, which large or compressed entries make larger than
// the result of a scan. The last record may exceed it.
const maxPageBytes = 1 << 20

// pager holds the state of one iteration.
type pager struct {
	reader    *Reader
	nextScan  admin.ScanQuery
	matcher   *matcher // set if the words must stay in this process
	preview   bool
	parallel  bool
	remaining int // matches
	actors    actorCache
	skipped   func(position uint64)
	userData  bool
	named     []string // the types and folded words of the query, which can select the relay's own events

	first, last uint64           // the whole range; 0 before the first scan
	ahead       *readAhead       // nil before the second scan, and unless parallel is set
	pending     admin.ScanResult // the latest scan, with the matches that are not yet in a page
}

func newPager(ctx context.Context, r *Reader, q Query) (*pager, error) {
	p := &pager{reader: r, preview: q.Preview, remaining: q.Limit, skipped: q.Skipped, actors: make(actorCache)}
	if q.Limit <= 0 {
		p.remaining = math.MaxInt
		_, isRelay := r.source.(admin.Relay) // other sources match in this process, page by page
		p.parallel = q.Parallel && !q.Backward && isRelay
	}
	p.nextScan = admin.ScanQuery{
		Stream: r.ref, After: q.After, Before: q.Before, Only: q.Only, Backward: q.Backward,
		Types: q.Types, Actor: q.Actor, Since: q.Since.UTC(), Until: q.Until.UTC(), KeyEntries: q.keyEntries,
	}

	if q.UserData {
		p.userData = true
		p.named = q.namedTypes()
	}

	if err := p.setText(ctx, q.Text, q.Search); err != nil {
		return nil, err
	}
	if !r.events { // the times of entries can decrease, so the scan tests them all
		return p, nil
	}
	err := p.narrowToPeriod(ctx)
	return p, err
}

// namedTypes returns the types and folded words of q, which can select the relay's own events.
func (q Query) namedTypes() []string {
	words := strings.ToLower(q.Text + " " + strings.Join(parseSearch(q.Search).required(), " "))
	return slices.Concat(q.Types, splitWords(words))
}

// SkipsEvent reports whether [Query.UserData] would omit r as one of the relay's own events.
func (q Query) SkipsEvent(r Record) bool {
	return r.isRelayEvent() && !slices.Contains(q.namedTypes(), r.Type)
}

// setText decides where the words are matched. Those for an encrypted stream are never sent.
func (p *pager) setText(ctx context.Context, text, search string) error {
	m, err := newMatcher(text, search)
	if err != nil || m == nil && !p.userData {
		return err
	}
	if p.reader.Unlocked() {
		p.matcher = m
		return nil
	}

	encrypted, err := p.reader.Encrypted(ctx)
	if err != nil {
		return err
	}
	if encrypted {
		return ErrLocked
	}
	p.nextScan.Text = text
	p.nextScan.Search = search
	return nil
}

// narrowToPeriod excludes the positions of events that are too old or too new.
func (p *pager) narrowToPeriod(ctx context.Context) error {
	q := &p.nextScan
	if !q.Since.IsZero() {
		position, err := p.reader.PositionAt(ctx, q.Since)
		if err != nil {
			return err
		}
		q.After = max(q.After, position-1)
	}

	if !q.Until.IsZero() {
		position, err := p.reader.PositionAt(ctx, q.Until.Add(time.Nanosecond))
		if err != nil {
			return err
		}
		_, last := q.Range(position)
		q.Before = last + 1
	}
	return nil
}

// next returns the next page.
func (p *pager) next(ctx context.Context) (Page, error) {
	if err := ctx.Err(); err != nil {
		return Page{}, err
	}
	if len(p.pending.Matches) == 0 {
		if err := p.scan(ctx); err != nil || p.first > p.last {
			return Page{}, err
		}
	}

	page, err := p.decodePending(ctx)
	if err != nil {
		return Page{}, err
	}

	page.Total = p.last - p.first + 1
	page.Done = page.Last - p.first + 1
	if p.nextScan.Backward {
		page.Done = p.last - page.Last + 1
	}
	return page, nil
}

// scan fills p.pending, and advances the query.
func (p *pager) scan(ctx context.Context) error {
	if p.matcher == nil {
		p.nextScan.Limit = min(p.remaining, maxMatches)
	}

	result, err := p.nextResult(ctx)
	if err != nil {
		return err
	}

	if p.first == 0 {
		p.first, p.last = p.nextScan.Range(result.Head)
		p.nextScan.Before = p.last + 1
	}
	if p.nextScan.Backward {
		p.nextScan.Before = result.Last
	} else {
		p.nextScan.After = result.Last
	}

	p.pending = result
	return nil
}

func (p *pager) nextResult(ctx context.Context) (admin.ScanResult, error) {
	q := p.nextScan
	if !p.parallel {
		return p.scanOnce(ctx, q)
	}

	if p.first == 0 { // a short scan finds the head, so that the range can be divided
		if first, last := q.Range(math.MaxInt64); first+maxMatches <= last {
			q.Before = first + maxMatches
		}
		return p.scanOnce(ctx, q)
	}

	if p.ahead == nil {
		p.ahead = &readAhead{scan: p.scanOnce, query: q, span: maxSpan / 4}
	}
	return p.ahead.next(ctx)
}

// scanOnce runs a scan and checks its result.
func (p *pager) scanOnce(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	result, err := p.reader.source.Scan(ctx, q)
	if err != nil {
		return result, err
	}
	return result, p.check(q, result)
}

// check fails unless a scan has read the reader's stream, and has ended within its range.
func (p *pager) check(q admin.ScanQuery, result admin.ScanResult) error {
	first, last := q.Range(result.Head)
	switch {
	case result.Identity != p.reader.identity || result.Head < p.last:
		return ErrReplaced
	case first <= last && (result.Last < first || result.Last > last):
		return fmt.Errorf("invalid response from the relay: a scan of %d to %d ended at %d", first, last, result.Last)
	default:
		return nil
	}
}

// wait returns when no scan runs ahead.
func (p *pager) wait() {
	if p.ahead != nil {
		p.ahead.wait()
	}
}

// decodePending moves pending matches into a page until it is full.
func (p *pager) decodePending(ctx context.Context) (Page, error) {
	var page Page
	if p.matcher == nil {
		page.Records = make([]Record, 0, len(p.pending.Matches))
	}

	for size := 0; len(p.pending.Matches) > 0; {
		if size >= maxPageBytes || p.remaining == 0 {
			return page, nil
		}

		record, err := p.decode(ctx, p.pending.Matches[0], p.preview)
		if err != nil {
			return Page{}, err
		}
		p.pending.Matches = p.pending.Matches[1:]
		page.Last = record.Position
		size += len(record.Content)

		if !p.accepts(&record) {
			continue
		}
		if p.preview {
			record = record.preview()
		}
		page.Records = append(page.Records, record)
		p.remaining--
	}

	page.Last = p.pending.Last
	return page, nil
}

// accepts applies the parts of the query that the scan has not applied.
func (p *pager) accepts(r *Record) bool {
	if p.matcher == nil && !p.userData {
		return true
	}
	if r.State == Unreadable && p.reader.Unlocked() && p.skipped != nil {
		p.skipped(r.Position)
	}

	switch {
	case !r.State.readable():
		return false
	case p.userData && r.isRelayEvent() && !slices.Contains(p.named, r.Type):
		return false
	default:
		return p.matcher == nil || p.matcher.matchEntry(r.Content)
	}
}

// decode converts a match to a record. It fetches the rest of a large entry if that is needed.
func (p *pager) decode(ctx context.Context, m admin.ScanMatch, preview bool) (Record, error) {
	r := p.reader
	if len(m.Data) < m.Size && (!preview || r.Unlocked()) {
		data, err := r.source.EntryData(ctx, r.ref, m.Position)
		if err != nil {
			return Record{}, err
		}
		m.Data = data
	}

	if r.events {
		return eventRecord(m, p.actors), nil
	}
	return entryRecord(m, r.key), nil
}
