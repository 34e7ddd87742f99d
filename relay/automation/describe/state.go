package describe

import (
	"hearth/internal/base/input"
	"hearth/relay/admin/render"
	"hearth/relay/automation/rules"
)

// stateTrigger describes when a state pattern fires. events names its reports.
func stateTrigger(p rules.StatePattern, events string) string {
	start := stateTest(p.Is) + lasting(p.For)
	end := "that has ended"
	if p.Until != nil {
		end = "it reports " + stateTest(p.Until)
	}
	end += lasting(p.UntilFor)

	if p.Fire == rules.FireEnd {
		return events + " has reported " + start + ", and later " + end
	}
	verb := " reports "
	if p.For == 0 {
		verb = " first reports "
	}
	if p.Fire == rules.FireBoth {
		return events + verb + start + ", and again when " + end
	}
	return events + verb + start + " (once, until " + end + ")"
}

func stateTest(f rules.Filter) string {
	if types := typesOf(f); types != nil {
		return joinList(displayNames(types), "or")
	}
	return render.Line(threeValued.condition(f, false), maxConditionLen)
}

func lasting(d rules.Duration) string {
	if d == 0 {
		return ""
	}
	return " for " + input.SpellDuration(d.Time())
}

// stateScope describes the scope of a state rule, whose trigger has no room for it.
func stateScope(r rules.Rule) string {
	if _, ok := r.When.Pattern.(rules.StatePattern); !ok || len(r.Scope.Fields) == 0 {
		return ""
	}
	return ", separately for each " + joinList(displayNames(r.Scope.Fields), "and")
}
