package ruleeditor

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin"
	"hearth/relay/automation/rules"
	"hearth/ui/internal/format"
)

// simpleSchedule is a schedule as typed into the form.
type simpleSchedule struct {
	name     string
	streams  string
	kind     tickKind
	every    string // for ticksEvery
	clock    string // for ticksDaily, such as "7:30"
	weekdays []int  // for ticksDaily, sorted; 1 is Monday, 7 Sunday
	cron     string // for ticksCron
	zone     string
	catchUp  string // policy for missed ticks

	maxCatchUp jsontext.Value // not in the form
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

// scheduleJSON is the source form of a schedule.
type scheduleJSON struct {
	Name       string         `json:"name"`
	Every      string         `json:"every,omitempty"`
	Cron       string         `json:"cron,omitempty"`
	Timezone   string         `json:"timezone,omitempty"`
	CatchUp    string         `json:"catch_up,omitempty"`
	MaxCatchUp jsontext.Value `json:"max_catch_up,omitzero"`
	Streams    []string       `json:"streams,omitempty"`
}

// newSchedule returns a daily schedule with defaults for the other kinds.
func newSchedule(space string) *simpleSchedule {
	return &simpleSchedule{
		streams: format.WithSpace(space, "clock"), clock: "07:00", weekdays: everyWeekday, every: "15 minutes", cron: "0 7 * * *",
		zone: rules.LocalZone(), catchUp: catchUpLatest,
	}
}

// parseSchedule returns the form's view of a schedule. It fails if the form would lose any
// of it.
func parseSchedule(space, text string) (s *simpleSchedule, ok bool) {
	var doc scheduleJSON
	if !decode([]byte(text), &doc) || doc.Cron != "" && doc.Every != "" {
		return nil, false
	}
	s = newSchedule(space)
	s.name, s.zone, s.catchUp, s.maxCatchUp = doc.Name, doc.Timezone, cmp.Or(doc.CatchUp, catchUpLatest), doc.MaxCatchUp
	s.streams, ok = joinStreams(space, doc.Streams)
	if doc.Every != "" {
		s.kind, s.every = ticksEvery, formatDuration(doc.Every)
	} else if s.cron = doc.Cron; !s.parseDaily() {
		s.kind = ticksCron
	}
	return s, ok && isPlain(s.name) && (s.catchUp == catchUpLatest || s.catchUp == catchUpAll)
}

// dailyCron matches a cron expression for one time of day on some weekdays.
var dailyCron = lazyregexp.New(`^(\d{1,2}) (\d{1,2}) \* \* (\*|[0-7](?:-[0-7])?(?:,[0-7](?:-[0-7])?)*)$`)

// parseDaily sets clock and weekdays from the cron expression and reports whether it could.
func (s *simpleSchedule) parseDaily() bool {
	m := dailyCron().FindStringSubmatch(s.cron)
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

// daily returns the cron expression for clock and weekdays. If they are invalid, it adds
// an error to m and returns "".
func (s *simpleSchedule) daily(m *mistakes) string {
	if len(s.weekdays) == 0 {
		m.add("weekdays", "Select at least one day.")
		return ""
	}
	clock := strings.ToLower(strings.ReplaceAll(s.clock, " ", ""))
	for _, layout := range []string{format.ClockLayout, "15.04", "3:04pm", "3pm"} {
		if at, err := time.Parse(layout, clock); err == nil {
			return fmt.Sprintf("%d %d * * %s", at.Minute(), at.Hour(), cronDays(s.weekdays))
		}
	}
	m.add("cron", "Enter a time such as 07:30 or 19:30.")
	return ""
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

func (s *simpleSchedule) ref() admin.RuleRef {
	space, _ := splitStreams(s.streams)
	return admin.RuleRef{Space: space, Name: strings.TrimSpace(s.name)}
}

func (s *simpleSchedule) marshal() string {
	doc := scheduleJSON{Name: s.ref().Name, Timezone: strings.TrimSpace(s.zone), CatchUp: s.catchUp, MaxCatchUp: s.maxCatchUp}
	_, doc.Streams = splitStreams(s.streams)
	switch s.kind {
	case ticksDaily:
		doc.Cron = s.daily(new(mistakes))
	case ticksEvery:
		doc.Every = s.every
	case ticksCron:
		doc.Cron = s.cron
	}
	return indent(doc)
}

func (s *simpleSchedule) validate() mistakes {
	var m mistakes
	m.require(s.name, "name", "Enter a name.")
	s.validateTicks(&m)
	return m
}

// validateTicks checks all but the name.
func (s *simpleSchedule) validateTicks(m *mistakes) {
	m.require(s.streams, "streams", "Choose a stream, or type the name of a new one.")
	switch s.kind {
	case ticksDaily:
		s.daily(m)
	case ticksEvery:
		m.requireDuration(s.every, "every")
	case ticksCron:
		m.require(s.cron, "cron", "Enter a cron expression such as 30 2 * * *.")
	}
}
