package engine

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// applyPlan collects the updates and outcomes of one Apply call.
type applyPlan struct {
	request
	stored  map[string]store.Rule    // newest versions by name
	specs   map[string][]byte        // stored schedules by name
	seen    map[[2]string]bool       // by kind and name
	updates []store.AutomationUpdate // changed rules, then schedules
	result  automation.Applied

	editsSchedule bool
}

// Apply creates or updates rules and schedules in one transaction. It stops at the first
// invalid definition. The caller must have authorized the change.
func (e *Engine) Apply(ctx context.Context, c automation.Caller, d automation.Definitions) (automation.Applied, error) {
	plan, err := e.planApply(ctx, c, d)
	if err != nil {
		return automation.Applied{}, err
	}
	e.Resume(ctx)
	if plan.editsSchedule {
		if err := e.ticker.flush(ctx); err != nil {
			return automation.Applied{}, err
		}
	}

	done, err := e.store.UpdateAutomations(ctx, plan.updates)
	if err != nil {
		return automation.Applied{}, err
	}
	for i := range plan.result.Rules {
		if outcome := &plan.result.Rules[i]; !outcome.Duplicate {
			outcome.Seq, done = done[0].First, done[1:]
		}
	}
	if len(d.Rules) > 0 {
		e.RulesChanged(c.Space)
	}
	if len(d.Schedules) > 0 {
		e.ticker.wake()
		e.onChanged(c.Space)
	}
	return plan.result, nil
}

func (e *Engine) planApply(ctx context.Context, c automation.Caller, d automation.Definitions) (*applyPlan, error) {
	stored, _, err := e.store.Rules(ctx, c.Space)
	if err != nil {
		return nil, fmt.Errorf("reading rules: %w", err)
	}
	specs, err := e.scheduleSpecs(ctx, c.Space)
	if err != nil {
		return nil, err
	}

	plan := &applyPlan{
		Engine: e, Space: c.Space, actor: c.Actor,
		stored: make(map[string]store.Rule, len(stored)),
		specs:  specs,
		seen:   make(map[[2]string]bool),
		result: automation.Applied{Rules: []automation.RuleVersionOutcome{}, Schedules: []automation.ScheduleOutcome{}},
	}
	for _, r := range stored {
		plan.stored[r.Name] = r
	}
	for i, text := range d.Rules {
		if err := plan.addRule(ctx, text); err != nil {
			return nil, inList(err, "rules", i)
		}
	}
	for i, text := range d.Schedules {
		if err := plan.addSchedule(ctx, text); err != nil {
			return nil, inList(err, "schedules", i)
		}
	}
	return plan, nil
}

func (plan *applyPlan) addRule(ctx context.Context, text []byte) error {
	s, err := parseRule(text, nil)
	if err != nil {
		return err
	}
	newest := plan.stored[s.rule.Name]
	p, err := plan.propose(ctx, s, newest, installedSpec(newest) == nil)
	if err != nil {
		return err
	}

	outcome := automation.RuleVersionOutcome{
		Type: "rule_version", Rule: p.name, Version: newest.Version, Warning: firstWarning(s.rule.Warnings),
		Duplicate: !newest.Archived && bytes.Equal(newest.Spec, p.spec),
	}
	if !outcome.Duplicate {
		outcome.Version++
		o := plan.request
		o.Name = p.stream // receives the rule_installed event
		rule, reserved, err := o.nextVersion(p, newest)
		if err != nil {
			return err
		}
		rule.Space, rule.Name, rule.Version = o.Space, p.name, outcome.Version
		if rule.Actor, err = o.actor.MarshalJSON(); err != nil {
			return err
		}
		plan.updates = append(plan.updates, store.AutomationUpdate{Ref: o.Ref, Rule: rule, Events: []store.ReservedEvent{reserved}})

		lostEnds := o.warnOfLostEnds(ctx, &newest, rule)
		outcome.Warning = cmp.Or(lostEnds, outcome.Warning)
	}
	plan.result.Rules = append(plan.result.Rules, outcome)
	return plan.checkUnique("rule", p.name)
}

func (plan *applyPlan) addSchedule(ctx context.Context, text []byte) error {
	s, spec, err := plan.parseSchedule(ctx, text, plan.specs)
	if err != nil {
		return err
	}
	if isEdit(plan.specs[s.Name], spec) {
		plan.editsSchedule = true
	}

	plan.updates = append(plan.updates, store.AutomationUpdate{
		Space: plan.Space, Name: s.Streams[0], Schedule: &store.ScheduleChange{Name: s.Name, Spec: spec},
	})
	plan.result.Schedules = append(plan.result.Schedules, automation.ScheduleOutcome{Type: "schedule", Schedule: s.Name, Warning: firstWarning(s.Warnings)})
	return plan.checkUnique("schedule", s.Name)
}

func (plan *applyPlan) checkUnique(kind, name string) error {
	key := [2]string{kind, name}
	if plan.seen[key] {
		return invalidSpec(&rules.InvalidError{What: kind, Errors: []rules.FieldError{
			{Loc: []string{"name"}, Msg: fmt.Sprintf("%s %.100q is defined twice", kind, name), Type: "value_error"},
		}})
	}
	plan.seen[key] = true
	return nil
}

// inList moves the field errors of [invalidSpec] from the command to a list element.
func inList(err error, list string, index int) error {
	if r, ok := errors.AsType[*automation.Rejection](err); ok && len(r.Errors) > 0 {
		for _, e := range r.Errors {
			copy(e.Loc, []string{list, strconv.Itoa(index)})
		}
		r.Message = r.Errors[0].Error()
	}
	return err
}
