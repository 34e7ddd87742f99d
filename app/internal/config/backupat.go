package config

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/input"
	"hearth/relay/backup"
)

// TimeOfDay is the value of a flag such as --at. It is empty for "off".
type TimeOfDay string

// UnmarshalText implements [encoding.TextUnmarshaler].
func (t *TimeOfDay) UnmarshalText(text []byte) error {
	*t = TimeOfDay(cleanAt(string(text)))
	if *t == "" {
		return nil
	}
	if err := checkBackupAt(string(*t)); err != nil {
		return err
	}
	return input.CheckZone()
}

// cleanAt writes a time of day as "03:00", and "off" as "". It leaves other text for checkBackupAt.
func cleanAt(text string) string {
	const layout = "15:04"

	text = strings.TrimSpace(text)
	if strings.EqualFold(text, "off") {
		return ""
	}
	if at, err := time.Parse(layout, text); err == nil {
		return at.Format(layout)
	}
	return text
}

func checkBackupAt(at string) error { return backup.Plan{Keep: 1, At: at}.Check() }

// defaultEvery returns the interval of a settings file that has none: a time of day means daily.
func defaultEvery(at *string) time.Duration {
	if valueOf(at) == "" {
		return 0
	}
	return day
}

// completeSchedule validates a change of the interval or the time of day, and adds the change of the
// other that it implies. A new time keeps an interval of whole days, and otherwise means daily.
// A new interval that is not whole days turns the time off.
func completeSchedule(oldEvery time.Duration, oldAt string, every *time.Duration, at *string) (*time.Duration, *string, error) {
	if at != nil {
		at = new(cleanAt(*at))
	}

	switch {
	case at == nil && oldAt != "" && valueOf(every)%day != 0:
		return every, new(""), nil
	case at == nil:
		return every, nil, nil
	case every != nil && *every == 0 && *at != "":
		return nil, nil, errors.New("an interval of 0 turns scheduled backups off, so it cannot have a time of day")
	case every == nil && *at != "" && (oldEvery == 0 || oldEvery%day != 0):
		every = new(day)
	case every == nil:
		every = &oldEvery // it may be the default, which depends on the time
	}
	return every, at, backup.Plan{Keep: 1, Every: *every, At: *at}.Check()
}

// dropUnusableAt ignores a time of day that does not fit its interval, with a warning. It does not fail,
// because an earlier version changes the interval without knowing the time.
func (f *File) dropUnusableAt(key string, at **string, every *time.Duration) {
	err := backup.Plan{Keep: 1, Every: valueOf(every), At: valueOf(*at)}.Check()
	if err != nil {
		f.warnings = append(f.warnings, fmt.Sprintf("%s: ignored: %v", f.location(key), err))
		*at = nil
	}
}

// intervalWarning is like [input.DurationWarning] for the interval of backups. For text such as
// "03:00", it also names the flag or key for a time of day.
func intervalWarning(text, atName string) string {
	warning := input.DurationWarning(text)
	if at := cleanAt(text); warning != "" && checkBackupAt(at) == nil {
		warning += fmt.Sprintf("; for a time of day, use %s %s", atName, at)
	}
	return warning
}

// FormatSchedule returns text such as "every 12h" or "daily at 03:00".
func FormatSchedule(every time.Duration, at string) string {
	switch {
	case at == "" || every == 0:
		return fmt.Sprintf("every %v", Interval(every))
	case every == day:
		return "daily at " + at
	case every == 7*day:
		return "on Sundays at " + at
	}
	return fmt.Sprintf("every %d days at %s", every/day, at)
}
