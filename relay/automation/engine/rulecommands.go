package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Event types that record rule versions; see [automation.ReservedEvents].
const (
	ruleInstalled = "rule_installed"
	ruleArchived  = "rule_archived"
)

// submission is a rule as a client has sent it.
type submission struct {
	rule       rules.Rule
	text       []byte
	provenance []byte
}

// proposal is a validated rule that is ready to be stored.
type proposal struct {
	name       string
	stream     string // the first of its streams
	spec       []byte
	provenance []byte
	event      automation.RuleInstalled // without the version
}

// install adds a new rule or reinstalls an archived one.
func (o *request) install(ctx context.Context, cmd automation.InstallRule) (outcome, earlier []byte, err error) {
	s, err := parseRule(cmd.Rule, cmd.Provenance)
	if err != nil {
		return nil, nil, err
	}
	return o.putVersion(ctx, s.rule.Name, firstWarning(s.rule.Warnings), func(newest store.Rule) (*store.Rule, store.ReservedEvent, error) {
		p, err := o.propose(ctx, s, newest, true)
		switch {
		case err != nil:
			return nil, store.ReservedEvent{}, err
		case newest.Version == 0 || newest.Archived:
			return o.nextVersion(p, newest)
		case bytes.Equal(newest.Spec, p.spec):
			return nil, store.ReservedEvent{}, nil
		}
		return nil, store.ReservedEvent{}, invalidState("a different rule named %.100q exists: change it with update_rule, or choose another name", p.name)
	})
}

// update adds a version to an installed rule.
func (o *request) update(ctx context.Context, cmd automation.UpdateRule) (outcome, earlier []byte, err error) {
	s, err := parseRule(cmd.Rule, cmd.Provenance)
	if err != nil {
		return nil, nil, err
	}
	return o.putVersion(ctx, s.rule.Name, firstWarning(s.rule.Warnings), func(newest store.Rule) (*store.Rule, store.ReservedEvent, error) {
		p, err := o.propose(ctx, s, newest, false)
		if err != nil {
			return nil, store.ReservedEvent{}, err
		}
		if err := o.checkVersion(p.name, newest, cmd.ExpectedVersion); err != nil {
			return nil, store.ReservedEvent{}, err
		}
		switch {
		case newest.Archived:
			return nil, store.ReservedEvent{}, invalidState("rule %.100q is archived: restore it with install_rule", p.name)
		case bytes.Equal(newest.Spec, p.spec):
			return nil, store.ReservedEvent{}, nil
		}
		return o.nextVersion(p, newest)
	})
}

// archive archives a rule. The run pool then cancels its runs.
func (o *request) archive(ctx context.Context, cmd automation.ArchiveRule) (outcome, earlier []byte, err error) {
	return o.putVersion(ctx, cmd.Rule, "", func(newest store.Rule) (*store.Rule, store.ReservedEvent, error) {
		if err := o.checkVersion(cmd.Rule, newest, cmd.ExpectedVersion); err != nil || newest.Archived {
			return nil, store.ReservedEvent{}, err
		}
		unfinished, err := o.countUnfinished(ctx, cmd.Rule)
		if err != nil {
			return nil, store.ReservedEvent{}, err
		}
		event := automation.RuleArchived{Rule: cmd.Rule, Version: newest.Version + 1, Cancelled: unfinished}
		if cmd.Reason != "" {
			event.Reason = &cmd.Reason
		}
		reserved, err := automation.NewReservedEvent(o.Name, o.actor, ruleArchived, event, "", nil)
		return &store.Rule{Archived: true, Spec: newest.Spec, Provenance: newest.Provenance, Reason: cmd.Reason}, reserved, err
	})
}

// putVersion stores the version and event that decide derives from the newest version,
// which is the zero Rule if there is none. decide returns nil if nothing needs to change.
// Concurrent changes cause a retry.
func (o *request) putVersion(ctx context.Context, name, warning string, decide func(newest store.Rule) (*store.Rule, store.ReservedEvent, error)) (outcome, earlier []byte, err error) {
	for stale := 0; ; stale++ {
		outcome, earlier, err = o.tryPutVersion(ctx, name, warning, decide)
		if _, conflict := errors.AsType[*store.StaleError](err); !conflict || stale == maxStale {
			return outcome, earlier, err
		}
	}
}

func (o *request) tryPutVersion(ctx context.Context, name, warning string, decide func(store.Rule) (*store.Rule, store.ReservedEvent, error)) (outcome, earlier []byte, err error) {
	newest, err := newestVersion(ctx, o.store, o.Space, name)
	if err != nil {
		return nil, nil, err
	}
	rule, reserved, err := decide(newest)
	if err != nil {
		return nil, nil, err
	}
	result := automation.RuleVersionOutcome{Type: "rule_version", Rule: name, Version: newest.Version, Duplicate: rule == nil, Warning: warning}
	var r store.AutomationUpdate
	if rule != nil {
		result.Version++
		rule.Space, rule.Name, rule.Version = o.Space, name, result.Version
		if rule.Actor, err = o.actor.MarshalJSON(); err != nil {
			return nil, nil, err
		}
		r.Rule, r.Events = rule, []store.ReservedEvent{reserved}
		if lostEnds := o.warnOfLostEnds(ctx, &newest, rule); lostEnds != "" {
			result.Warning = lostEnds
		}
	}
	outcome, earlier, err = o.commit(ctx, r, func(done store.AutomationResult) any {
		withSeq := result
		withSeq.Seq = done.First
		return withSeq
	})
	if err == nil && earlier == nil && rule != nil {
		o.RulesChanged(o.Space)
	}
	return outcome, earlier, err
}

// newestVersion returns the newest version of a rule, or the zero Rule if there is none.
func newestVersion(ctx context.Context, s historyStore, space, name string) (store.Rule, error) {
	list, err := s.RuleHistory(ctx, space, name, 0, 1)
	if _, none := errors.AsType[*store.UnknownRuleError](err); err != nil && !none {
		return store.Rule{}, fmt.Errorf("reading rule %.100q: %w", name, err)
	}
	if len(list) == 0 {
		return store.Rule{}, nil
	}
	return list[0], nil
}

// installedSpec returns the JSON of a rule's newest version, or nil if the rule is not installed.
func installedSpec(newest store.Rule) []byte {
	if newest.Archived {
		return nil
	}
	return newest.Spec
}

// nextVersion returns the successor of newest and its rule_installed event.
func (o *request) nextVersion(p *proposal, newest store.Rule) (*store.Rule, store.ReservedEvent, error) {
	event := p.event
	event.Version = newest.Version + 1
	reserved, err := automation.NewReservedEvent(o.Name, o.actor, ruleInstalled, event, "", nil)
	return &store.Rule{Spec: p.spec, Provenance: p.provenance}, reserved, err
}

// checkVersion checks that the rule exists and, unless version is 0, has that version.
func (o *request) checkVersion(name string, newest store.Rule, version uint64) error {
	switch {
	case newest.Version == 0:
		return &store.UnknownRuleError{Name: name}
	case version != 0 && version != newest.Version:
		return invalidState("rule %.100q has changed: it is at version %d, not %d", name, newest.Version, version)
	}
	return nil
}

// countUnfinished counts the rule's unfinished runs, including those in streams that only
// earlier versions listed.
func (o *request) countUnfinished(ctx context.Context, rule string) (runs uint64, err error) {
	list, err := o.store.UnfinishedRuns(ctx)
	if err != nil {
		return 0, fmt.Errorf("counting runs of rule %.100q: %w", rule, err)
	}
	for _, left := range list {
		if left.Space == o.Space && left.Rule == rule {
			runs += left.Runs
		}
	}
	return runs, nil
}

// parseRule parses a submitted rule. The error is a *automation.Rejection.
func parseRule(text, provenance []byte) (submission, error) {
	r, err := rules.Parse(text)
	if invalid, ok := errors.AsType[*rules.InvalidError](err); ok {
		return submission{}, invalidSpec(invalid)
	}
	return submission{r, text, provenance}, err
}

// propose completes a submitted rule from its newest version, and validates it. The error is a
// *automation.Rejection that lists all problems. An update that disables the rule skips the action and
// stream kind checks, so that disabling always works.
func (o *request) propose(ctx context.Context, s submission, newest store.Rule, isNew bool) (*proposal, error) {
	r := s.rule
	defaults := r.Complete(s.text, installedSpec(newest))

	var invalid []rules.FieldError
	strict := r.Enabled || isNew
	r.Streams, invalid = o.resolveStreams(ctx, r.Streams, strict)
	if err := o.checkAction(r.Then, strict); err != nil {
		invalid = append(invalid, fieldErrors(err)...)
	}
	if err := r.CheckSpelling(s.text, installedSpec(newest)); err != nil {
		invalid = append(invalid, fieldErrors(err)...)
	}

	p := &proposal{name: r.Name, provenance: s.provenance, event: automation.RuleInstalled{Rule: r.Name}}
	var err error
	if p.spec, err = r.MarshalJSON(); err != nil {
		return nil, err
	}
	if len(p.spec) > store.MaxSpec {
		invalid = append(invalid, rules.FieldError{Msg: fmt.Sprintf("rule exceeds %d bytes with defaults applied", store.MaxSpec), Type: "too_long"})
	} else if len(defaults) > 0 {
		if _, err := rules.Parse(p.spec); err != nil { // a default can exceed the limits of a filter
			invalid = append(invalid, fieldErrors(err)...)
		}
	}
	if len(invalid) > 0 {
		return nil, invalidSpec(&rules.InvalidError{What: "rule", Errors: invalid})
	}
	p.stream = r.Streams[0]
	public, err := automation.HideParams(p.spec)
	if err != nil {
		return nil, err
	}
	if p.event.Spec, err = rawMembers(public); err != nil {
		return nil, err
	}
	if len(s.provenance) > 0 {
		if p.event.Provenance, err = rawMembers(s.provenance); err != nil {
			return nil, invalidField("provenance", "model_type", "must be an object")
		}
	}
	return p, nil
}

// checkAction validates an action. Unless strict is set, it refuses only hidden parameters.
func (o *request) checkAction(a rules.Action, strict bool) error {
	if o.actions != nil && strict {
		return o.actions.Check(a)
	}
	return automation.CheckNotHidden(a)
}

// fieldErrors converts a validation error. An error without a location is about the action.
func fieldErrors(err error) []rules.FieldError {
	if invalid, ok := errors.AsType[*rules.InvalidError](err); ok {
		return invalid.Errors
	}
	return []rules.FieldError{{Loc: []string{"then"}, Msg: err.Error(), Type: "action"}}
}

// rawMembers returns the members of a JSON object, undecoded.
func rawMembers(object []byte) (map[string]any, error) {
	var raw map[string]json.RawMessage
	if err := json.Unmarshal(object, &raw); err != nil {
		return nil, fmt.Errorf("decoding object: %w", err)
	}
	list := map[string]any{}
	for name, value := range raw {
		list[name] = value
	}
	return list, nil
}
