package streamlog

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/input"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// period limits the log by time or, after a drag across a chart of batches, by position. The
// bounds are inclusive, and a zero bound is open.
type period struct {
	since, until time.Time
	first, last  uint64
}

// saved returns the period as a view keeps it.
func (p period) saved() shell.ViewPeriod {
	return shell.ViewPeriod{Since: p.since, Until: p.until, First: p.first, Last: p.last}
}

// parsePeriod reads two typed times, of which either may be empty. A day counts in full.
func parsePeriod(from, to string, now time.Time) (period, error) {
	start, err := parseBound(from, now)
	if err != nil {
		return period{}, fmt.Errorf("cannot read “From”: %w", err)
	}
	end, err := parseBound(to, now)
	if err != nil {
		return period{}, fmt.Errorf("cannot read “To”: %w", err)
	}

	if !end.End.IsZero() && end.End.Before(start.Start) {
		return period{}, errors.New("the period ends before it starts; a time alone means today, so start a night with “yesterday 22:00”")
	}
	return period{since: start.Start, until: end.End}, nil
}

func parseBound(text string, now time.Time) (input.Period, error) {
	if strings.TrimSpace(text) == "" {
		return input.Period{}, nil
	}
	return input.Time(text, now.Truncate(time.Second))
}

// roundedPeriod widens a dragged period to whole minutes, or a short period to whole seconds, so
// that its label is exact.
func roundedPeriod(since, until time.Time) period {
	unit := time.Second
	if until.Sub(since) >= time.Hour {
		unit = time.Minute
	}
	return period{since: since.Truncate(unit), until: until.Truncate(unit).Add(unit)}
}

// texts returns the shortest texts that parsePeriod reads as the times of p.
func (p period) texts(now time.Time) (from, to string) {
	from = formatBound(p.since, now, func(typed input.Period) time.Time { return typed.Start })
	to = formatBound(p.until, now, func(typed input.Period) time.Time { return typed.End })
	return from, to
}

// formatBound names the zone only for an hour that the end of daylight saving time repeats.
func formatBound(t, now time.Time, bound func(input.Period) time.Time) string {
	if t.IsZero() {
		return ""
	}

	t = t.In(now.Location())
	for _, clock := range []string{"", " 15:04", " 15:04:05.999999999", " 15:04 -07:00"} {
		for _, date := range []string{"2 Jan", "2 Jan 2006"} {
			text := t.Format(date + clock)
			typed, err := input.Time(text, now)
			if err == nil && bound(typed).Equal(t) {
				return text
			}
		}
	}
	return t.Format(time.RFC3339Nano)
}

// label describes p with dates, because "yesterday" would become wrong at midnight.
func (p period) label(now time.Time) string {
	from, to := p.texts(now)
	switch {
	case p == period{}:
		return allTime
	case p.last != 0:
		return "Positions " + format.Number(p.first) + " – " + format.Number(p.last)
	case to == "":
		return "Since " + from
	case from == "":
		return "Until " + to
	case from == to:
		return from
	default:
		return from + " – " + to
	}
}
