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

// ages holds relative time formats that fit a column.
var ages = []humanize.RelTimeMagnitude{
	{D: time.Minute, Format: "just now", DivBy: 1},
	{D: time.Hour, Format: "%d min %s", DivBy: time.Minute},
	{D: Day, Format: "%d h %s", DivBy: time.Hour},
	{D: 2 * Day, Format: "yesterday", DivBy: 1},
	{D: dateAfter, Format: "%d days %s", DivBy: Day},
}

// Ago formats t relative to now, or as a date after two weeks.
func Ago(t, now time.Time) string {
	switch {
	case t.IsZero():
		return "never"
	case t.After(now): // another computer's clock may be ahead
		return "just now"
	case now.Sub(t) >= dateAfter:
		return Date(t)
	}
	return humanize.CustomRelTime(t, now, "ago", "", ages)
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
