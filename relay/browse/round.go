package browse

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"hearth/internal/series"
	"hearth/relay/admin"
)

type positionRange struct{ first, last uint64 }

// changedField returns the field whose changes a round lists, or "".
func (s *Summary) changedField(round Round) string {
	if !round.List {
		return ""
	}
	return s.query.Changes
}

// reduceAll reduces adjoining ranges, which lead away from the covered range. It also returns the
// groups that have a line once the ranges are merged.
func (s *Summary) reduceAll(ctx context.Context, round Round, ranges []positionRange, backward bool) ([]*rangeTask, map[admin.GroupKey]series.Widths, error) {
	q := admin.ReduceQuery{
		Scan: s.pager.nextScan, List: round.List, UserData: s.query.UserData, Rows: round.Rows,
		GroupBy: s.query.LatestBy, Chart: round.Chart, Lines: s.widths(), Samples: round.Samples,
		NoLines: round.NoLines, Calendar: s.periods.calendar, Changes: s.changedField(round), LastReports: s.lastChanges != nil,
		WholeGroup: slices.Contains(s.query.wholePaths, s.query.LatestBy),
	}
	for _, name := range []string{q.GroupBy, q.Chart, q.Changes} {
		if s.query.isShort(name) {
			q.ShortNames = append(q.ShortNames, name)
		}
	}
	if backward {
		q.Known = slices.Collect(maps.Keys(s.groups))
	}
	tasks, err := s.reduce(ctx, q, ranges)
	if err != nil {
		return nil, nil, err
	}

	// A forward scan gives the free lines to the groups that it meets first. If that has left out a
	// chosen group, all lines are now taken. So a summary repeats at most one round, and one for
	// each preferred group.
	q.Lines = s.chooseLines(tasks, round.Preferred)
	if !round.NoLines && slices.ContainsFunc(tasks, func(t *rangeTask) bool { return !t.hasLines(q.Lines) }) {
		tasks, err = s.reduce(ctx, q, ranges)
	}
	return tasks, q.Lines, err
}

// mergeAll adds the tasks of a round, and keeps only the given lines.
func (s *Summary) mergeAll(tasks []*rangeTask, lines map[admin.GroupKey]series.Widths, backward bool) (Found, error) {
	if len(tasks) == 0 {
		return Found{}, nil
	}

	for key := range s.lines {
		if _, chosen := lines[key]; !chosen {
			delete(s.lines, key)
		}
	}

	found := Found{Ends: make(map[uint64]time.Time)}
	scans := 1
	for _, t := range tasks {
		if err := s.merge(t, lines); err != nil {
			return Found{}, err
		}
		if err := s.joinChanges(t.changes, backward, &found); err != nil {
			return Found{}, err
		}
		found.add(t.found, backward)
		scans = max(scans, t.scans)
	}

	if s.query.Skipped != nil {
		for _, position := range found.skipped {
			s.query.Skipped(position)
		}
	}

	s.span = min(max(2*s.span/uint64(scans), 1), maxRange) // aims at two scans for a range
	return found, nil
}

// reduce runs a task for each range at the same time.
func (s *Summary) reduce(ctx context.Context, q admin.ReduceQuery, ranges []positionRange) ([]*rangeTask, error) {
	var tasks []*rangeTask
	group, ctx := errgroup.WithContext(ctx)
	for _, r := range ranges {
		q.Scan.After, q.Scan.Before = r.first-1, r.last+1
		t := &rangeTask{pager: *s.pager, query: q, newest: s.rows}
		if t.pager.matcher != nil {
			t.pager.matcher, _ = newMatcher(s.query.Text, s.query.Search) // prepare has checked the search
		}

		tasks = append(tasks, t)
		group.Go(func() error { return t.run(ctx) })
	}
	return tasks, group.Wait()
}

// chooseLines gives the lines to the preferred groups, then to the groups that have a line, and then
// to the groups with the newest values. A line starts only with the first values of its group, so
// it lacks none.
func (s *Summary) chooseLines(tasks []*rangeTask, preferred []admin.GroupKey) map[admin.GroupKey]series.Widths {
	var added []*Group
	for _, t := range tasks {
		for key, g := range t.groups {
			hadValues := s.groups[key] != nil && s.groups[key].hasReports()
			if g.Charted != 0 && !hadValues {
				added = append(added, g)
			}
		}
	}
	slices.SortFunc(added, func(a, b *Group) int { return cmp.Compare(b.Charted, a.Charted) })

	candidates := slices.Sorted(maps.Keys(s.lines))
	for _, g := range added {
		candidates = append(candidates, g.Key)
	}

	widths := s.widths()
	lines := make(map[admin.GroupKey]series.Widths)
	for _, key := range slices.Concat(preferred, candidates) {
		if len(lines) < MaxLines && slices.Contains(candidates, key) {
			lines[key] = widths[key]
		}
	}
	return lines
}

// merge adds the groups, the numbers and the chosen lines of a task.
func (s *Summary) merge(t *rangeTask, chosen map[admin.GroupKey]series.Widths) error {
	mergeOmitted(&s.skipped, t.skipped)
	mergeOmitted(&s.invalid, t.invalid)
	for _, g := range t.groups {
		if err := s.addGroup(*g); err != nil {
			return err
		}
	}
	for key, line := range reduceLines(t.lines) {
		if _, ok := chosen[key]; ok {
			s.addLine(key, line)
		}
	}
	for key, g := range t.groups {
		if _, ok := chosen[key]; ok && g.carried.Position != 0 {
			s.addLine(key, admin.ReducedLine{States: g.carried.States})
		}
	}

	for key, added := range t.timelines {
		s.addTimeline(key, added.part())
	}
	return s.checkPeriods()
}
