package series

import (
	"sort"
	"time"
)

// lastYear ends the clock changes that a [Calendar] knows. They start in 1970.
const lastYear = 2100

// Unit is the length of a calendar's periods.
type Unit string

// Units, as flags and stored views name them.
const (
	Hour  Unit = "hour"
	Day   Unit = "day"
	Month Unit = "month"
)

// Units lists all units.
var Units = []Unit{Hour, Day, Month}

// Label names the period that starts at t. An hour that a clock change repeats also has its offset.
func (u Unit) Label(t time.Time) string {
	switch {
	case u == Month:
		return t.Format("2006-01")
	case u == Day:
		return t.Format(time.DateOnly)
	case t.Add(time.Hour).Hour() == t.Hour() || t.Add(-time.Hour).Hour() == t.Hour():
		return t.Format("2006-01-02 15:04 -07:00")
	default:
		return t.Format("2006-01-02 15:04")
	}
}

// Calendar divides time into the periods of a time zone. It holds the zone's offsets, because a
// computer cannot always name its zone, and the relay may lack the zone's rules.
type Calendar struct {
	Unit    Unit     `json:"unit"`
	Offsets []Offset `json:"offsets"` // at least one, oldest first
}

// Offset is a zone's difference from UTC between two clock changes.
type Offset struct {
	From    int64 `json:"from"` // Unix seconds
	Seconds int64 `json:"seconds"`
}

// NewCalendar returns the calendar of a zone.
func NewCalendar(unit Unit, zone *time.Location) *Calendar {
	c := &Calendar{Unit: unit}
	for t := time.Unix(0, 0).In(zone); !t.IsZero() && t.Year() <= lastYear; {
		_, seconds := t.Zone()
		if n := len(c.Offsets); n == 0 || c.Offsets[n-1].Seconds != int64(seconds) {
			c.Offsets = append(c.Offsets, Offset{From: t.Unix(), Seconds: int64(seconds)})
		}

		_, end := t.ZoneBounds()
		if !end.IsZero() && !end.After(t) { // as on the last day of a leap year
			end = t.Add(time.Hour)
		}
		t = end
	}
	return c
}

// Start returns the start of the period that contains t, in Unix seconds. A clock change ends an
// hour, but not a day or a month.
func (c *Calendar) Start(t time.Time) int64 {
	at := t.Unix()
	i := max(0, sort.Search(len(c.Offsets), func(i int) bool { return c.Offsets[i].From > at })-1)
	local := c.truncate(at + c.Offsets[i].Seconds)

	for ; i > 0 && local-c.Offsets[i].Seconds <= c.Offsets[i].From; i-- {
		change := c.Offsets[i].From
		if c.Unit == Hour || c.truncate(change-1+c.Offsets[i-1].Seconds) != local {
			return change
		}
	}
	return local - c.Offsets[i].Seconds
}

// Last returns the last second of the period that begins at start.
func (c *Calendar) Last(start time.Time) time.Time {
	const longest = 32 * 24 * 60 * 60 // seconds
	after := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	return after(sort.Search(longest, func(seconds int) bool { return c.Start(after(seconds)) > start.Unix() }) - 1)
}

// truncate rounds a local time, in seconds since 1970, down to the unit.
func (c *Calendar) truncate(local int64) int64 {
	t := time.Unix(local, 0).UTC()
	switch c.Unit {
	case Hour:
		return t.Truncate(time.Hour).Unix()
	case Day:
		return t.Truncate(24 * time.Hour).Unix()
	default:
		return t.Truncate(24*time.Hour).AddDate(0, 0, 1-t.Day()).Unix()
	}
}
