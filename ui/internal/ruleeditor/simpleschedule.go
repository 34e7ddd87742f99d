package ruleeditor

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"hearth/ui/internal/format"
)

// simpleSchedule is the subset of a schedule that the form can edit.
type simpleSchedule struct {
	name     string
	streams  []string
	kind     tickKind
	every    period // for ticksEvery
	clock    string // for ticksDaily, such as "7:30"
	weekdays []int  // for ticksDaily, sorted; 1 is Monday, 7 Sunday
	cron     string // for ticksCron
	zone     string
	catchUp  string // policy for missed ticks
}

// tickKind is the way the form specifies tick times.
type tickKind int

const (
	ticksDaily tickKind = iota
	ticksEvery
	ticksCron
)

// JSON names of the catch-up policies.
const (
	catchUpLatest = "skip"
	catchUpAll    = "all"
)

var everyWeekday = []int{1, 2, 3, 4, 5, 6, 7}

// scheduleJSON is the source form of a schedule. Fields that the form lacks are preserved.
type scheduleJSON struct {
	Name       string          `json:"name"`
	Every      string          `json:"every,omitempty"`
	Cron       string          `json:"cron,omitempty"`
	Timezone   string          `json:"timezone,omitempty"`
	CatchUp    string          `json:"catch_up,omitempty"`
	MaxCatchUp json.RawMessage `json:"max_catch_up,omitempty"`
	Streams    []string        `json:"streams,omitempty"`
}

// parseSchedule returns the form's view of a schedule and the complete document. It
// fails if text is invalid or the form cannot represent it.
func parseSchedule(text string) (t simpleSchedule, base scheduleJSON, ok bool) {
	if !unmarshalStrict([]byte(text), &base) || !commaSafe(base.Streams) || base.Cron != "" && base.Every != "" {
		return simpleSchedule{}, scheduleJSON{}, false
	}
	t = simpleSchedule{
		name:    base.Name,
		streams: base.Streams,
		kind:    ticksCron,
		cron:    base.Cron,
		zone:    base.Timezone,
		catchUp: base.CatchUp,
	}
	if t.catchUp == "" {
		t.catchUp = catchUpLatest
	}
	if base.Every != "" {
		t.kind = ticksEvery
		t.every, ok = parsePeriod(base.Every)
	} else if ok = true; t.parseDaily() {
		t.kind, t.cron = ticksDaily, ""
	}
	return t, base, ok && slices.Contains([]string{catchUpLatest, catchUpAll}, t.catchUp)
}

// dailyCron matches a cron expression for one time of day on some weekdays.
var dailyCron = regexp.MustCompile(`^(\d{1,2}) (\d{1,2}) \* \* (\*|[0-7](?:-[0-7])?(?:,[0-7](?:-[0-7])?)*)$`)

// parseDaily sets clock and weekdays from the cron expression and reports whether it could.
func (s *simpleSchedule) parseDaily() bool {
	m := dailyCron.FindStringSubmatch(s.cron)
	if m == nil {
		return false
	}
	at, err := time.Parse("15:4", m[2]+":"+m[1])
	if err != nil {
		return false
	}
	days := everyWeekday
	if m[3] != "*" {
		days = nil
		for item := range strings.SplitSeq(m[3], ",") {
			first, last := int(item[0]-'0'), int(item[len(item)-1]-'0')
			if first > last {
				return false
			}
			for day := first; day <= last; day++ {
				days = append(days, (day+6)%7+1) // 0 is Sunday, too
			}
		}
		slices.Sort(days)
		days = slices.Compact(days)
	}
	s.clock, s.weekdays = at.Format(format.ClockLayout), days
	return true
}

// daily returns the cron expression for clock and weekdays, or a message if they are
// invalid.
func (s simpleSchedule) daily() (cron, problem string) {
	at, err := time.Parse(format.ClockLayout, s.clock)
	switch {
	case err != nil:
		return "", "Enter a time such as 07:30 or 19:30."
	case len(s.weekdays) == 0:
		return "", "Select at least one day."
	}
	return strconv.Itoa(at.Minute()) + " " + strconv.Itoa(at.Hour()) + " * * " + cronDays(s.weekdays), ""
}

// cronDays formats weekdays, using a range for three or more consecutive days.
func cronDays(days []int) string {
	if len(days) == len(everyWeekday) {
		return "*"
	}
	first, last := days[0], days[len(days)-1]
	if len(days) > 2 && last-first == len(days)-1 {
		return strconv.Itoa(first) + "-" + strconv.Itoa(last)
	}
	list := make([]string, len(days))
	for i, day := range days {
		list[i] = strconv.Itoa(day)
	}
	return strings.Join(list, ",")
}

func (s simpleSchedule) definitionName() string { return s.name }

// marshal returns the source of base with the form's fields replaced.
func (s simpleSchedule) marshal(base scheduleJSON) string {
	base.Name, base.Streams, base.Timezone, base.CatchUp = s.name, s.streams, s.zone, s.catchUp
	base.Cron, base.Every = "", ""
	switch s.kind {
	case ticksDaily:
		base.Cron, _ = s.daily()
	case ticksEvery:
		base.Every = s.every.String()
	case ticksCron:
		base.Cron = s.cron
	}
	return marshalIndent(base)
}
