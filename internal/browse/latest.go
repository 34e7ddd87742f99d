package browse

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
)

// maxKeptBytes limits the records that wait for the end of a scan for [Query.LatestBy]. Further
// records are fetched again.
const maxKeptBytes = 8 << 20

// latest keeps the newest record of each value of a field.
type latest struct {
	groups  *Groups
	records map[*Group]Record // only the position, if the record does not fit
	size    int               // bytes in records
	owners  []*Group          // the group of each record of a page
}

// latestPages implements [Reader.Pages] for a query with LatestBy. Empty pages report the progress
// of the scan, and the last pages hold the records.
func (r *Reader) latestPages(ctx context.Context, q Query) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		all := q
		all.LatestBy = ""
		all.UserData = true
		all.Backward = false
		all.Preview = false
		all.Limit = 0

		l := latest{groups: NewGroups(q.LatestBy), records: make(map[*Group]Record)}
		all.newestOf = l.groups

		var progress Page
		for page, err := range r.Pages(ctx, all) {
			if err == nil {
				err = l.add(page.Records)
			}
			progress = Page{Done: page.Done, Total: page.Total}
			if !yield(progress, err) || err != nil {
				return
			}
		}

		for _, record := range l.sorted(q) {
			var err error
			if record.Data == nil {
				record, err = r.Record(ctx, record.Position)
			}
			page := Page{Records: []Record{record}, Last: record.Position, Done: progress.Done, Total: progress.Total}
			if !yield(page, err) || err != nil {
				return
			}
		}
	}
}

// add keeps the records of a page that are the newest of their values.
func (l *latest) add(records []Record) error {
	l.owners = l.owners[:0]
	for _, record := range records {
		group, err := l.groups.Add(record)
		if err != nil {
			return err
		}
		l.owners = append(l.owners, group)
	}

	for i, group := range l.owners {
		if group.Key != "" && group.Newest == records[i].Position {
			l.keep(group, records[i])
		}
	}
	return nil
}

// keep copies a record, whose bytes would keep the whole result of their scan in memory.
func (l *latest) keep(group *Group, r Record) {
	old := l.records[group]
	l.size -= len(old.Data) + len(old.Content)
	if l.size+len(r.Data)+len(r.Content) > maxKeptBytes {
		l.records[group] = Record{Position: r.Position}
		return
	}

	r.Data = bytes.Clone(r.Data)
	r.Content = bytes.Clone(r.Content)
	l.size += len(r.Data) + len(r.Content)
	l.records[group] = r
}

// sorted returns the records in the order and within the limit of q.
func (l *latest) sorted(q Query) []Record {
	records := slices.SortedFunc(maps.Values(l.records), func(a, b Record) int { return cmp.Compare(a.Position, b.Position) })
	if q.Backward {
		slices.Reverse(records)
	}
	if q.Limit > 0 {
		records = records[:min(q.Limit, len(records))]
	}
	return records
}
