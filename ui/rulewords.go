package ui

import (
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

// systemStreamShort names the system stream in a narrow column.
const systemStreamShort = "this relay"

// ruleName returns a rule's name, with its space unless that is the default.
func ruleName(r console.RuleRef) string { return withSpace(r.Space, r.Name) }

func withSpace(space, name string) string {
	if space == defaultSpace {
		return name
	}
	return space + " / " + name
}

// streamsShort summarizes the streams of a rule or schedule for a column.
func streamsShort(names []string) string {
	switch {
	case len(names) != 1:
		return plural(len(names), "stream", "streams")
	case names[0] == console.RelayStream:
		return systemStreamShort
	default:
		return names[0]
	}
}

// ruleTotals aggregates a rule's state over its streams and returns their names.
func ruleTotals(r console.Rule) (all console.RuleInStream, names []string) {
	for _, s := range r.Streams {
		names = append(names, s.Stream)
		all.Behind += s.Behind
		all.Scopes += s.Scopes
		all.Letters += s.Letters
		all.Waiting += s.Waiting
		all.Running += s.Running
		if s.FiredAt.After(all.FiredAt) {
			all.FiredAt = s.FiredAt
		}
		if !s.Due.IsZero() && (all.Due.IsZero() || s.Due.Before(all.Due)) {
			all.Due = s.Due
		}
		if all.Trouble == "" {
			all.Trouble = s.Trouble
		}
	}
	return all, names
}

// ruleState returns a short status label and its color.
func ruleState(r console.Rule, now time.Time) (string, fyne.ThemeColorName) {
	all, _ := ruleTotals(r)
	switch {
	case all.Trouble != "":
		return "error", theme.ColorNameError
	case all.Letters > 0:
		return plural(all.Letters, "dead letter", "dead letters"), theme.ColorNameError
	case !r.On:
		return "off", colorMuted
	case !all.Due.IsZero():
		return "due " + shortTime(all.Due, now), theme.ColorNameSuccess
	default:
		return "watching", theme.ColorNameSuccess
	}
}

// shortTime formats t as a time if it is today, with the weekday if it is near, and otherwise as
// a date.
func shortTime(t, now time.Time) string {
	t, now = t.Local(), now.Local()
	distance := t.Sub(now).Abs()
	switch {
	case distance < day && t.YearDay() == now.YearDay():
		return t.Format("15:04")
	case distance < 6*day: // beyond that a weekday is ambiguous
		return t.Format("Mon 15:04")
	default:
		return t.Format("2006-01-02")
	}
}

// runState returns a short status label and its color.
func runState(r console.Run, now time.Time) (string, fyne.ThemeColorName) {
	if r.Held {
		return "held", theme.ColorNameWarning
	}
	switch r.Status {
	case console.RunPending:
		return "waiting", theme.ColorNameForeground
	case console.RunRunning:
		return "running", theme.ColorNamePrimary
	case console.RunRetrying:
		return "retrying " + timeUntil(r.NextAt, now), theme.ColorNameWarning
	case console.RunSucceeded:
		return "succeeded", theme.ColorNameSuccess
	case console.RunDeadLettered:
		return "dead letter", theme.ColorNameError
	default:
		return string(r.Status), colorMuted
	}
}

// timeUntil formats a time in the near future.
func timeUntil(t, now time.Time) string {
	switch wait := t.Sub(now); {
	case wait < time.Second:
		return "now"
	case wait < time.Minute:
		return fmt.Sprintf("in %d s", int(wait.Seconds()))
	case wait < time.Hour:
		return fmt.Sprintf("in %d min", int(wait.Minutes()))
	default:
		return "at " + shortTime(t, now)
	}
}

// attemptCount formats the number of attempts, with the limit where it is relevant.
func attemptCount(r console.Run) string {
	if r.Status == console.RunSucceeded || r.MaxAttempts == 0 || r.Tried == 0 {
		return number(r.Tried)
	}
	return number(r.Tried) + " of " + number(max(r.MaxAttempts, r.Tried))
}

// dryRunSummary describes the result of a rule's dry run.
func dryRunSummary(t console.Trial, now time.Time) string {
	if t.Events == 0 {
		return "The stream has no events to test this rule on."
	}
	span := "in the last " + strings.TrimPrefix(roundedDuration(now.Sub(t.Since)), "1 ")
	text := "Would not have fired " + span + "."
	if t.Fired > 0 {
		text = fmt.Sprintf("Would have fired %s %s, last %s.", plural(t.Fired, "time", "times"), span, pastTime(t.Latest, now))
	}
	if t.Fired == 1 {
		text = fmt.Sprintf("Would have fired once %s, %s.", span, pastTime(t.Latest, now))
	}
	if t.Errors > 0 {
		text += fmt.Sprintf(" Evaluation failed for %s: %s", plural(t.Errors, "event", "events"), sentence(t.Error))
	}
	return text
}

// ticksSummary lists the next ticks of a schedule.
func ticksSummary(ticks []time.Time) string {
	layout := "Mon 2006-01-02 15:04"
	if len(ticks) > 1 && ticks[1].Sub(ticks[0]) < time.Minute {
		layout += ":05"
	}
	parts := make([]string, len(ticks))
	for i, at := range ticks {
		parts[i] = at.Local().Format(layout)
	}
	return "Next ticks (local time): " + strings.Join(parts, ", ") + "."
}

// roundedDuration formats d in whole minutes, hours or days.
func roundedDuration(d time.Duration) string {
	switch {
	case d < time.Hour:
		return plural(max(1, int(d.Round(time.Minute)/time.Minute)), "minute", "minutes")
	case d < 2*day:
		return plural(int(d.Round(time.Hour)/time.Hour), "hour", "hours")
	default:
		return plural(int(d.Round(day)/day), "day", "days")
	}
}

// pastTime formats t as in "on Tuesday 18:02".
func pastTime(t, now time.Time) string {
	t, now = t.Local(), now.Local()
	switch {
	case now.Sub(t) < day && t.YearDay() == now.YearDay():
		return "today at " + t.Format("15:04")
	case now.Sub(t) < 6*day:
		return "on " + t.Format("Monday 15:04")
	default:
		return "on " + t.Format("2006-01-02 15:04")
	}
}
