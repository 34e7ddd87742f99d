package browse

import (
	"bufio"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"io"
	"math"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/relay/admin"
)

// Indexes in [StatsTitles].
const (
	StatsCount = iota
	StatsMin
	StatsMax
	StatsMean
	StatsTimeMean
	StatsSkipped
)

// StatsTitles holds the headings of [StatsTexts].
var StatsTitles = [...]string{
	StatsCount: "Count", StatsMin: "Lowest", StatsMax: "Highest",
	StatsMean: "Mean of reports", StatsTimeMean: "Mean over time", StatsSkipped: "Skipped",
}

// StatsValue returns the number with an index of [StatsTitles], and whether it exists.
func StatsValue(n admin.Numbers, index int) (value float64, ok bool) {
	switch index {
	case StatsCount:
		return float64(n.Reports.Count), true
	case StatsMin:
		return n.Reports.Min, n.Reports.Count > 0
	case StatsMax:
		return n.Reports.Max, n.Reports.Count > 0
	case StatsMean:
		return n.Reports.Mean(), n.Reports.Count > 0
	case StatsTimeMean:
		return n.Lasting.Mean(), n.Lasting.Count > 0 && !n.Timeless
	default:
		return float64(n.Skipped), true
	}
}

// StatsTexts formats numbers for people. Only the means are rounded, and a number that does not exist is "".
func StatsTexts(n admin.Numbers) (texts [len(StatsTitles)]string) {
	for i := range texts {
		switch value, ok := StatsValue(n, i); {
		case !ok:
		case i == StatsCount || i == StatsSkipped:
			texts[i] = humanize.Comma(int64(value))
		case i == StatsMin || i == StatsMax:
			texts[i] = formatFloat(value)
		case i == StatsTimeMean && !n.HasNumber:
			texts[i] = formatShare(n, value)
		default:
			texts[i] = formatMean(value)
		}
	}
	return texts
}

// NewestCell returns the newest reported value. It is blank if there is none.
func NewestCell(n admin.Numbers) Cell {
	switch {
	case n.Charted == 0:
		return Cell{}
	case n.HasNumber:
		return newCell(formatFloat(n.Value))
	default:
		return newCell(n.States.Labels()[int(n.Value)])
	}
}

func formatFloat(n float64) string { return string(jsontext.AppendFloat(nil, n, 64)) }

func formatMean(mean float64) string {
	if size := math.Abs(mean); size < 1 || size >= 1e15 {
		return strconv.FormatFloat(mean, 'g', 3, 64)
	}
	return strconv.FormatFloat(mean, 'f', 2, 64)
}

// formatShare says how long a state was 1, as in "on 25.0 % (6h)".
func formatShare(n admin.Numbers, share float64) string {
	const longest = math.MaxInt64 / 2 // nanoseconds
	total := time.Duration(min(share*float64(n.Lasting.Count)*float64(time.Microsecond), longest))
	return fmt.Sprintf("%s %.1f %% (%s)", n.States.Labels()[1], 100*share, formatLasted(total.Round(time.Second)))
}

// statsLine is a [StatsRow] in JSON lines.
type statsLine struct {
	Group    *string  `json:"group"`
	Period   *string  `json:"period"`
	Count    uint64   `json:"count"`
	Min      *float64 `json:"min"`
	Max      *float64 `json:"max"`
	Mean     *float64 `json:"mean"`
	TimeMean *float64 `json:"time_mean"`
	Seconds  *float64 `json:"seconds"`
	Skipped  uint64   `json:"skipped"`
}

// newStatsLine converts a row. Without a field, the row only counts matches.
func newStatsLine(row StatsRow, hasField bool) statsLine {
	number := func(index int) *float64 {
		if value, ok := StatsValue(row.Numbers, index); ok && hasField {
			return &value
		}
		return nil
	}

	line := statsLine{
		Count: row.Reports.Count, Skipped: row.Skipped,
		Min: number(StatsMin), Max: number(StatsMax), Mean: number(StatsMean), TimeMean: number(StatsTimeMean),
	}
	if row.Group.Key != NoValue {
		line.Group = &row.Group.exact
	}
	if !row.Period.IsZero() {
		line.Period = new(row.Period.Format(time.RFC3339))
	}
	if !row.Timeless {
		line.Seconds = new(float64(row.Lasting.Count) / 1e6)
	}
	return line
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
		fmt.Fprint(out, byteOrderMark+"group,period,count,min,max,mean of reports,time_mean,seconds,skipped\r\n")
	}

	for _, row := range rows {
		line := newStatsLine(row, field != "")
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
	for _, n := range []*float64{l.Min, l.Max, l.Mean, l.TimeMean, l.Seconds} {
		line = append(line, ',')
		if n != nil {
			line = append(line, formatFloat(*n)...)
		}
	}
	line = strconv.AppendUint(append(line, ','), l.Skipped, 10)
	return append(line, "\r\n"...)
}
