package streamlog

import (
	"context"

	"hearth/relay/admin"
	"hearth/relay/browse"
)

// newPeriodConsumer is like newConsumer for a table of hours, days or months. Its rows show only
// the newest value of the charted field, so a sample of the matches supplies the fields for the menus.
func (t *groupTable) newPeriodConsumer(round *browse.Round, backward bool) consumer {
	var sample []row
	round.List = t.latest.matches == 0
	round.Rows = pageRows

	visit := func(found browse.Found) {
		for _, r := range found.Rows {
			sample = append(sample, newRow(r, t.query, nil, "", ""))
			round.List = false
		}
	}
	return consumer{visit, func(_ context.Context, summary *browse.Summary) (func(), error) {
		var s groupSnapshot
		for _, g := range summary.Groups() {
			s.matches += int(g.Count)
		}

		periods, err := summary.StatsRows()
		if err != nil {
			return nil, err
		}
		for _, p := range periods {
			key := admin.GroupKey(p.Period.Unix()) + 1<<63 // sorts by time, also before 1970
			g := browse.Group{Key: key, Value: t.per.Label(p.Period), Count: p.Reports.Count, Newest: p.Newest, Numbers: p.Numbers}
			newest := browse.NewestCell(p.Numbers)
			s.add(groupRow{Group: g, newest: &row{Time: p.Period, cells: []browse.Cell{newest}}})
			if len(newest.Text) > len(s.longestNewest) {
				s.longestNewest = newest.Text
			}
		}
		return func() { t.apply(s, sample, backward) }, nil
	}}
}
