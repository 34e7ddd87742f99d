package automations

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs/jobrule"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// systemStreamShort names the system stream in a narrow column.
const systemStreamShort = "this relay"

// streamsShort summarizes the streams of a rule or schedule for a column.
func streamsShort(names []string) string {
	switch {
	case len(names) != 1:
		return format.Plural(len(names), "stream", "streams")
	case names[0] == admin.RelayStream:
		return systemStreamShort
	default:
		return names[0]
	}
}

// lastFired does not say "never", because a restore drops the record of earlier firings.
func lastFired(s admin.RuleInStream, now time.Time) string {
	if s.FiredAt.IsZero() {
		return "–"
	}
	return format.Ago(s.FiredAt, now)
}

// ruleTotals aggregates a rule's state over its streams and returns their names.
func ruleTotals(r admin.Rule) (all admin.RuleInStream, names []string) {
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
		all.Trouble, all.Warning = cmp.Or(all.Trouble, s.Trouble), cmp.Or(all.Warning, s.Warning)
		all.Unarmed, all.Overdue = all.Unarmed || s.Unarmed, all.Overdue || s.Overdue
		all.Pending = all.Pending || s.Pending
		all.Active = cmp.Or(all.Active, s.Active)
	}
	return all, names
}

// ruleState returns a short status label and its color. The green labels rest on the state that the engine
// has stored for the rule, as of the window's last load. They say nothing about the device that the rule calls.
func ruleState(r admin.Rule, now time.Time) (string, fyne.ThemeColorName) {
	all, streams := ruleTotals(r)
	isJobFailure := slices.Contains(streams, jobrule.Stream) && strings.HasSuffix(r.Name, jobrule.Failed)
	switch {
	case all.Trouble != "":
		return "error", theme.ColorNameError
	case all.Letters > 0:
		return format.Plural(all.Letters, "dead letter", "dead letters"), theme.ColorNameError
	case !r.On && all.Active != "":
		return "off, active", theme.ColorNameWarning
	case !r.On:
		return "off", style.ColorMuted
	case all.Overdue:
		return "overdue", theme.ColorNameWarning
	case all.Warning != "":
		return "warning", theme.ColorNameWarning
	case all.Unarmed:
		return "no event yet", theme.ColorNameWarning
	case all.Pending:
		return "pending", theme.ColorNameSuccess
	case all.Active != "" && isJobFailure:
		return "active", theme.ColorNameWarning
	case all.Active != "":
		return "active", theme.ColorNameSuccess
	case !all.Due.IsZero():
		return "due " + shortTime(all.Due, now), theme.ColorNameSuccess
	default:
		return "on", theme.ColorNameForeground // not green: a misspelled rule is on too
	}
}

// shortTime formats t as a time if it is today, with the weekday if it is near, and
// otherwise as a date.
func shortTime(t, now time.Time) string {
	t, now = t.Local(), now.Local()
	distance := t.Sub(now).Abs()
	switch {
	case distance < format.Day && t.YearDay() == now.YearDay():
		return t.Format("15:04")
	case distance < 6*format.Day: // beyond that a weekday is ambiguous
		return t.Format("Mon 15:04")
	default:
		return format.Date(t)
	}
}

// runStatus returns a short status label and its color. "Succeeded" is the stored result of the run's last
// attempt, such as a webhook's response or a program's exit code, and is as old as that attempt.
func runStatus(r admin.Run, now time.Time) (string, fyne.ThemeColorName) {
	if r.Held {
		return "held", theme.ColorNameWarning
	}
	switch r.Status {
	case admin.RunPending:
		return "waiting", theme.ColorNameForeground
	case admin.RunRunning:
		return "running", theme.ColorNamePrimary
	case admin.RunRetrying:
		return "retrying " + timeUntil(r.NextAt, now), theme.ColorNameWarning
	case admin.RunSucceeded:
		return "succeeded", theme.ColorNameSuccess
	case admin.RunDeadLettered:
		return "dead letter", theme.ColorNameError
	default:
		return string(r.Status), style.ColorMuted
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
func attemptCount(r admin.Run) string {
	if r.Status == admin.RunSucceeded || r.MaxAttempts == 0 || r.Tried == 0 {
		return format.Number(r.Tried)
	}
	return format.Number(r.Tried) + " of " + format.Number(max(r.MaxAttempts, r.Tried))
}
