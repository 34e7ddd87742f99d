// Package describe summarizes a rule or schedule in one English sentence.
package describe

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"hearth/internal/base/input"
	"hearth/relay/admin/render"
	"hearth/relay/automation/rules"
)

const (
	// maxConditionLen limits a filter's conditions to about one line, in characters.
	maxConditionLen = 160

	// maxNameLen limits a name, in characters.
	maxNameLen = 60

	// maxListed is the number of items shown from a long list.
	maxListed = 3

	// maxSteps is the number of steps shown from a sequence.
	maxSteps = 4
)

// Rule returns a one-line summary of r.
func Rule(r rules.Rule) string {
	return "When " + trigger(r) + ", then " + action(r.Then) + stateScope(r) + throttle(r) + dedupe(r.When.Dedupe) + expiry(r.MaxAge) + "."
}

// trigger describes when r fires.
func trigger(r rules.Rule) string {
	selected := splitFilter(r.WrittenFilter())
	grouping := scope(r.Scope.Fields)
	switch p := r.When.Pattern.(type) {
	case rules.Count:
		if p.AtLeast > 1 {
			return fmt.Sprintf("%d %s%s arrive within %s", p.AtLeast, selected.phrase("events"), grouping, input.SpellDuration(p.Within.Time()))
		}
	case rules.Sequence:
		var steps []string
		for i, step := range p.Steps {
			if i == maxSteps {
				steps = append(steps, fmt.Sprintf("%d more", len(p.Steps)-i))
				break
			}
			steps = append(steps, splitFilter(step).phrase("an event"))
		}
		among := ""
		if len(selected.conditions) > 0 {
			among = "among events" + selected.with() + " "
		}
		return among + strings.Join(steps, " and then ") + grouping + " arrive within " + input.SpellDuration(p.Within.Time())
	case rules.StatePattern:
		if typesOf(p.Is) != nil { // the tests name the types
			selected.types = nil
		}
		if len(selected.types) > 1 && !slices.Contains(r.Scope.Fields, "type") {
			return stateTrigger(p, "the latest event of "+selected.phrase(""))
		}
		return stateTrigger(p, selected.phrase("a sender"))
	case rules.Absence:
		if p.FromSave {
			return fmt.Sprintf("no %s arrives for %s", selected.phrase("event"), input.SpellDuration(p.Within.Time()))
		}
		return fmt.Sprintf("no %s%s arrives for %s after the last one", selected.phrase("event"), grouping, input.SpellDuration(p.Within.Time()))
	}
	return selected.phrase("an event") + " arrives"
}

// scope describes the fields that events are grouped by.
func scope(fields []string) string {
	if len(fields) == 0 {
		return ""
	}
	return " for the same " + joinList(displayNames(fields), "and")
}

func throttle(r rules.Rule) string {
	t := r.When.Throttle
	if t == nil {
		return ""
	}
	frequency := fmt.Sprintf("%d times", t.AtMost)
	switch t.AtMost {
	case 1:
		frequency = "once"
	case 2:
		frequency = "twice"
	}
	each := ""
	if isSingleEvent(r.When.Pattern) && len(r.Scope.Fields) > 0 { // otherwise trigger has described the scope
		each = " for each " + joinList(displayNames(r.Scope.Fields), "and")
	}
	return fmt.Sprintf(", at most %s in %s%s", frequency, input.SpellDuration(t.Per.Time()), each)
}

// isSingleEvent reports whether one event completes p.
func isSingleEvent(p rules.Pattern) bool {
	count, counts := p.(rules.Count)
	_, each := p.(rules.Each)
	return each || counts && count.AtLeast == 1
}

func dedupe(d *rules.Dedupe) string {
	if d == nil {
		return ""
	}
	return fmt.Sprintf("; ignore duplicates with the same %s for %s", joinList(displayNames(d.Key), "and"), input.SpellDuration(d.Within.Time()))
}

func expiry(maxAge rules.Duration) string {
	if maxAge == 0 {
		return ""
	}
	return "; skip a run that is over " + input.SpellDuration(maxAge.Time()) + " late"
}

// action describes an action, or each step of a steps action.
func action(a rules.Action) string {
	steps, _ := a.Params["steps"].(rules.List)
	if a.Name != "steps" || len(steps) == 0 {
		return actionPhrase(a.Name, a.Params)
	}
	var phrases []string
	for _, s := range steps {
		step, _ := s.(rules.Object)
		name, _ := step["action"].(string)
		params, _ := step["params"].(rules.Object)
		phrases = append(phrases, actionPhrase(name, params))
	}
	return joinList(phrases, "and")
}

// actionPhrase describes one action as a verb phrase. It shows only the host of a
// webhook, because the rest of the URL may contain a token.
func actionPhrase(name string, params rules.Object) string {
	if name != "webhook" {
		return render.Line(name, maxNameLen)
	}
	target, _ := params["url"].(string)
	if u, err := url.Parse(target); err == nil && u.Hostname() != "" {
		return "call " + render.Line(u.Hostname(), maxNameLen)
	}
	return "call a webhook"
}

// displayNames shortens and escapes names.
func displayNames(raw []string) []string {
	shown := make([]string, len(raw))
	for i, name := range raw {
		shown[i] = render.Line(name, maxNameLen)
	}
	return shown
}

// joinList joins items with commas and a final conjunction. It truncates long lists.
func joinList(items []string, conjunction string) string {
	if more := len(items) - maxListed; more > 1 {
		items = append(items[:maxListed:maxListed], fmt.Sprintf("%d more", more))
	}
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + " " + conjunction + " " + items[last]
}
