package store

import "fmt"

// StaleError reports that the state an AutomationUpdate is based on has changed. The caller should
// reload the state and retry.
type StaleError struct {
	Ref
	What string // "stream", "rules", "rule", "run", "letter" or "schedule"
	Name string // name, ID or number of the item; empty for "stream" and "rules"
}

func (e *StaleError) Error() string {
	if e.Name == "" {
		return fmt.Sprintf("concurrent change to the %s of %q", e.What, e.Ref.Name)
	}
	return fmt.Sprintf("concurrent change to %s %.100q in stream %q", e.What, e.Name, e.Ref.Name)
}

// UnknownRuleError reports that a rule does not exist.
type UnknownRuleError struct{ Name string }

func (e *UnknownRuleError) Error() string { return fmt.Sprintf("rule %.100q not found", e.Name) }

// UnknownScheduleError reports that a schedule does not exist.
type UnknownScheduleError struct{ Name string }

func (e *UnknownScheduleError) Error() string {
	return fmt.Sprintf("schedule %.100q not found", e.Name)
}

// UnknownRunError reports that a run does not exist.
type UnknownRunError struct {
	Ref
	ID string
}

func (e *UnknownRunError) Error() string {
	return fmt.Sprintf("stream %q has no run %.100q", e.Name, e.ID)
}

// UnknownDeadLetterError reports that a dead letter does not exist.
type UnknownDeadLetterError struct {
	Ref
	Number uint64
}

func (e *UnknownDeadLetterError) Error() string {
	return fmt.Sprintf("stream %q has no dead letter %d", e.Name, e.Number)
}

// TooManyRulesError reports that a space has reached MaxRules.
type TooManyRulesError struct{}

func (*TooManyRulesError) Error() string {
	return fmt.Sprintf("limit of %d rules reached: archive an unused rule", MaxRules)
}

// TooManySchedulesError reports that a space has reached MaxSchedules.
type TooManySchedulesError struct{}

func (*TooManySchedulesError) Error() string {
	return fmt.Sprintf("limit of %d schedules reached: delete an unused schedule", MaxSchedules)
}
