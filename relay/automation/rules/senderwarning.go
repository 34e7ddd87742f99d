package rules

import (
	"fmt"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// describeShared returns the warning that senders, which differ in a field, share one state or one deadline.
func (r *Rule) describeShared(senders, field string) string {
	t := r.Terms
	var each string
	if len(r.Scope.Fields) > 0 {
		each = " for each " + strings.Join(r.Scope.Fields, " and ")
	}

	effect := t.pick("state", "condition") + each + ", so one sensor can end it while another still reports " + t.pick("the condition", "it") + "; to track each sensor"
	_, isAbsence := r.When.Pattern.(Absence)
	if isAbsence {
		effect = "deadline" + each + ", so one sensor can hide the silence of another; if each sensor must report"
	}

	text := fmt.Sprintf("a report of %s sets one shared %s, add %s to %s", senders, effect, field, t.pick("the scope", "Group by"))
	if !isAbsence && r.Then.Name != "notify" {
		text += ", but to switch one device, combine the sensors before they report"
	}
	return text
}

// sharedTypes describes the types that set one state or one deadline. It returns "" if there is only
// one such type, or if the filter does not select by type.
func (r *Rule) sharedTypes() string {
	if r.ofJob || slices.Contains(r.Scope.Fields, "type") {
		return ""
	}

	types := r.outline.types()
	if pattern, isState := r.When.Pattern.(StatePattern); isState {
		start, end := inputsOf(pattern.Is).onlyField(), inputsOf(pattern.Until).onlyField()
		endedByOther := start != "" && end != "" && start != end // another kind of device may end the state
		if endedByOther || !inputsOf(pattern.Is).hasData() {
			return ""
		}
		types = types.intersect(outline(pattern.Is).types())
	} else if r.separatesSenders() || types.isOneSender() {
		return ""
	}

	if len(types) > 1 {
		return formatAlternatives(stringList(types.sorted()))
	}
	if types == nil && slices.ContainsFunc(conjuncts(r.outline), testsOnlyType) {
		return "any type that passes the filter"
	}
	return ""
}

func testsOnlyType(f Filter) bool {
	in := inputsOf(f)
	return len(in.fields) > 0 && !in.hasData()
}

// outcome matches the end of a type that says what has happened, and not where.
var outcome = lazyregexp.New(`(?i)[._/-](on|off|(un)?locked|open(ed)?|closed?|start(ed)?|stop(ped)?|ok|done|fail(ed)?|log)$`)

// isOneSender reports whether the types differ only in their outcome, as door.opened and door.closed do.
func (t typeSet) isOneSender() bool {
	stems := make(map[string]bool)
	for name := range t {
		stems[outcome().ReplaceAllString(name, "")] = true
	}
	return len(stems) == 1
}
