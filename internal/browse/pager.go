package browse

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"hearth/internal/admin"
)

// maxPageBytes limits the content of a page, which large or compressed entries make larger than
// the result of a scan. The last record may exceed it.
const maxPageBytes = 1 << 20

// minParallelSpan is the length of a scan from which matches count as rare, so that the relay's
// CPU is the limit, and not the line.
const minParallelSpan = 10 * maxMatches

// pager holds the state of one iteration.
type pager struct {
	reader    *Reader
	query     admin.ScanQuery // for the next scan
	matcher   *matcher        // set if the words must stay in this process
	preview   bool
	parallel  bool
	remaining int // matches

	first, last uint64           // the whole range; 0 before the first scan
	span        uint64           // positions that the latest forward scan examined
	pending     admin.ScanResult // the latest scan, with the matches that are not yet in a page
}

func newPager(ctx context.Context, r *Reader, q Query) (*pager, error) {
	p := &pager{reader: r, preview: q.Preview, parallel: q.Parallel && !q.Backward, remaining: q.Limit}
	if q.Limit <= 0 {
		p.remaining = math.MaxInt
	}
	p.query = admin.ScanQuery{
		Stream: admin.StreamName(r.ref), After: q.After, Before: q.Before, Backward: q.Backward,
		Types: q.Types, Actor: q.Actor, Since: q.Since.UTC(), Until: q.Until.UTC(), KeyEntries: q.keyEntries,
	}

	if err := p.setText(ctx, strings.TrimSpace(q.Text+" "+q.Search)); err != nil {
		return nil, err
	}
	if !r.events { // the times of entries can decrease, so the scan tests them all
		return p, nil
	}
	err := p.narrowToPeriod(ctx)
	return p, err
}

// setText decides where the words are matched. Those for an encrypted stream are never sent.
func (p *pager) setText(ctx context.Context, text string) error {
	m, err := newMatcher(text)
	if err != nil || m == nil {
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
	p.query.Text = text
	return nil
}

// narrowToPeriod excludes the positions of events that are too old or too new.
func (p *pager) narrowToPeriod(ctx context.Context) error {
	q := &p.query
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
	if p.query.Backward {
		page.Done = p.last - page.Last + 1
	}
	return page, nil
}

// scan fills p.pending, and advances the query.
func (p *pager) scan(ctx context.Context) error {
	if p.matcher == nil {
		p.query.Limit = min(p.remaining, maxMatches)
	}

	scan := p.scanOnce
	if p.parallel && p.span >= minParallelSpan && p.query.After+p.span < p.last {
		scan = p.scanTwice
	}
	result, span, err := scan(ctx, p.query)
	if err != nil {
		return err
	}
	p.span = span

	if p.first == 0 {
		p.first, p.last = p.query.Range(result.Head)
		p.query.Before = p.last + 1
	}
	if p.query.Backward {
		p.query.Before = result.Last
	} else {
		p.query.After = result.Last
	}
	p.pending = result
	return nil
}

// scanOnce runs a scan and checks its result. span is the length of a forward scan.
func (p *pager) scanOnce(ctx context.Context, q admin.ScanQuery) (result admin.ScanResult, span uint64, err error) {
	result, err = withScanner(p.reader, func(s admin.Scanner) (admin.ScanResult, error) { return s.Scan(ctx, q) })
	first, last := q.Range(result.Head)
	switch {
	case err != nil:
		return result, 0, err
	case result.Identity != p.reader.identity || result.Head < p.last:
		return result, 0, ErrReplaced
	case first > last:
		return result, 0, nil
	case result.Last < first || result.Last > last:
		return result, 0, fmt.Errorf("invalid response from the relay: a scan of %d to %d ended at %d", first, last, result.Last)
	default:
		return result, result.Last - first + 1, nil
	}
}

// scanTwice scans two adjacent ranges at the same time. The near range is a little shorter than
// the previous scan, so it usually completes. Otherwise the far result is dropped.
func (p *pager) scanTwice(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, uint64, error) {
	farQuery := q
	farQuery.After += p.span * 9 / 10
	q.Before = farQuery.After + 1

	var far admin.ScanResult
	var farSpan uint64
	var farErr error
	var wg sync.WaitGroup
	wg.Go(func() { far, farSpan, farErr = p.scanOnce(ctx, farQuery) })
	near, span, err := p.scanOnce(ctx, q)
	wg.Wait()

	if err != nil || near.Last != farQuery.After {
		return near, span, err
	}
	far.Matches = slices.Concat(near.Matches, far.Matches)
	return far, farSpan, farErr
}

// decodePending moves pending matches into a page until it is full.
func (p *pager) decodePending(ctx context.Context) (Page, error) {
	var page Page
	if p.matcher == nil {
		page.Records = make([]Record, 0, len(p.pending.Matches))
	}

	actors := make(actorCache)
	for size := 0; len(p.pending.Matches) > 0; {
		if size >= maxPageBytes || p.remaining == 0 {
			return page, nil
		}

		record, err := p.decode(ctx, p.pending.Matches[0], actors)
		if err != nil {
			return Page{}, err
		}
		p.pending.Matches = p.pending.Matches[1:]
		page.Last = record.Position
		size += len(record.Content)

		if p.matcher != nil && (record.State != Decrypted || !p.matcher.matchEntry(record.Content)) {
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

// decode converts a match to a record. It fetches the rest of a large entry if that is needed.
func (p *pager) decode(ctx context.Context, m admin.ScanMatch, actors actorCache) (Record, error) {
	r := p.reader
	if len(m.Data) < m.Size && (!p.preview || r.Unlocked()) {
		data, err := r.source.EntryData(ctx, r.ref, m.Position)
		if err != nil {
			return Record{}, err
		}
		m.Data = data
	}

	if r.events {
		return eventRecord(m, actors), nil
	}
	return entryRecord(m, r.key), nil
}
