package browse

import (
	"context"
	"errors"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// scan runs one scan, with a relay of any version.
func (r *Reader) scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	if !r.wordsOnly.Load() {
		result, err := withScanner(r, func(s admin.Scanner) (admin.ScanResult, error) { return s.Scan(ctx, q) })
		if !errors.Is(err, admin.ErrOldScan) {
			return result, err
		}
		r.wordsOnly.Store(true)
	}
	return r.scanWordRelay(ctx, q)
}

// scanWordRelay scans a relay of 0.6, which knows only words, and applies the search to its
// result. The relay gets no word of the search, because it would miss a word with a color code
// in it. The result can exceed the query's limit.
func (r *Reader) scanWordRelay(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	m, err := newMatcher("", q.Search)
	if err != nil {
		return admin.ScanResult{}, err
	}

	q.Search = ""
	if m == nil {
		return r.source.Scan(ctx, q)
	}

	q.Limit = 0
	result, err := r.source.Scan(ctx, q)
	if err != nil {
		return admin.ScanResult{}, err
	}

	filter := Collector{events: r.events, matcher: m}
	var matches []admin.ScanMatch
	for _, match := range result.Matches {
		data := match.Data
		if len(data) < match.Size {
			data, err = r.source.EntryData(ctx, r.ref, match.Position)
			if err != nil {
				return admin.ScanResult{}, err
			}
		}
		if filter.match(&store.Record{Entry: protocol.Entry{Data: data}}) {
			matches = append(matches, match)
		}
	}
	result.Matches = matches
	return result, nil
}
