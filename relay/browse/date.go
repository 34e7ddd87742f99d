package browse

import (
	"bytes"
	"time"
)

// date is an ISO 8601 date, with or without a time and a zone.
type date struct {
	clock   time.Time // as it is written, in UTC
	offset  time.Duration
	hasTime bool
	hasZone bool
}

// parseDate accepts 2027-01-31, and an optional time such as T10:00, T10:00:05.5Z or " 10:00+01:00".
func parseDate(text []byte) (d date, ok bool) {
	const dayLen = len(time.DateOnly)
	if len(text) < dayLen || text[4] != '-' {
		return d, false
	}

	layout := time.DateOnly
	if len(text) > dayLen {
		d.hasTime = true
		clock := text[dayLen+1:]
		zone := bytes.IndexAny(clock, "Z+-")
		d.hasZone = zone >= 0
		if d.hasZone {
			clock = clock[:zone]
		}
		layout += timeLayout(text[dayLen], clock, text[dayLen+1+len(clock):])
	}

	t, err := time.Parse(layout, string(text))
	_, seconds := t.Zone()
	d.offset = time.Duration(seconds) * time.Second
	d.clock = t.UTC().Add(d.offset)
	return d, err == nil
}

func timeLayout(separator byte, clock, zone []byte) string {
	layout := "T15:04"
	if separator == ' ' {
		layout = " 15:04"
	}
	if len(clock) > len("15:04") {
		layout += ":05"
	}

	switch len(zone) {
	case 0:
		return layout
	case len("+07"):
		return layout + "Z07"
	case len("+0700"):
		return layout + "Z0700"
	default:
		return layout + "Z07:00"
	}
}

// compare compares only the days if a time is missing, and the clocks as they are written if a zone
// is missing. The result therefore does not depend on the zone of the computer that searches.
func (d date) compare(other date) int {
	const day = 24 * time.Hour
	switch {
	case !d.hasTime || !other.hasTime:
		return d.clock.Truncate(day).Compare(other.clock.Truncate(day))
	case !d.hasZone || !other.hasZone:
		return d.clock.Compare(other.clock)
	default:
		return d.clock.Add(-d.offset).Compare(other.clock.Add(-other.offset))
	}
}
