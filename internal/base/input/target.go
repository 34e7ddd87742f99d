package input

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/lazyregexp"
)

var (
	errPosition      = errors.New("use a position such as 1234 or 1,234")
	errPositionRange = errors.New("the position is too large")
	errTarget        = errors.New(`use a position such as 1,234, a cursor, or a time such as 15:00, "yesterday 15:00", 2026-03-14 or 2h`)
)

var (
	// positionRegexp matches a whole number, with or without thousands separators.
	positionRegexp  = lazyregexp.New(`^#?(\d+|[1-9]\d{0,2}([,.'’_\pZ]\d{3})+)$`)
	nonDigitsRegexp = lazyregexp.New(`\D+`)

	// cursorRegexp matches a cursor and its position. A cursor that was copied from JSON has quotes.
	cursorRegexp = lazyregexp.New(`^"?((\d+)\.[0-9a-f]{32}\.[0-9a-f]{64})"?$`)
)

// Position parses a position in a stream, from 0 to 2^63-1: 1234, #1234, or 1,234 with any
// common thousands separator.
func Position(text string) (uint64, error) {
	text = strings.TrimSpace(text)
	if !positionRegexp().MatchString(text) {
		return 0, errPosition
	}

	position, err := strconv.ParseUint(nonDigitsRegexp().ReplaceAllString(text, ""), 10, 63)
	if err != nil {
		return 0, errPositionRange
	}
	return position, nil
}

// A Target is a typed place in a stream.
type Target struct {
	Position uint64    // valid if Time is zero
	Cursor   string    // the cursor that gave the position, if any; it may be another stream's
	Time     time.Time // the start of the typed period
}

// ParseTarget parses a [Position], a cursor or a [Time]. A number alone is a position.
func ParseTarget(text string, now time.Time) (Target, error) {
	if m := cursorRegexp().FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		position, err := Position(m[2])
		return Target{Position: position, Cursor: m[1]}, err
	}

	position, err := Position(text)
	if !errors.Is(err, errPosition) {
		return Target{Position: position}, err
	}

	period, err := Time(text, now)
	if errors.Is(err, errTime) {
		return Target{}, errTarget
	}
	return Target{Time: period.Start}, err
}
