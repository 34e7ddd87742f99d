package rules

import "slices"

// CatchesUp reports whether the rule should, by default, fire for the events that arrived while it
// was disabled. Most rules should not, because a late action surprises. But skipping would lose the
// alarm of an absence or a state, the "off" of a schedule, or the work of a worker or of another rule.
func (r *Rule) CatchesUp() bool {
	_, isAbsence := r.When.Pattern.(Absence)
	_, isState := r.When.Pattern.(StatePattern)
	isAlarm := isAbsence || isState && r.Then.Name == "notify" // a leak sensor may not report again
	return isAlarm || r.SelectsTicks() || passesWorkOn(r.Then.Name, r.Then.Params)
}

// SelectsTicks reports whether the filter names the type tick or, without any type, a tick's field schedule.
func (r *Rule) SelectsTicks() bool {
	if types := outline(r.When.Filter).types(); types != nil {
		return types["tick"]
	}
	return slices.Contains(inputsOf(r.When.Filter).fields, "schedule")
}

// passesWorkOn reports whether an action, or each of its steps, is worker or publish.
func passesWorkOn(action any, params Object) bool {
	if action != "steps" {
		return action == "worker" || action == "publish"
	}

	steps, _ := params["steps"].(List)
	for _, value := range steps {
		step, _ := value.(Object)
		if !passesWorkOn(step["action"], step.object("params")) {
			return false
		}
	}
	return true
}
