package rules

import "time"

// date is a calendar date.
type date struct {
	year, month, day int
}

func dateOf(t time.Time) date {
	year, month, day := t.Date()
	return date{year, int(month), day}
}

// at returns a wall-clock time on d, expressed in UTC.
func (d date) at(hour, minute int) time.Time {
	return time.Date(d.year, time.Month(d.month), d.day, hour, minute, 0, 0, time.UTC)
}

func (d date) next() date     { return dateOf(d.at(0, 0).AddDate(0, 0, 1)) }
func (d date) previous() date { return dateOf(d.at(0, 0).AddDate(0, 0, -1)) }
func (d date) weekday() int   { return int(d.at(0, 0).Weekday()) }

func (d date) before(e date) bool { return d.at(0, 0).Before(e.at(0, 0)) }

func (d date) daysOfMonth() int {
	return time.Date(d.year, time.Month(d.month)+1, 0, 0, 0, 0, 0, time.UTC).Day()
}

// lastWorkday returns the last day of the month from Monday to Friday.
func (d date) lastWorkday() int {
	last := date{d.year, d.month, d.daysOfMonth()}
	switch time.Weekday(last.weekday()) {
	case time.Saturday:
		return last.day - 1
	case time.Sunday:
		return last.day - 2
	}
	return last.day
}

// offsets lists the UTC offsets of a time zone over a few days.
type offsets []offset

// offset is a UTC offset that applies until the next one starts.
type offset struct {
	from time.Time
	by   time.Duration
}

// offsetMargin exceeds the UTC offset of any time zone.
const offsetMargin = 36 * time.Hour

// offsetsAround returns the offsets that can apply on d.
func offsetsAround(d date, zone *time.Location) (list offsets) {
	end := d.at(0, 0).Add(24*time.Hour + offsetMargin)
	for t := d.at(0, 0).Add(-offsetMargin).In(zone); ; {
		_, seconds := t.Zone()
		list = append(list, offset{t, time.Duration(seconds) * time.Second})
		_, until := t.ZoneBounds()
		if until.IsZero() || until.After(end) {
			return list
		}
		t = until
	}
}

// instants returns every instant at which the local clock shows wall, which is expressed
// in UTC. If fixed is set, a repeated time yields only its first instant, and a skipped
// time yields the end of the gap.
func (o offsets) instants(wall time.Time, fixed bool) (all []time.Time) {
	for i, current := range o {
		at := wall.Add(-current.by)
		if at.Before(current.from) {
			if i > 0 && fixed && len(all) == 0 && !wall.Add(-o[i-1].by).Before(current.from) {
				return []time.Time{current.from.UTC()}
			}
			continue
		}
		if i+1 < len(o) && !at.Before(o[i+1].from) {
			continue
		}
		if all = append(all, at); fixed {
			return all
		}
	}
	return all
}
