package runs

import (
	"errors"
	"fmt"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/store"
)

// reasonSending is the reason of a running attempt from just before it sends a request that must not
// be repeated, until it commits the result or the step's checkpoint. After a kill, it shows whether
// the request may have left.
const reasonSending = "sending"

// markSending commits reasonSending. It does not wait for a full disk, because the connection is
// already open and would go stale.
func (a *attempt) markSending() error {
	err := a.tryUpdate(func(run *store.RuleRun) (store.ReservedEvent, error) {
		setAttemptReason(run, reasonSending)
		return store.ReservedEvent{}, nil
	})
	if err != nil {
		return fmt.Errorf("record the request before sending it: %w", err)
	}
	return nil
}

// mayHaveActed reports whether an action that was cancelled with the result err may have sent a
// request that must not be repeated.
func (a *attempt) mayHaveActed(err error) bool {
	if failure, ok := errors.AsType[*actions.Failure](err); ok { // the action knows what became of its request
		return failure.Reason == automation.ReasonUnanswered
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	return isSending(&a.run)
}

func isSending(run *store.RuleRun) bool { return lastAttempt(run).Reason == reasonSending }

// setAttemptReason changes the running attempt, but no earlier copy of the run.
func setAttemptReason(run *store.RuleRun, reason string) {
	run.Attempts = slices.Clone(run.Attempts)
	lastAttempt(run).Reason = reason
}
