package browse

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// maxPeriods limits the periods of all groups. It fits each hour of a year for 34 devices.
const maxPeriods = 300_000

var errTooManyPeriods = cause.WithHint(errors.New("the numbers have more than 300,000 rows"), "choose a shorter period, or days or months")

// StatsRow holds the numbers of a group, or of one of its periods.
type StatsRow struct {
	admin.Numbers
	Group  *Group
	Period time.Time // the local start; zero without [Query.Per]
}

func (a *aggregate) checkPeriods() error {
	count := 0
	for _, t := range a.timelines {
		count += len(t.Periods)
	}
	if count > maxPeriods {
		return errTooManyPeriods
	}
	return nil
}

// StatsRows returns the rows by group and then oldest first. Each row has a value, a skipped value, or
// a value that lasts into it.
func (s *Summary) StatsRows() ([]StatsRow, error) {
	var rows []StatsRow
	for _, g := range slices.SortedFunc(maps.Values(s.groups), func(a, b *Group) int { return a.Compare(*b) }) {
		group := *g
		periods := s.periodsOf(g)
		for _, key := range slices.Sorted(maps.Keys(periods)) {
			row := StatsRow{Numbers: *periods[key], Group: &group}
			if s.query.Per != "" {
				row.Period = time.Unix(key, 0)
			}
			rows = append(rows, row)
		}

		if len(rows) > maxPeriods {
			return nil, errTooManyPeriods
		}
	}
	return rows, nil
}

// NameGroups names each group that has numbers, as its newest match spells it.
func (s *Summary) NameGroups(ctx context.Context) error {
	for key, g := range s.groups {
		hasNumbers := g.Charted != 0 || s.timelines[key] != nil
		if key == NoValue || !hasNumbers || g.named == g.Newest {
			continue
		}
		if _, err := s.Newest(ctx, key); err != nil {
			return err
		}
	}
	return nil
}

// Stats returns the numbers of a field among the matches, for each group of [Query.LatestBy] and each
// period of [Query.Per]. Without a field, it counts the matches of each period. It calls progress with
// counts of positions. It refuses a short name that would mix two fields in one row.
func (r *Reader) Stats(ctx context.Context, q Query, field string, progress func(done, total uint64)) ([]StatsRow, error) {
	rows, err := r.stats(ctx, q, field, progress)
	for r.resolve(ctx, &q, err) {
		rows, err = r.stats(ctx, q, field, progress)
	}
	return rows, err
}

func (r *Reader) stats(ctx context.Context, q Query, field string, progress func(done, total uint64)) ([]StatsRow, error) {
	head, err := r.head(ctx)
	if err != nil {
		return nil, err
	}

	s := r.Summarize(q, head)
	for s.oldest > 1 {
		if _, err := s.Older(ctx, Round{Chart: field, NoLines: true}); err != nil {
			return nil, err
		}
		progress(s.Progress())
	}
	if err := s.NameGroups(ctx); err != nil {
		return nil, err
	}

	rows, err := s.StatsRows()
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if row.OtherPath != "" {
			return nil, newAmbiguousError(field, min(row.Path, row.OtherPath), max(row.Path, row.OtherPath))
		}
	}

	notice, err := s.SkipNotice(ctx)
	q.warn(notice)
	return rows, err
}
