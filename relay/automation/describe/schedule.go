package describe

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/input"
	"hearth/relay/automation/rules"
)

// Schedule returns a one-line summary of s.
func Schedule(s rules.Schedule) string {
	if s.Cron == nil {
		return "Every " + strings.TrimPrefix(input.SpellDuration(s.Every.Time()), "1 ") + "."
	}
	return cron(s.Cron.String()) + ", " + s.Zone.String() + "."
}

// cron describes common cron expressions in words and quotes the others.
func cron(text string) string {
	fields := strings.Fields(strings.ToLower(text))
	minute, hour := fields[0], fields[1]
	if on, ok := days(fields[2], fields[3], fields[4]); ok {
		if at, ok := clockTimes(minute, hour); ok {
			return on + " at " + at
		}
		if every, ok := interval(minute, hour); ok {
			if on == everyDay {
				return every
			}
			return every + " " + strings.ToLower(on[:1]) + on[1:]
		}
	}
	return fmt.Sprintf("At “%s” (minute, hour, day, month, weekday)", strings.Join(fields, " "))
}

// clockTimes describes fixed times, as in "06:30 and 18:30".
func clockTimes(minute, hour string) (string, bool) {
	m, err := strconv.Atoi(minute)
	if err != nil {
		return "", false
	}
	var list []string
	for text := range strings.SplitSeq(hour, ",") {
		h, err := strconv.Atoi(text)
		if err != nil {
			return "", false
		}
		list = append(list, fmt.Sprintf("%02d:%02d", h, m))
	}
	return joinList(list, "and"), len(list) <= maxListed+1
}

// interval describes a repetition in minutes or hours.
func interval(minute, hour string) (string, bool) {
	hours := "hour"
	if n, ok := parseStep(hour, 24); ok {
		hours = fmt.Sprintf("%d hours", n)
	} else if hour != "*" {
		return "", false
	}
	if m, err := strconv.Atoi(minute); err == nil {
		if m == 0 {
			return "Every " + hours, true
		}
		return fmt.Sprintf("Every %s at %d past", hours, m), true
	}
	if n, ok := parseStep(minute, 60); ok && hour == "*" {
		return fmt.Sprintf("Every %d minutes", n), true
	}
	return "Every minute", minute == "*" && hour == "*"
}

// parseStep parses "*/n", where n divides period.
func parseStep(field string, period int) (int, bool) {
	text, ok := strings.CutPrefix(field, "*/")
	n, err := strconv.Atoi(text)
	return n, ok && err == nil && n > 1 && period%n == 0
}

const everyDay = "Every day"

// days describes the day, month and weekday fields.
func days(day, month, weekday string) (string, bool) {
	switch {
	case month != "*":
		m, err := strconv.Atoi(month)
		d, dayErr := strconv.Atoi(day)
		if err != nil || dayErr != nil || weekday != "*" {
			return "", false
		}
		return fmt.Sprintf("Every year on %d %s", d, time.Month(m)), true
	case day == "*" && weekday == "*":
		return everyDay, true
	case day == "l" && weekday == "*":
		return "On the last day of every month", true
	case day == "lw" && weekday == "*":
		return "On the last workday of every month", true
	case weekday == "*":
		d, err := strconv.Atoi(day)
		return fmt.Sprintf("On day %d of every month", d), err == nil
	case day != "*":
		return "", false
	}
	if from, to, ok := strings.Cut(weekday, "-"); ok {
		first, ok := dayOfWeek(from)
		last, lastOK := dayOfWeek(to)
		return fmt.Sprintf("From %s to %s", first, last), ok && lastOK
	}
	var list []string
	for text := range strings.SplitSeq(weekday, ",") {
		name, ok := dayOfWeek(text)
		if !ok {
			return "", false
		}
		list = append(list, name)
	}
	return "Every " + joinList(list, "and"), len(list) <= maxListed+1
}

// dayOfWeek returns the name of a weekday given as a number, a name or an
// abbreviation.
func dayOfWeek(text string) (string, bool) {
	for day := time.Sunday; day <= time.Saturday; day++ {
		if len(text) >= 3 && strings.HasPrefix(strings.ToLower(day.String()), text) {
			return day.String(), true
		}
	}
	n, err := strconv.Atoi(text)
	return time.Weekday(n % 7).String(), err == nil
}
