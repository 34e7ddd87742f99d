package rules

// ignores reports whether the envelope's stage is [Own].
func (r *Rule) ignores(e *Envelope) bool {
	return e.Type == ruleDue || isAboutRule(e.Type) && e.Event.fieldEquals("rule", r.Name)
}

// isAboutRule reports whether events of this type describe a rule, its runs or its
// notifications. Their rule field names the rule, which ignores them so that it cannot
// trigger itself.
func isAboutRule(eventType string) bool {
	switch eventType {
	case "rule_fired", "rule_errored", "rule_reset", "rule_installed", "rule_archived",
		"run_started", "run_progressed", "run_retrying", "run_succeeded",
		"run_dead_lettered", "run_cancelled", "run_skipped", "run_requeued",
		"noticed":
		return true
	}
	return false
}

// ruleDue is the type of the event that the relay appends when a deadline passes. It only
// advances the clocks of all rules. If rules could match it, waiting would itself count
// as activity.
const ruleDue = "rule_due"
