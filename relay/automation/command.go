package automation

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"hearth/relay/access"
	"hearth/relay/store"
)

// Do executes a command at most once per space, actor, stream and command_id. A repeat
// gets the stored result, regardless of its content or transport. Rejections are stored
// too, unless they are transient.
//
// Do needs no lookup beforehand: the store detects a repeat when it writes the command's
// effect or rejection.
func (s *Service) Do(ctx context.Context, c Caller, stream string, f Frame) CommandResult {
	if c.ReadOnly { // storing this rejection would be a write
		return Refused(f.CommandID, Reject(access.ErrReadOnly))
	}
	if err := checkStream(stream); err != nil {
		return Refused(f.CommandID, Reject(err))
	}
	command := store.Command{Space: c.Space, Actor: c.Actor.Participant(), Stream: stream, ID: f.CommandID}
	outcome, earlier, err := s.run(ctx, c, command, f.Command)
	if err != nil {
		r := Reject(err)
		if !r.Type.isFinal() {
			return Refused(f.CommandID, r)
		}
		if earlier, err = s.store.SaveResult(ctx, command, encodeRejection(r)); err != nil {
			return Refused(f.CommandID, Reject(err))
		}
	}
	if earlier != nil {
		return decodeResult(f.CommandID, earlier)
	}
	return CommandResult{Type: resultType, CommandID: &f.CommandID, OK: true, Outcome: outcome}
}

// run executes a command. It returns the outcome or, if the command ran before, the
// earlier result.
func (s *Service) run(ctx context.Context, c Caller, command store.Command, payload any) (outcome, earlier []byte, err error) {
	publish, ok := payload.(PublishCommand)
	if !ok {
		return s.operate(ctx, c, command, payload)
	}
	p := Publication{Events: []NewEvent{publish.NewEvent}, CorrelationID: publish.CorrelationID, form: formCommand}
	done, err := s.publish(ctx, c, command.Stream, p, &command)
	if err != nil || done.Earlier != nil {
		return nil, done.Earlier, err
	}
	return done.Events[0].Outcome(), nil, nil
}

// operate authorizes a command and dispatches it to its Operator.
func (s *Service) operate(ctx context.Context, c Caller, command store.Command, payload any) (outcome, earlier []byte, err error) {
	var operator Operator = s.automations.Rules
	switch payload.(type) {
	case RetryRun, SkipRun, CancelRun:
		operator = s.automations.Runs
	case ReplayRule, AcknowledgeDeadLetter:
	case InstallRule, UpdateRule, ArchiveRule, PutSchedule, DropSchedule:
		if !c.managesRules() {
			return nil, nil, errRulesNeedOwner
		}
	default:
		return nil, nil, fmt.Errorf("unsupported command type %T", payload)
	}
	s.releaseMoves(ctx, payload)
	return operator.Operate(ctx, c, command, payload)
}

// Outcome encodes a command's outcome for the client, and as a result for the store.
func Outcome(v any) (outcome, result []byte) {
	outcome, _ = PlainJSON(v) // outcomes always encode
	return outcome, slices.Concat([]byte(`{"outcome":`), outcome, []byte(`}`))
}

// Refused returns the result of a rejected command. id is empty if it could not be
// decoded.
func Refused(id string, r *Rejection) CommandResult {
	result := CommandResult{Type: resultType, Rejection: r}
	if id != "" {
		result.CommandID = &id
	}
	return result
}

// storedResult is the stored form of a command result. Exactly one field is set.
type storedResult struct {
	Outcome   json.RawMessage `json:"outcome,omitempty"`
	Rejection *Rejection      `json:"rejection,omitempty"`
}

// encodeRejection encodes r for the store, dropping field errors until it fits. The first
// response uses this form too, so that repeats match it.
func encodeRejection(r *Rejection) []byte {
	for {
		result, _ := json.Marshal(storedResult{Rejection: r}) // rejections always encode
		if len(result) <= store.MaxResult || len(r.Errors) == 0 {
			return result
		}
		shorter := *r
		shorter.Errors = r.Errors[:len(r.Errors)/2]
		r = &shorter
	}
}

// decodeResult decodes a stored command result.
func decodeResult(id string, result []byte) CommandResult {
	var m storedResult
	if err := json.Unmarshal(result, &m); err != nil || m.Outcome == nil && m.Rejection == nil {
		return Refused(id, Reject(fmt.Errorf("invalid stored result for command %.80q: %.80q", id, result)))
	}
	return CommandResult{
		Type: resultType, CommandID: &id, OK: m.Rejection == nil, Outcome: m.Outcome, Rejection: m.Rejection,
	}
}

// isFinal reports whether a rejection is stored as the command's result. Other rejections
// are transient.
func (t RejectionType) isFinal() bool {
	switch t {
	case NotFound, InvalidState, ValidationFailed, Forbidden, DepthExceeded, TooLarge:
		return true
	}
	return false
}
