package overview

import (
	"time"

	"hearth/relay/console"
	"hearth/ui/internal/format"
)

const (
	// minUptime is the uptime needed for a meaningful write rate.
	minUptime = 10 * time.Minute

	// maxForecast exceeds the lifetime of a disk.
	maxForecast = 10 * 365 * format.Day
)

// timeUntilFull estimates when the disk fills up at the last hour's write rate. It
// returns "" if the free space is unknown or there were no writes.
func timeUntilFull(free uint64, minutes []console.Minute, uptime time.Duration) string {
	bytes := uint64(0)
	for _, m := range minutes {
		bytes += m.Bytes
	}
	switch {
	case free == 0 || bytes == 0:
		return ""
	case uptime < minUptime:
		return "not enough data yet"
	}
	// Use hours, because the result can overflow a time.Duration.
	hours := float64(free) / float64(bytes) * min(uptime, time.Hour).Hours()
	if hours >= maxForecast.Hours() {
		return "more than 10 years at the current rate"
	}
	return "about " + approximate(time.Duration(hours*float64(time.Hour))) + " at the current rate"
}

// approximate formats d in the largest unit that fits at least twice.
func approximate(d time.Duration) string {
	for _, unit := range []struct {
		length    time.Duration
		one, many string
	}{
		{365 * format.Day, "year", "years"},
		{30 * format.Day, "month", "months"},
		{format.Day, "day", "days"},
		{time.Hour, "hour", "hours"},
	} {
		if d >= 2*unit.length {
			return format.Plural(int(d/unit.length), unit.one, unit.many)
		}
	}
	return format.Plural(max(1, int(d/time.Minute)), "minute", "minutes")
}
