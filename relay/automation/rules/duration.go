package rules

import (
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/input"
)

// Duration is a time span in microseconds. In JSON it is a number of seconds or a
// string for [ParseDuration].
type Duration int64

// The units of a Duration.
const (
	Microsecond Duration = 1
	Second               = 1_000_000 * Microsecond
	Minute               = 60 * Second
	Hour                 = 60 * Minute
	Day                  = 24 * Hour
	year                 = 365 * Day
)

// DurationPattern matches durations in ISO 8601 or clock form. In addition, a valid
// one does not end in P or T.
const DurationPattern = `^([+-])?` + input.ISOPattern + `$|^([+-])?` + input.ClockPattern + `$`

// durationOf converts a JSON value to a duration.
func durationOf(v any) (Duration, error) {
	switch v := v.(type) {
	case Number:
		if v.infinite() {
			return 0, input.ErrDurationRange
		}
		seconds, _ := v.exact().Rat(nil)
		return roundSeconds(seconds)
	case string:
		return ParseDuration(v)
	}
	return 0, input.ErrDuration
}

// ParseDuration parses numbers with units (90m, 1d, 3 hours), an ISO 8601 duration or
// hh:mm[:ss]. A year is 365 days and a month 30.
func ParseDuration(text string) (Duration, error) {
	d, err := input.Duration(text)
	return Duration(d.Round(time.Microsecond).Microseconds()), err
}

// roundSeconds rounds to the nearest microsecond, half away from zero.
func roundSeconds(seconds *big.Rat) (Duration, error) {
	micro := new(big.Rat).Mul(seconds, big.NewRat(int64(Second), 1))
	text := micro.FloatString(0)
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || time.Duration(n) > math.MaxInt64/1000 || time.Duration(n) < math.MinInt64/1000 {
		return 0, input.ErrDurationRange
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
