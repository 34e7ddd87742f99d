package adminservice_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"hearth/internal/series"
	"hearth/relay/browse"
)

const week = 7 * 24 * time.Hour

// modelValues holds what devices send, and the number that it stands for.
var modelValues = map[string]float64{
	"21": 21, "21.5": 21.5, "-3": -3, `"+4.5"`: 4.5, "1900": 1900, "0": 0, "0.1": 0.1, "true": 1, `"OFF"`: 0,
}

var (
	modelGaps    = []string{"null", `"unavailable"`, `"Unknown"`}
	modelSkipped = []string{`"22,5"`, "[450,1900]", `{"a":1}`, `"` + strings.Repeat("long", 20) + `"`}
)

// modelReport is a match that has the field data.c.
type modelReport struct {
	position           uint64
	at                 time.Time
	kind, group, value string
}

// modelReports returns the reports within the period, and the reports of the week before it.
func modelReports(all []browse.Record, q browse.Query) (earlier, within []modelReport) {
	begun := false
	for _, r := range all {
		inPeriod := !r.Time.Before(q.Since) && (q.Until.IsZero() || !r.Time.After(q.Until))
		begun = begun || inPeriod && r.Time.Before(q.Now.Add(24*time.Hour))
		inPeriod = inPeriod && (begun || q.Since.IsZero() || r.Type != "")

		var content struct {
			Type string
			Room json.RawMessage
			Data struct{ C json.RawMessage }
		}
		_ = json.Unmarshal(r.Content, &content)
		selected := map[string]bool{"": true, `type="plug"`: content.Type == "plug", "type!=plug": content.Type != "plug", "attic": string(content.Room) == `"attic"`}
		if content.Data.C == nil || r.Type == "rule_fired" || !selected[q.Search] || len(q.Types) > 0 && r.Type != q.Types[0] {
			continue
		}

		group := map[string]string{"type": content.Type, "room": strings.Trim(string(content.Room), `"`)}[q.LatestBy]
		report := modelReport{position: r.Position, at: r.Time, kind: content.Type, group: group, value: string(content.Data.C)}
		switch {
		case inPeriod:
			within = append(within, report)
		case !begun && r.Time.Before(q.Since) && r.Time.Add(week).After(q.Since):
			earlier = append(earlier, report)
		}
	}
	return earlier, within
}

// modelEnd returns the end of the period, if it has passed, and otherwise now.
func modelEnd(q browse.Query) (end time.Time, passed bool) {
	if end := q.Until.Add(time.Nanosecond); !q.Until.IsZero() && !end.After(q.Now) {
		return end, true
	}
	return q.Now, false
}

// modelPeriod returns the hour or day that contains t.
func modelPeriod(t time.Time, unit series.Unit) (start, end time.Time) {
	t = t.Local()
	switch unit {
	case series.Hour:
		start = t.Add(-time.Duration(t.Minute()*60+t.Second())*time.Second - time.Duration(t.Nanosecond()))
		return start, start.Add(time.Hour)
	case series.Day:
		start = time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.Local)
		return start, start.AddDate(0, 0, 1)
	default:
		return time.Time{}, t.AddDate(100, 0, 0)
	}
}

type modelRow struct {
	values            []float64
	skipped           int
	seconds, weighted float64
	kinds             map[string]bool
}

// modelStats returns the members of each line of --stats --json, by its group and period.
func modelStats(all []browse.Record, q browse.Query) map[string][]float64 {
	rows := map[string]*modelRow{}
	rowAt := func(group string, at time.Time) *modelRow {
		name := group + "|"
		if start, _ := modelPeriod(at, q.Per); q.Per != "" {
			name += start.Format(time.RFC3339)
		}
		if rows[name] == nil {
			rows[name] = &modelRow{kinds: map[string]bool{}}
		}
		return rows[name]
	}

	earlier, within := modelReports(all, q)
	sequences := map[string][]modelReport{}
	for _, r := range earlier {
		if !slices.Contains(modelSkipped, r.value) {
			sequences[r.group] = []modelReport{r}
		}
	}
	for _, r := range within {
		if slices.Contains(modelSkipped, r.value) {
			rowAt(r.group, r.at).skipped++
			continue
		}
		sequences[r.group] = append(sequences[r.group], r)
		if value, ok := modelValues[r.value]; ok {
			row := rowAt(r.group, r.at)
			row.values = append(row.values, value)
			row.kinds[r.kind] = true
		}
	}

	for group, reports := range sequences {
		for i, r := range reports {
			value, ok := modelValues[r.value]
			next := modelReport{kind: r.kind}
			next.at, _ = modelEnd(q)
			if i+1 < len(reports) {
				next = reports[i+1]
			}

			end := slices.MinFunc([]time.Time{next.at, r.at.Add(week)}, time.Time.Compare)
			for at := slices.MaxFunc([]time.Time{r.at, q.Since}, time.Time.Compare); ok && at.Before(end); {
				_, stop := modelPeriod(at, q.Per)
				stop = slices.MinFunc([]time.Time{stop, end}, time.Time.Compare)
				row := rowAt(group, at)
				row.seconds += stop.Sub(at).Seconds()
				row.weighted += value * stop.Sub(at).Seconds()
				row.kinds[r.kind] = true
				if stop.Equal(next.at) && slices.Contains(modelGaps, next.value) {
					row.kinds[next.kind] = true
				}
				at = stop
			}
		}
	}

	lines := map[string][]float64{}
	for name, row := range rows {
		lines[name] = row.members(q.LatestBy == "")
	}
	return lines
}

// members returns count, min, max, mean, time_mean, seconds and skipped, with NaN for null.
func (r *modelRow) members(ungrouped bool) []float64 {
	null := math.NaN()
	low, high, sum := null, null, 0.0
	if len(r.values) > 0 {
		low, high = slices.Min(r.values), slices.Max(r.values)
	}
	for _, value := range r.values {
		sum += value
	}

	seconds := r.seconds
	if ungrouped && len(r.kinds) > 1 {
		seconds = null
	}
	count := float64(len(r.values))
	return []float64{count, low, high, sum / count, r.weighted / seconds, seconds, float64(r.skipped)}
}

// parseStats is like modelStats for the output.
func parseStats(output string) (map[string][]float64, error) {
	lines := map[string][]float64{}
	for text := range strings.Lines(output) {
		var line map[string]any
		if err := json.Unmarshal([]byte(text), &line); err != nil {
			return nil, err
		}

		group, _ := line["group"].(string)
		period, _ := line["period"].(string)
		name := group + "|" + period
		for _, member := range []string{"count", "min", "max", "mean", "time_mean", "seconds", "skipped"} {
			n, isNumber := line[member].(float64)
			if !isNumber {
				n = math.NaN()
			}
			lines[name] = append(lines[name], n)
		}
	}
	return lines, nil
}

// differentStats describes the first difference, or returns "".
func differentStats(got, want map[string][]float64) string {
	isClose := func(a, b float64) bool {
		return math.IsNaN(a) && math.IsNaN(b) || math.Abs(a-b) <= 1e-9*max(1, math.Abs(b))
	}
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got))) {
		if !slices.EqualFunc(got[name], want[name], isClose) {
			return fmt.Sprintf("the row %s is %v, want %v", name, got[name], want[name])
		}
	}
	return ""
}

// modelChanges returns the changes of data.c by their positions.
func modelChanges(all []browse.Record, q browse.Query) map[uint64]browse.Change {
	if q.LatestBy == "" {
		q.LatestBy = "type"
	}
	hasValue := func(r modelReport) bool { return r.value != "null" && r.value[0] != '[' && r.value[0] != '{' }

	earlier, within := modelReports(all, q)
	sequences := map[string][]modelReport{}
	for _, r := range earlier {
		if hasValue(r) {
			sequences[r.group] = []modelReport{r}
		}
	}
	for _, r := range within {
		if s := sequences[r.group]; hasValue(r) && (len(s) == 0 || s[len(s)-1].value != r.value) {
			sequences[r.group] = append(s, r)
		}
	}

	changes := map[uint64]browse.Change{}
	for _, reports := range sequences {
		for i, r := range reports {
			end, passed := modelEnd(q)
			c := browse.Change{Ended: passed, CutEnd: passed, SoFar: !passed}
			if i+1 < len(reports) {
				end = reports[i+1].at
				c = browse.Change{Ended: true}
			}

			c.CutStart = r.at.Before(q.Since)
			c.Lasted = max(0, end.Sub(slices.MaxFunc([]time.Time{r.at, q.Since}, time.Time.Compare)))
			if !c.CutStart || c.Lasted > 0 {
				changes[r.position] = c
			}
		}
	}
	return changes
}
