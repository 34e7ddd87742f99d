package store

import "slices"

// ReservedTypes lists the event types that only the relay may publish, sorted.
var ReservedTypes = []string{
	"feedback_given",
	"rule_archived", "rule_due", "rule_errored", "rule_fired", "rule_installed", "rule_reset",
	"run_cancelled", "run_dead_lettered", "run_progressed", "run_requeued", "run_retrying",
	"run_skipped", "run_started", "run_succeeded",
	"tick",
}

// IsReservedType reports whether name is in [ReservedTypes].
func IsReservedType(name string) bool { return slices.Contains(ReservedTypes, name) }
