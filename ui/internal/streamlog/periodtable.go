package streamlog

import (
	"context"

	"hearth/relay/admin"
	"hearth/relay/browse"
)

// newPeriodConsumer is like newConsumer for a table of hours, days or months. Its rows show no
// entry, so a sample of the matches supplies the fields for the menus.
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

		for _, p := range summary.StatsRows() {
			key := admin.GroupKey(p.Period.Unix()) + 1<<63 // sorts by time, also before 1970
			g := browse.Group{Key: key, Value: t.per.Label(p.Period), Count: p.Count, Newest: p.Newest, Stats: p.Stats}
			s.add(groupRow{Group: g, newest: &row{Time: p.Period}})
		}
		return func() { t.apply(s, sample, backward) }, nil
	}}
}
