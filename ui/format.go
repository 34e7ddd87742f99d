package ui

import (
	"math/big"
	"time"

	"github.com/dustin/go-humanize"
)

// number formats n with thousands separators.
func number[T int | uint32 | uint64](n T) string {
	return humanize.BigComma(new(big.Int).SetUint64(uint64(n)))
}

// plural formats n with the singular or plural noun.
func plural[T int | uint32 | uint64](n T, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return number(n) + " " + many
}

// byteSize formats a size in SI units.
func byteSize(n uint64) string { return humanize.Bytes(n) }

const (
	day = 24 * time.Hour

	// dateAfter is the age from which a date replaces the relative time.
	dateAfter = 14 * day
)

// ages holds relative time formats that fit a column.
var ages = []humanize.RelTimeMagnitude{
	{D: time.Minute, Format: "just now", DivBy: 1},
	{D: time.Hour, Format: "%d min %s", DivBy: time.Minute},
	{D: day, Format: "%d h %s", DivBy: time.Hour},
	{D: 2 * day, Format: "yesterday", DivBy: 1},
	{D: dateAfter, Format: "%d days %s", DivBy: day},
}

// ago formats t relative to now, or as a date after two weeks.
func ago(t, now time.Time) string {
	switch {
	case t.IsZero():
		return "never"
	case t.After(now): // another machine's clock may be ahead
		return "just now"
	case now.Sub(t) >= dateAfter:
		return t.Local().Format(time.DateOnly)
	}
	return humanize.CustomRelTime(t, now, "ago", "", ages)
}

// timestamp formats t to the second, followed by its age if recent.
func timestamp(t, now time.Time) string {
	if t.IsZero() {
		return "never"
	}
	at := t.Local().Format(time.DateTime)
	if now.Sub(t) >= dateAfter {
		return at
	}
	return at + " · " + ago(t, now)
}

// shorten truncates s to n characters and an ellipsis.
func shorten(s string, n int) string {
	runes := []rune(s)
	if len(runes) <= n {
		return s
	}
	return elide(runes, n, false)
}

// maxTitleLen is the number of characters of a name that fit in a title.
const maxTitleLen = 40

// shortenMiddle is like Shorten but keeps both ends, because names often differ in their suffix.
func shortenMiddle(name string, n int) string {
	runes := []rune(name)
	if len(runes) <= n {
		return name
	}
	return elide(runes, n, true)
}
