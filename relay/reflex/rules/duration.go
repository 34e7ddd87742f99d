package rules

import (
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Duration is a time span in microseconds. In JSON it is a number of seconds or an ISO
// 8601 duration, where a year is 365 days and a month 30.
type Duration int64

// The units of a Duration.
const (
	Microsecond Duration = 1
	Second               = 1_000_000 * Microsecond
	Minute               = 60 * Second
	Hour                 = 60 * Minute
	Day                  = 24 * Hour
	month                = 30 * Day
	year                 = 365 * Day
)

// maxDurationLen limits the length of a duration string. It fits all components at full
// precision.
const maxDurationLen = 200

// isoComponent opens the group for one number; the unit letter follows.
const isoComponent = `(?:([+-]?\d+(?:[.,]\d+)?)`

const (
	// isoPattern matches ISO 8601, section 5.5.2, with optional signs on the duration and
	// its components. ParseDuration rejects a trailing P or T.
	isoPattern = `^([+-])?P` + isoComponent + `Y)?` + isoComponent + `M)?` + isoComponent + `W)?` + isoComponent + `D)?` +
		`(?:T` + isoComponent + `H)?` + isoComponent + `M)?` + isoComponent + `S)?)?$`

	// clockPattern matches hh:mm[:ss], optionally preceded by a number of days.
	clockPattern = `^([+-])?(?:(\d+) days?,? ?)?(\d+):(\d{2})(?::(\d{2}(?:\.\d+)?))?$`

	// DurationPattern matches duration strings. In addition, a valid one does not end in
	// P or T.
	DurationPattern = isoPattern + "|" + clockPattern
)

var (
	isoRegexp   = regexp.MustCompile(isoPattern)
	clockRegexp = regexp.MustCompile(clockPattern)
)

// durationOf converts a JSON value to a duration.
func durationOf(v any) (Duration, error) {
	switch v := v.(type) {
	case Number:
		if v.infinite() {
			return 0, errDurationRange
		}
		seconds, _ := v.exact().Rat(nil)
		return roundSeconds(seconds)
	case string:
		return ParseDuration(v)
	}
	return 0, errInvalidDuration
}

var (
	errInvalidDuration = fmt.Errorf("must be a duration such as PT5M, or a number of seconds")
	errDurationRange   = fmt.Errorf("duration is too long")
)

// ParseDuration parses an ISO 8601 duration or hh:mm[:ss].
func ParseDuration(text string) (Duration, error) {
	if len(text) > maxDurationLen {
		return 0, errInvalidDuration
	}
	if m := isoRegexp.FindStringSubmatch(text); m != nil && !strings.HasSuffix(text, "P") && !strings.HasSuffix(text, "T") {
		return sumComponents(m[1], m[2:], year, month, 7*Day, Day, Hour, Minute, Second)
	}
	if m := clockRegexp.FindStringSubmatch(text); m != nil {
		return sumComponents(m[1], m[2:], Day, Hour, Minute, Second)
	}
	return 0, errInvalidDuration
}

// sumComponents adds up parts, each multiplied by its unit.
func sumComponents(sign string, parts []string, units ...Duration) (Duration, error) {
	total := new(big.Rat)
	for i, part := range parts {
		if part == "" {
			continue
		}
		n, ok := new(big.Rat).SetString(strings.Replace(part, ",", ".", 1))
		if !ok {
			return 0, errInvalidDuration
		}
		total.Add(total, n.Mul(n, big.NewRat(int64(units[i]), int64(Second))))
	}
	if sign == "-" {
		total.Neg(total)
	}
	return roundSeconds(total)
}

// roundSeconds rounds to the nearest microsecond, half away from zero.
func roundSeconds(seconds *big.Rat) (Duration, error) {
	micro := new(big.Rat).Mul(seconds, big.NewRat(int64(Second), 1))
	text := micro.FloatString(0)
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || time.Duration(n) > math.MaxInt64/1000 || time.Duration(n) < math.MinInt64/1000 {
		return 0, errDurationRange
	}
	return Duration(n), nil
}

// String returns the duration as ISO 8601, without months and weeks.
func (d Duration) String() string {
	if d == 0 {
		return "PT0S"
	}
	var b strings.Builder
	if d < 0 {
		b.WriteByte('-')
		d = -d
	}
	b.WriteByte('P')
	part := func(unit Duration, letter byte) {
		if n := d / unit; n > 0 {
			b.WriteString(strconv.FormatInt(int64(n), 10))
			b.WriteByte(letter)
		}
		d %= unit
	}
	part(year, 'Y')
	part(Day, 'D')
	if d > 0 {
		b.WriteByte('T')
		part(Hour, 'H')
		part(Minute, 'M')
		if d > 0 {
			seconds := strconv.FormatInt(int64(d/Second), 10)
			if micro := int64(d % Second); micro > 0 {
				seconds += strings.TrimRight(fmt.Sprintf(".%06d", micro), "0")
			}
			b.WriteString(seconds + "S")
		}
	}
	return b.String()
}

// MarshalText implements [encoding.TextMarshaler].
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// Time converts d to a [time.Duration].
func (d Duration) Time() time.Duration { return time.Duration(d) * time.Microsecond }
