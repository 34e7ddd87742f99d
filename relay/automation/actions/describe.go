package actions

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/admin/jobs/jobrule"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// summarize is like describeFiring, but quotes the numbers that have crossed the rule's limits, if there are any.
func (a *attempt) summarize(ctx context.Context, now time.Time) string {
	values := a.describeValues(ctx)
	if values == "" {
		return a.describeFiring(ctx, now)
	}
	if p, isCount := a.Rule.When.Pattern.(rules.Count); isCount {
		values = fmt.Sprintf("%d events, the last with %s", p.AtLeast, values)
	}

	_, eventType, at := a.lastEvent(ctx)
	return fmt.Sprintf("%s%s: %s, %s.", eventType, a.describeScope(eventType), values, formatRecent(at, now))
}

// describeValues applies [rules.Rule.DescribeValues] to the newest matched event. It returns "" if that is unreadable.
func (a *attempt) describeValues(ctx context.Context) string {
	list, err := matched(ctx, a.options.Log, a.Run, 1)
	if err != nil || len(list) == 0 {
		return ""
	}
	envelope, err := store.ReadEnvelope(list[0])
	if err != nil {
		return ""
	}
	event, err := rules.ReadEvent(envelope.Event)
	if err != nil {
		return ""
	}
	return a.Rule.DescribeValues(event, a.Run.Active == nil || *a.Run.Active)
}

// describeFiring returns the default text of an alert. It quotes no event data but the
// scope, because the text may go to a public server.
func (a *attempt) describeFiring(ctx context.Context, now time.Time) string {
	scope := a.describeScope("")
	if active := a.Run.Active; active != nil {
		change := "Ended"
		if *active {
			change = "Started"
		}
		return fmt.Sprintf("%s%s on %s.", change, scope, formatRecent(cmp.Or(a.Run.CausedAt, a.Run.CreatedAt), now))
	}

	sender, eventType, at := a.lastEvent(ctx)
	switch p := a.Rule.When.Pattern.(type) {
	case rules.Absence:
		if at.IsZero() { // counted from saving
			at = cmp.Or(a.Run.CausedAt, a.Run.CreatedAt).Add(-p.Within.Time())
			if types, _ := a.Rule.EventTypes(); len(types) == 1 {
				sender = types[0] // by default the name of its hook
			}
		}
		if types, _ := a.Rule.EventTypes(); jobrule.Is(a.Rule.Name, a.Rule.Streams, types) {
			late := cmp.Or(a.Run.CausedAt, a.Run.CreatedAt)
			if !late.After(at) { // the example of a dry run has no deadline
				late = at.Add(p.Within.Time())
			}
			return describeLateJob(cmp.Or(sender, eventType), at, late)
		}
		if sender == "" {
			return fmt.Sprintf("No %s event%s since %s.", eventType, a.describeScope(eventType), formatRecent(at, now))
		}
		return fmt.Sprintf("%s%s has not reported since %s.", sender, scope, formatRecent(at, now))
	case rules.Count:
		return fmt.Sprintf("%d events%s, the last of type %s on %s.", p.AtLeast, scope, eventType, formatRecent(at, now))
	}
	if sender == "" || sender == eventType {
		return fmt.Sprintf("Event %s%s on %s.", eventType, scope, formatRecent(at, now))
	}
	return fmt.Sprintf("%s reported %s%s on %s.", sender, eventType, scope, formatRecent(at, now))
}

// describeLateJob describes a job that may still report failures. The times have the form of
// localTime, as in the job's other alerts.
func describeLateJob(name string, since, late time.Time) string {
	const layout = "2006-01-02 15:04 MST"
	return fmt.Sprintf("%s has not succeeded since %s. It became late at %s.", name, since.Local().Format(layout), late.Local().Format(layout))
}

// lastEvent returns the hook or other source, the type and the time of the newest matched
// event. Without a readable one, it returns the scope's type, or the types that the rule matches.
func (a *attempt) lastEvent(ctx context.Context) (sender, eventType string, at time.Time) {
	var e automation.Envelope
	list, err := matched(ctx, a.options.Log, a.Run, 1)
	if err != nil || len(list) == 0 || json.Unmarshal(list[0], &e) != nil {
		if _, absence := a.Rule.When.Pattern.(rules.Absence); !absence {
			at = a.Run.CreatedAt
		}
		if name := a.scopeType(); name != "" {
			return "", name, at
		}
		if types, all := a.Rule.EventTypes(); !all {
			return "", strings.Join(types, " or "), at
		}
		return "", "matching", at
	}
	if e.Actor.Kind == automation.Source {
		sender = e.Actor.Name
	}

	at = e.TS
	if record, err := a.options.Log.Record(ctx, a.Run.Ref, e.Seq); err == nil {
		at = clock.Stream{Last: at, Wall: record.WrittenAt}.Written()
	}
	return sender, e.Event.Type, at
}

// describeScope returns the scope's values in parentheses after a space, or "". It omits an empty value,
// and the value that the sentence has already.
func (a *attempt) describeScope(named string) string {
	value, _ := rules.Decode([]byte(a.Run.ScopeKey)) // the engine wrote it
	list, _ := value.(rules.List)
	var texts []string
	for _, v := range list {
		if text, err := formatValue(v); err == nil && text != "" && text != named {
			texts = append(texts, text)
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return " (" + strings.Join(texts, ", ") + ")"
}

// formatRecent formats a local time, with the date unless the weekday identifies it.
func formatRecent(at, now time.Time) string {
	const week = 6 * 24 * time.Hour
	if now.Sub(at).Abs() < week {
		return at.Local().Format("Mon 15:04")
	}
	return at.Local().Format("Mon 2 Jan 15:04")
}
