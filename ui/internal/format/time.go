package format

import (
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

const (
	// Day is 24 hours.
	Day = 24 * time.Hour

	// dateAfter is the age from which a date replaces the relative time.
	dateAfter = 14 * Day
)

// ages holds relative time formats for the first 24 hours. They fit a column.
var ages = []humanize.RelTimeMagnitude{
	{D: time.Minute, Format: "just now", DivBy: 1},
	{D: time.Hour, Format: "%d min %s", DivBy: time.Minute},
	{D: Day, Format: "%d h %s", DivBy: time.Hour},
}

// Ago formats t relative to now, or as a date after two weeks. Days follow the local calendar.
func Ago(t, now time.Time) string {
	switch {
	case t.IsZero():
		return "never"
	case t.After(now): // another computer's clock may be ahead
		return "just now"
	case now.Sub(t) >= dateAfter:
		return Date(t)
	case now.Sub(t) < Day:
		return humanize.CustomRelTime(t, now, "ago", "", ages)
	}

	switch days := dayNumber(now) - dayNumber(t); days {
	case 0: // the day on which daylight saving time ends has 25 hours
		return "today"
	case 1:
		return "yesterday"
	default:
		return Number(days) + " days ago"
	}
}

// dayNumber counts the days from 1970 to the local date of t.
func dayNumber(t time.Time) int {
	_, offset := t.Local().Zone()
	return int((t.Unix() + int64(offset)) / int64(Day/time.Second))
}

// LogTime formats t to the second for a row of a log. It omits the year of now.
func LogTime(t, now time.Time) string {
	if t.Local().Year() == now.Local().Year() {
		return t.Local().Format("2 Jan 15:04:05")
	}
	return t.Local().Format("2 Jan 2006 15:04:05")
}

// Date formats the day of t.
func Date(t time.Time) string { return t.Local().Format(time.DateOnly) }

// DateTime formats t to the minute.
func DateTime(t time.Time) string { return Date(t) + " " + t.Local().Format(ClockLayout) }

// When is like DateTime, but writes the date of now as "Today".
func When(t, now time.Time) string { return strings.Replace(DateTime(t), Date(now), "Today", 1) }

// Timestamp formats t to the second, followed by its age if recent.
func Timestamp(t, now time.Time) string {
	if t.IsZero() {
		return "never"
	}
	at := t.Local().Format(time.DateTime)
	if now.Sub(t) >= dateAfter {
		return at
	}
	return at + " · " + Ago(t, now)
}

// ClockLayout is the layout of a time of day.
const ClockLayout = "15:04"
