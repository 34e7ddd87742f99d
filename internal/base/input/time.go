package input

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/lazyregexp"
)

var (
	errTime            = errors.New(`use a time such as 2026-03-14, "2026-03-14 09:30", 2026-03-14T09:30:00Z, 09:30, yesterday or 2h`)
	errUnixTime        = errors.New("use seconds since 1970 after the @, as in @1798603335")
	errMonthsOrMinutes = errors.New(`the M may be months or minutes: write them out, as in "6 months" or "30 minutes"`)
)

// maxTimeLen limits a typed time, in bytes. Ages are the longest form.
const maxTimeLen = maxDurationLen + len(" ago")

var (
	// monthsOrMinutesRegexp matches an age such as 1M or 1Y6M, but not 1H30M or PT5M.
	monthsOrMinutesRegexp = lazyregexp.New(`^[^PpHh]*\d\s*M([^\pL][^Ss]*)?$`)

	// timeOfDayRegexp splits uppercase text into an optional date, a time of day and an optional zone.
	timeOfDayRegexp = lazyregexp.New(`^(?:(.+?)(?:,? AT |,? |T))?(\d[\d:]* ?[AP]M|\d+:[\d:.,]+) ?(Z|[A-Z]{3,5}|[+-][\d:]+)?$`)

	// weekdayRegexp matches the day of the week before a date.
	weekdayRegexp = lazyregexp.New(`^(?:MON|TUE|WED|THU|FRI|SAT|SUN),? ([A-Z]{3} \d|\d+ [A-Z]{3}|\d{4}-)`)

	// lateYearRegexp splits text with the year after the time of day, as date(1) prints it.
	lateYearRegexp = lazyregexp.New(`^(.+?) (\d+:.+) (\d{4})$`)

	// unixTimeRegexp matches seconds since 1970. Today's milliseconds have too many digits.
	unixTimeRegexp = lazyregexp.New(`^@\d{1,10}(\.\d+)?$`)

	// yearLastRegexp matches a numeric date that may begin with the day or the month.
	yearLastRegexp = lazyregexp.New(`^(\d\d?)[./-] ?(\d\d?)[./-] ?(\d{4})$`)
)

var (
	dateLayouts  = []string{"2006-1-2", "2006/1/2", "2 Jan 2006", "2 January 2006", "Jan 2 2006", "January 2 2006"}
	clockLayouts = []string{"15:04", "15:04:05", "3PM", "3:04PM", "3:04:05PM"}
	zoneLayouts  = []string{"Z07:00", "Z0700", "Z07"}
)

// A Period is a typed time. A day without a time of day spans that day, and End is its last
// nanosecond. Otherwise Start equals End.
type Period struct{ Start, End time.Time }

// EndOfSecond extends an inclusive bound without a fraction to all of its second. A time that was
// copied from a row then includes that row. The zero time stays zero.
func EndOfSecond(t time.Time) time.Time {
	if t.IsZero() || t.Nanosecond() != 0 {
		return t
	}
	return t.Add(time.Second - time.Nanosecond)
}

// Time parses a time in any letter case. It accepts:
//
//   - a day: today, yesterday, 2026-12-28, 28 Dec, "Dec 28, 2026", or 28/12/2026 if day and month cannot be confused
//   - a time of day, alone for today or after a day: 15:00, 15:00:05, 3pm, and RFC 3339
//   - now, or an age as in [Duration]: 2h, -2h, 3 days ago
//   - the English output of date and date -R, or seconds since 1970: @1798603335
//
// The zone is that of now, unless the text has an offset, UTC or GMT. Any other abbreviation must
// belong to the zone of now. The result may be in the future, and is never zero. A time in the
// local zone fails if [CheckZone] does.
func Time(text string, now time.Time) (Period, error) {
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > maxTimeLen {
		return Period{}, errTime
	}
	if monthsOrMinutesRegexp().MatchString(text) {
		return Period{}, errMonthsOrMinutes
	}

	if strings.HasPrefix(text, "@") {
		return parseUnixTime(text, now.Location())
	}

	text = strings.ToUpper(text)
	if age, ok := parseAge(text); ok {
		t := now.Add(-age)
		return Period{t, t}, nil
	}

	period, err := parseCalendarTime(text, now)
	if err == nil && period.Start.IsZero() {
		return Period{}, errTime
	}
	return period, err
}

// parseUnixTime parses an @ and the seconds since 1970.
func parseUnixTime(text string, zone *time.Location) (Period, error) {
	elapsed, err := time.ParseDuration(text[1:] + "s")
	if err != nil || !unixTimeRegexp().MatchString(text) {
		return Period{}, errUnixTime
	}

	t := time.Unix(0, 0).Add(elapsed).In(zone)
	return Period{t, t}, nil
}

// parseAge parses uppercase text as a time before now.
func parseAge(text string) (time.Duration, bool) {
	if text == "NOW" {
		return 0, true
	}
	if strings.Contains(text, ":") { // 09:30 is a time of day
		return 0, false
	}

	text, hasAgo := strings.CutSuffix(text, " AGO")
	if !hasAgo {
		text = strings.TrimPrefix(text, "-")
	}
	age, err := Duration(strings.ToLower(text))
	return age, err == nil && age >= 0
}

// parseCalendarTime parses uppercase text as a day, a time of day or both.
func parseCalendarTime(text string, now time.Time) (Period, error) {
	text = weekdayRegexp().ReplaceAllString(text, "$1")
	text = lateYearRegexp().ReplaceAllString(text, "$1 $3 $2")

	m := timeOfDayRegexp().FindStringSubmatch(text)
	if m == nil {
		return parseDay(text, now)
	}

	date := now
	if m[1] != "" {
		var err error
		if date, err = parseDate(m[1], now); err != nil {
			return Period{}, err
		}
	}

	clock, ok := parseLayouts(clockLayouts, strings.ReplaceAll(m[2], " ", ""))
	if !ok {
		return Period{}, errTime
	}

	zone, err := parseZone(m[3], date, now.Location())
	if err != nil {
		return Period{}, err
	}

	t := time.Date(date.Year(), date.Month(), date.Day(), clock.Hour(), clock.Minute(), clock.Second(), clock.Nanosecond(), zone)
	return Period{t, t}, nil
}

// parseZone parses the optional zone of a time on date. It accepts only the abbreviations of the
// local zone, because others such as CST have several meanings.
func parseZone(text string, date time.Time, local *time.Location) (*time.Location, error) {
	switch text {
	case "":
		return local, checkLocal(local)
	case "UTC", "GMT":
		return time.UTC, nil
	}
	if t, ok := parseLayouts(zoneLayouts, text); ok {
		return t.Location(), nil
	}

	midnight, err := time.ParseInLocation("2006-01-02 MST", date.Format("2006-01-02 ")+text, local)
	if err != nil {
		return nil, errTime
	}
	if err := checkLocal(local); err != nil {
		return nil, err
	}
	if midnight.Location() != local {
		return nil, fmt.Errorf("%s is not this computer's time zone: use a time with an offset, such as 09:30+01:00", text)
	}

	offset := startOfDay(date, time.UTC).Sub(midnight)
	return time.FixedZone(text, int(offset.Seconds())), nil
}

// parseDay parses uppercase text as a whole day.
func parseDay(text string, now time.Time) (Period, error) {
	date, err := parseDate(text, now)
	if err != nil {
		return Period{}, err
	}

	if err := checkLocal(now.Location()); err != nil {
		return Period{}, err
	}

	next := startOfDay(date.Add(day), now.Location())
	return Period{Start: startOfDay(date, now.Location()), End: next.Add(-time.Nanosecond)}, nil
}

// parseDate parses uppercase text as a date, which it returns as midnight in UTC.
func parseDate(text string, now time.Time) (time.Time, error) {
	today := startOfDay(now, time.UTC)
	switch text {
	case "TODAY":
		return today, nil
	case "YESTERDAY":
		return today.Add(-day), nil
	}
	if m := yearLastRegexp().FindStringSubmatch(text); m != nil {
		return parseYearLast(strings.Join(m[1:], " "))
	}

	text = strings.Replace(text, ", ", " ", 1)
	if date, ok := parseLayouts(dateLayouts, text); ok {
		return date, nil
	}

	// In January, "28 Dec" is last year's. On 29 December, "31 Dec" is still this year's.
	for _, y := range []int{now.Year(), now.Year() - 1} {
		date, ok := parseLayouts(dateLayouts, fmt.Sprintf("%s %d", text, y))
		if ok && date.Sub(today) <= month {
			return date, nil
		}
	}
	return time.Time{}, errTime
}

// parseYearLast parses "28 12 2026" or "12 28 2026", and refuses a date that has two meanings.
func parseYearLast(text string) (time.Time, error) {
	dayFirst, ok := parseLayouts([]string{"2 1 2006", "1 2 2006"}, text)
	if !ok {
		return time.Time{}, errTime
	}

	monthFirst, err := time.Parse("1 2 2006", text)
	if err == nil && !monthFirst.Equal(dayFirst) {
		const layout = "2006-01-02 for 2 January"
		return time.Time{}, fmt.Errorf("the date is ambiguous: write %s, or %s", dayFirst.Format(layout), monthFirst.Format(layout))
	}
	return dayFirst, nil
}

// parseLayouts parses text with the first layout that fits.
func parseLayouts(layouts []string, text string) (time.Time, bool) {
	for _, layout := range layouts {
		if t, err := time.ParseInLocation(layout, text, time.UTC); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// startOfDay returns the first instant of a date in zone.
func startOfDay(date time.Time, zone *time.Location) time.Time {
	start := time.Date(date.Year(), date.Month(), date.Day(), 0, 0, 0, 0, zone)
	if start.Day() != date.Day() { // daylight saving time skips midnight in some zones
		_, start = start.ZoneBounds()
	}
	return start
}
