package input

import (
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/lazyregexp"
)

// Errors returned by [Duration].
var (
	ErrDuration      = errors.New("must be a duration such as 90m, 1d, 3 hours or PT5M")
	ErrDurationRange = errors.New("duration is too long")
)

const (
	day   = 24 * time.Hour
	week  = 7 * day
	month = 30 * day
	year  = 365 * day

	// maxDurationLen fits all ISO 8601 components at full precision.
	maxDurationLen = 200

	// isoComponent opens the group for one number; the unit letter follows.
	isoComponent = `(?:([+-]?\d+(?:[.,]\d+)?)`
)

// The patterns match two of the forms that [Duration] accepts, without a leading sign or anchors.
const (
	// ISOPattern matches ISO 8601, section 5.5.2, with optional signs on the components. It also
	// matches a trailing P or T, which is invalid.
	ISOPattern = `P` + isoComponent + `Y)?` + isoComponent + `M)?` + isoComponent + `W)?` + isoComponent + `D)?` +
		`(?:T` + isoComponent + `H)?` + isoComponent + `M)?` + isoComponent + `S)?)?`

	// ClockPattern matches hh:mm[:ss], optionally preceded by a number of days.
	ClockPattern = `(?:(\d+) days?,? ?)?(\d+):(\d{2})(?::(\d{2}(?:\.\d+)?))?`
)

const thousandsAdvice = ", because the point does not group thousands: leave it out, or write another number of decimals to confirm"

// The patterns match a duration without its sign.
var (
	isoRegexp   = lazyregexp.New(`(?i)^` + ISOPattern + `$`)
	clockRegexp = lazyregexp.New(`^` + ClockPattern + `$`)

	// termRegexp matches a number, its unit and a separator. A comma before three digits
	// may group thousands, so it is not a decimal comma.
	termRegexp = lazyregexp.New(`^(\d+,\d{1,2}|\d+(?:\.\d+)?|\.\d+) ?(\pL+)(?:,? (?:and )?)?`)

	// monthsRegexp matches an m that probably means months, as in 1y6m and 2m15d.
	monthsRegexp = lazyregexp.New(`(?i)\d ?(y|years?)[ ,and]*[\d.]+ ?m(\PL|$)|\d ?m[ ,and]*[\d.]+ ?[wd]`)

	// thousandsRegexp matches a number such as 1.500, which is 1500 in many countries.
	thousandsRegexp = lazyregexp.New(`^[1-9]\d{0,2}\.\d{3}(\D|$)`)
)

// Duration parses a duration of up to 292 years, truncated to nanoseconds. It accepts an
// optional sign, followed by one of:
//
//   - numbers with units: 90m, 1d12h, 3 hours, and all that [time.ParseDuration] accepts
//   - ISO 8601: P1D, PT5M
//   - hh:mm[:ss], optionally after a number of days: "1 day, 02:30"
//
// A day is 24 hours, a month 30 days and a year 365 days. Only 0 needs no unit.
func Duration(text string) (time.Duration, error) {
	if d, err := time.ParseDuration(strings.TrimSpace(text)); err == nil {
		return d, nil
	}
	if len(text) > maxDurationLen {
		return 0, ErrDuration
	}
	text, negative := cutSign(text)
	numbers, units := splitDuration(text)
	if len(numbers) == 0 && (strings.HasSuffix(text, "M") || strings.HasSuffix(text, "mo")) {
		return 0, fmt.Errorf("%w; write out months or minutes", ErrDuration)
	}
	if len(numbers) == 0 {
		return 0, ErrDuration
	}
	total := new(big.Rat)
	for i, number := range numbers {
		if n, ok := new(big.Rat).SetString(strings.Replace(number, ",", ".", 1)); ok { // absent components are empty
			total.Add(total, n.Mul(n, big.NewRat(int64(units[i]), 1)))
		}
	}
	if negative {
		total.Neg(total)
	}
	nanoseconds := new(big.Int).Quo(total.Num(), total.Denom())
	if !nanoseconds.IsInt64() {
		return 0, ErrDurationRange
	}
	return time.Duration(nanoseconds.Int64()), nil
}

// DurationWarning describes a valid duration that is probably a mistake: P5M is five
// months, 05:00 is five hours, 1y6m has six minutes, and 1.000d is one day. It returns "" for
// all other text. The result has no "warning:" prefix.
func DurationWarning(text string) string {
	d, err := Duration(text)
	if err != nil || d == 0 {
		return ""
	}
	text, _ = cutSign(text)
	if m := isoRegexp().FindStringSubmatch(text); len(m) > 0 && strings.EqualFold(text, "P"+m[2]+"M") {
		days := d.Abs().Hours() / 24
		return fmt.Sprintf("%s means %g days, because M without T is months: write PT%sM for minutes, or %gd to confirm", text, days, m[2], days)
	}
	if m := clockRegexp().FindStringSubmatch(text); len(m) > 0 && m[1] == "" && m[4] == "" {
		short := FormatDuration(d.Abs())
		return fmt.Sprintf("%s means %s (hours:minutes), not a time of day or %s: write %s to confirm", text, short, FormatDuration(d.Abs()/60), short)
	}
	if monthsRegexp().MatchString(text) && !isoRegexp().MatchString(text) {
		return fmt.Sprintf("the m in %s means minutes: write months, or min to confirm", text)
	}
	if thousandsRegexp().MatchString(text) && d.Abs() >= time.Minute { // programs print 1.234s
		return fmt.Sprintf("%s means %s%s", text, FormatDuration(d.Abs()), thousandsAdvice)
	}
	return ""
}

// FormatDuration is like [time.Duration.String], without trailing zero units.
func FormatDuration(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// SpellDuration writes a positive duration in the largest unit that divides it, as in "90 minutes",
// or else in seconds with a fraction.
func SpellDuration(d time.Duration) string {
	for _, name := range []string{"day", "hour", "minute", "second"} {
		switch unit := unitsByName[name]; {
		case d == unit:
			return "1 " + name
		case d%unit == 0:
			return fmt.Sprintf("%d %ss", d/unit, name)
		}
	}
	return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + " seconds"
}

// cutSign normalizes white space and removes a leading sign.
func cutSign(text string) (rest string, negative bool) {
	text = strings.Join(strings.Fields(text), " ")
	if rest, ok := strings.CutPrefix(text, "-"); ok {
		return rest, true
	}
	return strings.TrimPrefix(text, "+"), false
}

// splitDuration returns the components of an unsigned duration, or none if it is invalid.
func splitDuration(text string) (numbers []string, units []time.Duration) {
	if m := isoRegexp().FindStringSubmatch(text); len(m) > 0 && strings.TrimRight(text, "PTpt") == text {
		return m[1:], []time.Duration{year, month, week, day, time.Hour, time.Minute, time.Second}
	}
	if m := clockRegexp().FindStringSubmatch(text); m != nil {
		return m[1:], []time.Duration{day, time.Hour, time.Minute, time.Second}
	}
	for text != "" {
		m := termRegexp().FindStringSubmatch(text)
		if len(m) == 0 || m[2] == "M" { // months in some programs, minutes in others
			return nil, nil
		}
		unit, ok := unitsByName[strings.ToLower(m[2])]
		if !ok {
			return nil, nil
		}
		numbers, units, text = append(numbers, m[1]), append(units, unit), text[len(m[0]):]
	}
	return numbers, units
}

var unitsByName = map[string]time.Duration{
	"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "μs": time.Microsecond,
	"ms": time.Millisecond, "millisecond": time.Millisecond, "milliseconds": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "min": time.Minute, "mins": time.Minute, "minute": time.Minute, "minutes": time.Minute,
	"h": time.Hour, "hr": time.Hour, "hrs": time.Hour, "hour": time.Hour, "hours": time.Hour,
	"d": day, "day": day, "days": day,
	"w": week, "week": week, "weeks": week,
	"month": month, "months": month,
	"y": year, "year": year, "years": year,
}
