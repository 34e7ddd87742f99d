package browse

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/internal/series"
	"hearth/relay/admin"
)

// maxPeriods limits the periods of all groups. It fits each hour of a year for 34 devices.
const maxPeriods = 300_000

var errTooManyPeriods = cause.WithHint(errors.New("the numbers have more than 300,000 rows"), "choose a shorter period, or days or months")

// StatsTitles holds the headings of [StatsTexts].
var StatsTitles = [...]string{"Count", "Lowest", "Highest", "Mean of reports"}

// StatsTexts formats numbers for people. Only the mean is rounded.
func StatsTexts(s series.Stats) [len(StatsTitles)]string {
	mean := strconv.FormatFloat(s.Mean(), 'f', 2, 64)
	if size := math.Abs(s.Mean()); size < 1 || size >= 1e15 {
		mean = strconv.FormatFloat(s.Mean(), 'g', 3, 64)
	}
	return [...]string{humanize.Comma(int64(s.Count)), formatFloat(s.Min), formatFloat(s.Max), mean}
}

func formatFloat(n float64) string { return string(jsontext.AppendFloat(nil, n, 64)) }

// StatsRow holds the numbers of a group, or of one of its periods.
type StatsRow struct {
	series.Stats
	Group  *Group
	Period time.Time // the local start; zero without [Query.Per]
	Newest uint64    // the last counted position
}

type periodKey struct {
	group admin.GroupKey
	start int64
}

// addPeriods merges the periods of a range, which can repeat if stored times step backward.
func (s *Summary) addPeriods(periods []admin.ReducedPeriod) error {
	for _, added := range periods {
		key := periodKey{added.Group, added.Start}
		p := s.periods[key]
		p.Stats.Merge(added.Stats)
		p.Newest = max(p.Newest, added.Newest)
		s.periods[key] = p
	}

	if len(s.periods) > maxPeriods {
		return errTooManyPeriods
	}
	return nil
}

// StatsRows returns the rows that have values, by group and then oldest first.
func (s *Summary) StatsRows() []StatsRow {
	periods := make(map[admin.GroupKey][]StatsRow)
	for key, p := range s.periods {
		periods[key.group] = append(periods[key.group], StatsRow{Stats: p.Stats, Period: time.Unix(key.start, 0), Newest: p.Newest})
	}

	var rows []StatsRow
	for _, g := range s.Groups() {
		own := periods[g.Key]
		if s.query.Per == "" && g.Stats.Count > 0 {
			own = []StatsRow{{Stats: g.Stats, Newest: g.Charted}}
		}

		slices.SortFunc(own, func(a, b StatsRow) int { return cmp.Compare(a.Period.Unix(), b.Period.Unix()) })
		for _, row := range own {
			row.Group = &g
			rows = append(rows, row)
		}
	}
	return rows
}

// NameGroups names each group that has values for the chart, as its newest match spells it.
func (s *Summary) NameGroups(ctx context.Context) error {
	for key, g := range s.groups {
		if key == NoValue || g.Charted == 0 || g.named == g.Newest {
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
// counts of positions. It refuses a short name that would mix the states of one field with the numbers of another.
func (r *Reader) Stats(ctx context.Context, q Query, field string, progress func(done, total uint64)) ([]StatsRow, error) {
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

	// A plug reports POWER as on or off, and ENERGY.Power in watts. Their mean has no meaning.
	number, state := s.paths.Number, s.paths.State
	if number != "" && state != "" && number != state {
		if field != number && field != state {
			return nil, ambiguousError(state, number)
		}

		q.ShortNames = false
		return r.Stats(ctx, q, field, progress)
	}

	if err := s.NameGroups(ctx); err != nil {
		return nil, err
	}
	return s.StatsRows(), nil
}

// statsLine is a [StatsRow] in JSON lines.
type statsLine struct {
	Group  *string  `json:"group"`
	Period *string  `json:"period"`
	Count  uint64   `json:"count"`
	Min    *float64 `json:"min"`
	Max    *float64 `json:"max"`
	Mean   *float64 `json:"mean"`
}

// SaveStats writes the rows of [Reader.Stats] to w, and returns their number.
func (r *Reader) SaveStats(ctx context.Context, w io.Writer, f Format, q Query, field string, progress func(done, total uint64)) (count uint64, err error) {
	rows, err := r.Stats(ctx, q, field, progress)
	if err != nil {
		return 0, err
	}

	out := bufio.NewWriter(w)
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	if f.csv {
		fmt.Fprint(out, byteOrderMark+"group,period,count,min,max,mean of reports\r\n")
	}

	for _, row := range rows {
		line := statsLine{Count: row.Count}
		if row.Group.Key != NoValue {
			line.Group = &row.Group.exact
		}
		if !row.Period.IsZero() {
			line.Period = new(row.Period.Format(time.RFC3339))
		}
		if field != "" {
			line.Min, line.Max, line.Mean = &row.Min, &row.Max, new(row.Mean())
		}

		if f.csv {
			_, _ = out.Write(line.appendCSV(out.AvailableBuffer())) // Flush returns the error
		} else if err := encoder.Encode(line); err != nil {
			return 0, err
		}
	}
	return uint64(len(rows)), out.Flush()
}

func (l statsLine) appendCSV(line []byte) []byte {
	for _, text := range []*string{l.Group, l.Period} {
		if text != nil {
			line = appendCell(line, []byte(*text))
		}
		line = append(line, ',')
	}

	line = strconv.AppendUint(line, l.Count, 10)
	for _, n := range []*float64{l.Min, l.Max, l.Mean} {
		line = append(line, ',')
		if n != nil {
			line = append(line, formatFloat(*n)...)
		}
	}
	return append(line, "\r\n"...)
}
