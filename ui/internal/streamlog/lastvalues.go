package streamlog

import (
	"context"
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/relay/browse"
)

// lastValues holds the last value that each group has reported in the charted field. A device that
// sends only what has changed would otherwise blank its cell. Only the steps of a pass use it.
type lastValues map[admin.GroupKey]lastValue

type lastValue struct {
	position uint64
	cell     browse.Cell
}

// read fetches the values that are not in a group's newest match. Each takes a request, so read
// stops after stepTime, and reports whether it has finished.
func (l lastValues) read(ctx context.Context, r *browse.Reader, groups []browse.Group, field string) (done bool, err error) {
	start := time.Now()
	for _, g := range groups {
		if g.Charted == g.Newest || g.Charted == l[g.Key].position {
			continue
		}
		if time.Since(start) > stepTime {
			return false, nil
		}

		record, err := r.Record(ctx, g.Charted)
		if err != nil {
			return false, err
		}
		l[g.Key] = lastValue{position: g.Charted, cell: record.Cells([]string{field}, "")[0]}
	}
	return true, nil
}

// fill puts the values into the blank cells of a column, and returns the changed rows. A text such
// as "unavailable" cannot be charted, but it is a newer report and stays.
func (l lastValues) fill(s groupSnapshot, column int) (changed []row) {
	for i, g := range s.rows {
		if g.Charted == g.Newest { // spares a request after the next partial message
			l[g.Key] = lastValue{position: g.Charted, cell: g.newest.cells[column]}
		}
		if g.Charted == 0 || g.newest.cells[column].Text != "" {
			continue
		}

		filled := *g.newest
		filled.cells = slices.Clone(filled.cells)
		filled.cells[column] = browse.Cell{Text: "…"}
		if last := l[g.Key]; last.position == g.Charted {
			filled.cells[column] = last.cell
		}
		s.rows[i].newest = &filled
		s.rows[i].earlier = s.columns[column]
		changed = append(changed, filled)
	}
	return changed
}
