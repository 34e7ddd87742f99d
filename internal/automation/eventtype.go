package automation

import "slices"

// Reserved lists those types, sorted.
var Reserved = []string{
	"feedback_given",
	"rule_archived", "rule_due", "rule_errored", "rule_fired", "rule_installed", "rule_reset",
	"run_cancelled", "run_dead_lettered", "run_progressed", "run_requeued", "run_retrying",
	"run_skipped", "run_started", "run_succeeded",
	"tick",
}

// IsReserved reports whether name is in [Reserved].
func IsReserved(name string) bool { return slices.Contains(Reserved, name) }
