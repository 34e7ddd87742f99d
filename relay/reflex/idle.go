package reflex

import (
	"context"
	"time"
)

// disabledAutomation is the WorkQueue and RuleInspector of a service without automations.
type disabledAutomation struct{}

var errAutomationDisabled = &Rejection{Type: InvalidState, Message: "automations are disabled on this relay"}

// Claim implements [WorkQueue].
func (disabledAutomation) Claim(context.Context, Caller, string, Claim) (*Work, error) {
	return nil, errAutomationDisabled
}

// Report implements [WorkQueue].
func (disabledAutomation) Report(context.Context, Caller, string, string, any) (time.Time, error) {
	return time.Time{}, errAutomationDisabled
}

// Explain implements [RuleInspector].
func (disabledAutomation) Explain(context.Context, Caller, string, string, uint64) (Explanation, error) {
	return Explanation{}, errAutomationDisabled
}

// Rehearse implements [RuleInspector].
func (disabledAutomation) Rehearse(context.Context, Caller, string, Rehearse) (Rehearsal, error) {
	return Rehearsal{}, errAutomationDisabled
}
