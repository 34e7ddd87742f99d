package rules

import (
	"cmp"
	"time"
)

// Schedule defines when ticks are published. See [ParseSchedule].
type Schedule struct {
	Name       string
	Every      Duration // tick interval; 0 if Cron is set
	Cron       *Cron
	Zone       *time.Location // time zone of Cron
	CatchUp    string         // CatchUpSkip or CatchUpAll
	MaxCatchUp int            // maximum number of missed ticks to publish
	Streams    []string       // target streams; nil means the stream it was installed through

	// Warnings lists values that are valid but probably mistakes.
	Warnings []FieldError
}

// Values of Schedule.CatchUp, the policy for missed ticks.
const (
	CatchUpSkip = "skip" // publish only the latest
	CatchUpAll  = "all"  // publish up to MaxCatchUp
)

// Schedule limits.
const (
	MinEvery      = Second / 10 // shortest interval; every tick is stored permanently
	MaxCatchUp    = 10_000
	MaxStreams    = 100
	MaxStreamName = 64
	MaxZone       = 64 // characters in a time zone name

	defaultCatchUp = 100
)

// ParseSchedule parses and validates a schedule. The error is an *InvalidError.
func ParseSchedule(text []byte) (Schedule, error) {
	return parse("schedule", text, node.schedule)
}

func (p node) schedule() Schedule {
	s := Schedule{Zone: time.UTC, CatchUp: CatchUpSkip, MaxCatchUp: defaultCatchUp}
	member, ok := p.object("name", "every", "cron", "timezone", "catch_up", "max_catch_up", "streams")
	if !ok {
		return s
	}
	s.Name = member("name").name()
	every, cron := member("every"), member("cron")
	switch {
	case (every.value == nil) == (cron.value == nil):
		p.fail("every_or_cron", "exactly one of every and cron is required")
	case every.value != nil:
		if s.Every = every.duration(); s.Every > 0 && s.Every < MinEvery {
			every.fail("duration", "must be at least %s", MinEvery)
		}
	default:
		s.Cron = cron.cron()
	}
	if m := member("timezone"); m.present {
		s.Zone = m.zone()
	}
	if m := member("catch_up"); m.present {
		s.CatchUp = m.oneOf(CatchUpSkip, CatchUpAll)
	}
	if m := member("max_catch_up"); m.present {
		s.MaxCatchUp = m.count(MaxCatchUp)
	}
	s.Streams = member("streams").streams()
	s.Warnings = p.v.warnings
	return s
}

func (p node) cron() *Cron {
	text := p.text(MaxExpression)
	if _, ok := p.value.(string); !ok || runeCount(text) > MaxExpression {
		return nil
	}
	c, err := ParseCron(text)
	if err != nil {
		p.fail("cron", "%v", err)
	} else if warning := cmp.Or(c.fault, c.warning); warning != "" {
		p.warn("cron", "%s", warning)
	}
	return c
}

// Next returns the first tick after last, or the zero time if there is none.
func (s *Schedule) Next(last time.Time) time.Time {
	if s.Cron != nil {
		return s.Cron.Next(last, s.Zone)
	}
	return last.Add(s.Every.Time())
}

// Due returns the ticks in (last, now] that the catch-up policy keeps, oldest first.
func (s *Schedule) Due(last, now time.Time) []time.Time {
	limit := 1
	if s.CatchUp == CatchUpAll {
		limit = s.MaxCatchUp
	}
	if s.Cron != nil {
		return s.Cron.Last(limit, last, now, s.Zone)
	}
	// Skip ahead: there can be too many missed ticks to enumerate.
	if skipped := int64(now.Sub(last)/s.Every.Time()) - int64(limit); skipped > 0 {
		last = last.Add(time.Duration(skipped) * s.Every.Time())
	}
	var due []time.Time
	for t := s.Next(last); !t.IsZero() && !t.After(now); t = s.Next(t) {
		if due = append(due, t); len(due) > limit {
			due = due[1:]
		}
	}
	return due
}

// TickID returns the deterministic event ID of a tick.
func TickID(schedule string, at time.Time) string {
	layout := "2006-01-02T15:04:05+00:00"
	if at.Nanosecond() >= int(time.Microsecond) {
		layout = "2006-01-02T15:04:05.000000+00:00"
	}
	return "evt_" + digest("tick\x00"+schedule+"\x00"+at.UTC().Format(layout))
}
