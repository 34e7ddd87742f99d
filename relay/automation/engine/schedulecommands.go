package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// putSchedule creates or updates a schedule.
func (o *request) putSchedule(ctx context.Context, cmd automation.PutSchedule) (outcome, earlier []byte, err error) {
	stored, err := o.scheduleSpecs(ctx, o.Space)
	if err != nil {
		return nil, nil, err
	}
	s, spec, err := o.parseSchedule(ctx, cmd.Schedule, stored)
	if err != nil {
		return nil, nil, err
	}

	if isEdit(stored[s.Name], spec) {
		if err := o.ticker.flush(ctx); err != nil {
			return nil, nil, err
		}
	}
	return o.changeSchedule(ctx, store.ScheduleChange{Name: s.Name, Spec: spec}, firstWarning(s.Warnings))
}

// isEdit reports whether spec changes a stored schedule.
func isEdit(stored, spec []byte) bool { return stored != nil && !bytes.Equal(stored, spec) }

// scheduleSpecs returns the JSON of a space's schedules, by name.
func (e *Engine) scheduleSpecs(ctx context.Context, space string) (map[string][]byte, error) {
	list, err := e.store.Schedules(ctx, space)
	if err != nil {
		return nil, fmt.Errorf("reading schedules: %w", err)
	}

	specs := make(map[string][]byte, len(list))
	for _, s := range list {
		specs[s.Name] = s.Spec
	}
	return specs, nil
}

// parseSchedule completes and validates a submitted schedule, and returns it with its stored form.
func (o *request) parseSchedule(ctx context.Context, text []byte, stored map[string][]byte) (rules.Schedule, []byte, error) {
	s, err := rules.ParseSchedule(text)
	if err == nil {
		_, err = s.Complete(text, stored[s.Name])
	}
	if invalid, ok := errors.AsType[*rules.InvalidError](err); ok {
		return s, nil, invalidSpec(invalid)
	}
	var invalid []rules.FieldError
	s.Streams, invalid = o.resolveStreams(ctx, s.Streams, true)
	if i := slices.Index(s.Streams, automation.RelayStream); i >= 0 {
		invalid = append(invalid, rules.FieldError{
			Loc: []string{"streams"}, Msg: fmt.Sprintf("%s is reserved for system events and cannot receive ticks", automation.RelayStream), Type: "stream",
		})
	}
	spec, err := s.MarshalJSON()
	if err != nil {
		return s, nil, err
	}
	if len(spec) > store.MaxSpec {
		invalid = append(invalid, rules.FieldError{Msg: fmt.Sprintf("schedule exceeds %d bytes", store.MaxSpec), Type: "too_long"})
	}
	if len(invalid) > 0 {
		return s, nil, invalidSpec(&rules.InvalidError{What: "schedule", Errors: invalid})
	}
	return s, spec, nil
}

// dropSchedule deletes a schedule.
func (o *request) dropSchedule(ctx context.Context, cmd automation.DropSchedule) (outcome, earlier []byte, err error) {
	return o.changeSchedule(ctx, store.ScheduleChange{Name: cmd.Schedule, Drop: true}, "")
}

// changeSchedule commits a change and makes the ticker reload.
func (o *request) changeSchedule(ctx context.Context, c store.ScheduleChange, warning string) (outcome, earlier []byte, err error) {
	outcome, earlier, err = o.commit(ctx, store.AutomationUpdate{Schedule: &c}, func(store.AutomationResult) any {
		return automation.ScheduleOutcome{Type: "schedule", Schedule: c.Name, Warning: warning}
	})
	if err == nil {
		o.ticker.wake()
		o.onChanged(o.Space)
	}
	return outcome, earlier, err
}
