package browse

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"hearth/relay/admin"
)

// latestPages implements [Reader.Pages] for a query with LatestBy. Empty pages report the progress
// of the scan, and the last pages hold the records.
func (r *Reader) latestPages(ctx context.Context, q Query) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		head, err := r.head(ctx)
		if err != nil {
			yield(Page{}, err)
			return
		}

		s := r.Summarize(q, head)
		var page Page
		for more := true; more; more = page.Done < page.Total {
			_, err := s.Older(ctx, Round{})
			if r.resolve(ctx, &q, err) {
				s = r.Summarize(q, head)
				_, err = s.Older(ctx, Round{})
			}

			page.Done, page.Total = s.Progress()
			if !yield(page, err) || err != nil {
				return
			}
		}

		for _, g := range latestGroups(s.Groups(), q) {
			record, err := s.Newest(ctx, g.Key)
			page.Records = []Record{record}
			page.Last = record.Position
			if !yield(page, err) || err != nil {
				return
			}
		}
	}
}

// head returns the stream's current head, from a scan of no positions.
func (r *Reader) head(ctx context.Context) (uint64, error) {
	p := pager{reader: r}
	result, err := p.scanOnce(ctx, admin.ScanQuery{Stream: r.ref, Before: 1})
	return result.Head, err
}

// latestGroups returns the groups that have a value, in the order and within the limit of q.
func latestGroups(groups []Group, q Query) []Group {
	groups = slices.DeleteFunc(groups, func(g Group) bool { return g.Key == NoValue })
	slices.SortFunc(groups, func(a, b Group) int { return cmp.Compare(a.Newest, b.Newest) })
	if q.Backward {
		slices.Reverse(groups)
	}
	if q.Limit > 0 {
		groups = groups[:min(q.Limit, len(groups))]
	}
	return groups
}
