package rules

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Cron is a five-field cron expression: minute, hour, day, month, weekday. It supports
// lists, ranges, steps and names. The day may also be L (last day of the month) or LW
// (last Monday to Friday), and the weekday 5#2 (second Friday) or 5L (last Friday).
//
// If the day or the weekday field starts with *, a date must match both; otherwise it
// must match either.
//
// Hearth has its own parser, because stored schedules must keep their ticks; see [Cron.Next].
// robfig/cron lacks L and #, and drops a tick that daylight saving skips. netresearch/go-cron
// v0.19.0 rejects 5L and full names such as monday, and runs "0 2 * * *" twice if the clock
// repeats that hour.
type Cron struct {
	text                 string
	minutes, hours, days bitSet
	months, weekdays     bitSet
	lastDay, lastWorkday bool     // L and LW
	nth                  [8][]int // occurrences in the month, by weekday; -1 is the last
	dayAndWeekday        bool
	fixed                bool   // neither minute nor hour starts with *
	warning              string // a probable mistake
	fault                string // a certain mistake
}

// bitSet is a set of integers below 64.
type bitSet uint64

func (s bitSet) has(n int) bool { return s>>n&1 == 1 }

// cronField describes the valid values of a field.
type cronField struct {
	name   string
	lo, hi int
	names  []string // names of the values, starting at lo; three letters suffice
}

var (
	minuteField  = cronField{name: "minute", hi: 59}
	hourField    = cronField{name: "hour", hi: 23}
	dayField     = cronField{name: "day", lo: 1, hi: 31}
	monthField   = cronField{name: "month", lo: 1, hi: 12, names: strings.Fields("january february march april may june july august september october november december")}
	weekdayField = cronField{name: "weekday", hi: 7, names: strings.Fields("sunday monday tuesday wednesday thursday friday saturday")} // 7 is also Sunday
)

var cronMacros = map[string]string{
	"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
	"@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
}

// ParseCron parses a cron expression or a macro such as @daily. Its errors can be shown
// to users.
func ParseCron(text string) (*Cron, error) {
	if macro := strings.ToLower(strings.TrimSpace(text)); strings.HasPrefix(macro, "@") {
		if text = cronMacros[macro]; text == "" {
			return nil, fmt.Errorf("unknown macro %.20q: use @hourly, @daily, @weekly, @monthly or @yearly, or an interval such as every: 90m", macro)
		}
	}
	fields := strings.Fields(strings.ToLower(text))
	if len(fields) != 5 {
		return nil, fmt.Errorf("has %d fields, expected 5: minute, hour, day, month and weekday, as in \"30 2 * * *\"", len(fields))
	}
	c := &Cron{text: text}
	for i, read := range []func(item string) error{
		c.itemParser(&c.minutes, minuteField), c.itemParser(&c.hours, hourField), c.parseDay, c.itemParser(&c.months, monthField), c.parseWeekday,
	} {
		for item := range strings.SplitSeq(fields[i], ",") {
			if err := read(item); err != nil {
				return nil, err
			}
		}
	}
	star := func(i int) bool { return strings.HasPrefix(fields[i], "*") }
	c.dayAndWeekday = star(2) || star(4)
	if !c.dayAndWeekday {
		c.warning = "has both days of the month and weekdays, so it ticks on a date that matches either; for the first Monday of a month, write * as the day and MON#1 as the weekday"
	}
	c.fixed = !star(0) && !star(1)
	if c.weekdays.has(7) {
		c.weekdays |= 1
	}
	if !c.satisfiable() {
		return nil, errors.New("does not match any date")
	}
	return c, nil
}

// String returns the source text, or the five fields that a macro stands for.
func (c *Cron) String() string { return c.text }

// itemParser returns a function that parses one list item and adds it to a set.
func (c *Cron) itemParser(dst *bitSet, u cronField) func(string) error {
	return func(item string) error {
		s, err := c.parseItem(u, item)
		*dst |= s
		return err
	}
}

func (c *Cron) parseDay(item string) error {
	switch item {
	case "l":
		c.lastDay = true
		return nil
	case "lw":
		c.lastWorkday = true
		return nil
	}
	return c.itemParser(&c.days, dayField)(item)
}

func (c *Cron) parseWeekday(item string) error {
	name, which, numbered := strings.Cut(item, "#")
	before, last := strings.CutSuffix(item, "l")
	if !numbered && (!last || before == "") {
		return c.itemParser(&c.weekdays, weekdayField)(item)
	}
	k := -1
	if numbered {
		var err error
		if k, err = strconv.Atoi(which); err != nil || k < 1 || k > 5 {
			return fmt.Errorf("invalid weekday occurrence %.20q: use #1 to #5, as in 5#2", item)
		}
	} else {
		name = before
	}
	day, err := weekdayField.number(name)
	if err != nil {
		return err
	}
	c.nth[day%7] = append(c.nth[day%7], k)
	return nil
}

// parseItem parses a number, a range or *, with an optional step.
func (c *Cron) parseItem(u cronField, item string) (bitSet, error) {
	span, step, stepped := strings.Cut(item, "/")
	by := 1
	if stepped {
		var err error
		if by, err = strconv.Atoi(step); err != nil || by < 1 {
			return 0, fmt.Errorf("invalid step %.20q in the %s field", item, u.name)
		}
		if size := u.hi - u.lo + 1; by > cmp.Or(len(u.names), size) {
			c.fault = fmt.Sprintf("step %d exceeds the %s field, so only the first value matches; for an interval, use every, as in every: 90m", by, u.name)
			by = size // avoids overflow
		}
	}
	from, to := u.lo, u.hi
	if span != "*" {
		first, last, ranged := strings.Cut(span, "-")
		var err error
		if from, err = u.number(first); err != nil {
			return 0, err
		}
		switch {
		case ranged:
			if to, err = u.number(last); err != nil {
				return 0, err
			}
		case !stepped:
			to = from
		}
		if to < from {
			to += len(u.names) // weekdays and months wrap around, as in sat-sun
		}
		if to < from {
			return 0, fmt.Errorf("range %.20q ends before it starts", item)
		}
	}
	var s bitSet
	for n := from; n <= to; n += by {
		if n > u.hi {
			s |= 1 << (n - len(u.names))
		} else {
			s |= 1 << n
		}
	}
	return s, nil
}

func (u cronField) number(text string) (int, error) {
	if at := slices.IndexFunc(u.names, func(name string) bool { return strings.HasPrefix(name, text) }); at >= 0 && len(text) >= 3 {
		return u.lo + at, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < u.lo || n > u.hi || strings.HasPrefix(text, "+") {
		return 0, fmt.Errorf("%.20q is not a valid %s: must be between %d and %d", text, u.name, u.lo, u.hi)
	}
	return n, nil
}

// matches reports whether the expression matches the date.
func (c *Cron) matches(d date) bool {
	if !c.months.has(d.month) {
		return false
	}
	inMonth := c.days.has(d.day) || c.lastDay && d.day == d.daysOfMonth() || c.lastWorkday && d.day == d.lastWorkday()
	weekday := d.weekday()
	inWeek := c.weekdays.has(weekday) || slices.ContainsFunc(c.nth[weekday], func(k int) bool {
		if k < 0 {
			return d.day+7 > d.daysOfMonth()
		}
		return (d.day-1)/7+1 == k
	})
	if c.dayAndWeekday {
		return inMonth && inWeek
	}
	return inMonth || inWeek
}

// horizon is the number of days to search ahead. Within 40 years, February 29 falls on
// every weekday, even across a century that skips a leap year.
const horizon = 40*366 + 1

// satisfiable reports whether any date matches.
func (c *Cron) satisfiable() bool {
	d := date{2000, 1, 1}
	for range horizon {
		if c.matches(d) {
			return true
		}
		d = d.next()
	}
	return false
}

// Next returns the first matching time after t in zone, or the zero time if there is none
// within 40 years.
//
// If neither minute nor hour starts with *, a time that a clock change skips occurs at
// the end of the gap, and a repeated time occurs only once. Other expressions omit
// skipped times and match repeated times twice.
func (c *Cron) Next(t time.Time, zone *time.Location) time.Time {
	// Start a day early: a skipped time can move to the next day.
	d := dateOf(t.In(zone)).previous()
	for range horizon {
		if at := c.first(d, t, zone); !at.IsZero() {
			// If the clock is set back across midnight, the next day can have an earlier
			// time.
			if sooner := c.first(d.next(), t, zone); !sooner.IsZero() && sooner.Before(at) {
				return sooner
			}
			return at
		}
		d = d.next()
	}
	return time.Time{}
}

// first returns the first matching time on d that is after t.
func (c *Cron) first(d date, t time.Time, zone *time.Location) time.Time {
	for _, at := range c.timesOn(d, zone) {
		if at.After(t) {
			return at
		}
	}
	return time.Time{}
}

// Last returns the latest matching times in (after, until], at most limit of them, oldest
// first.
func (c *Cron) Last(limit int, after, until time.Time, zone *time.Location) (last []time.Time) {
	// Times of adjacent days can interleave, as in Next, so scan two extra days.
	begin := dateOf(after.In(zone)).previous()
	for d, more := dateOf(until.In(zone)).next(), 2; more >= 0 && !d.before(begin); d = d.previous() {
		for _, at := range c.timesOn(d, zone) {
			if at.After(after) && !at.After(until) {
				last = append(last, at)
			}
		}
		if len(last) >= limit {
			more--
		}
	}
	last = sortUnique(last)
	return last[max(0, len(last)-limit):]
}

// timesOn returns the matching times on d in order.
func (c *Cron) timesOn(d date, zone *time.Location) (times []time.Time) {
	if !c.matches(d) {
		return nil
	}
	offsets := offsetsAround(d, zone)
	for hour := range 24 {
		if !c.hours.has(hour) {
			continue
		}
		for minute := range 60 {
			if c.minutes.has(minute) {
				times = append(times, offsets.instants(d.at(hour, minute), c.fixed)...)
			}
		}
	}
	return sortUnique(times)
}

// sortUnique sorts times and removes duplicates.
func sortUnique(times []time.Time) []time.Time {
	slices.SortFunc(times, time.Time.Compare)
	return slices.CompactFunc(times, time.Time.Equal)
}
