package engine

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// ruleset is an immutable snapshot of the rules of a space.
type ruleset struct {
	revision uint64
	rules    map[string]*version
	streams  map[string][]*version // by stream name, in evaluation order
}

// version is a stored rule version and its parsed form.
type version struct {
	store.Rule
	spec    rules.Rule
	types   []string // event types that can match, unless anyType is set
	anyType bool
	err     error // parse error

	statuses sync.Map // *streamStatus by stream name
}

// readRules loads the rules of a space. It reuses the unchanged versions in before.
func (e *Engine) readRules(ctx context.Context, space string, before *ruleset) (*ruleset, error) {
	list, revision, err := e.store.Rules(ctx, space)
	if err != nil {
		return nil, fmt.Errorf("reading rules of space %q: %w", space, err)
	}
	set := &ruleset{revision: revision, rules: make(map[string]*version, len(list)), streams: make(map[string][]*version)}
	for _, r := range list {
		v := before.find(r.Name, r.Version)
		if v == nil {
			if v = newVersion(r); v.err != nil {
				e.logger.Warn("stored rule is invalid", slog.String("space", space), slog.String("rule", r.Name), slog.Any("error", v.err))
			}
		}
		set.rules[r.Name] = v
		for _, name := range v.spec.Streams {
			set.streams[name] = append(set.streams[name], v)
		}
	}
	for _, versions := range set.streams {
		slices.SortFunc(versions, compareRules)
	}
	return set, nil
}

// Rule returns the newest version of a rule and whether it is archived, reloading the
// space if needed. The error is a *store.UnknownRuleError, a *rules.InvalidError if the
// stored rule is invalid, or comes from the store.
func (e *Engine) Rule(ctx context.Context, space, name string) (spec *rules.Rule, archived bool, err error) {
	set, err := e.current(ctx, space)
	if err != nil {
		return nil, false, err
	}
	v := set.rules[name]
	if v == nil {
		return nil, false, &store.UnknownRuleError{Space: space, Name: name}
	}
	return &v.spec, v.Archived, v.err
}

// CanMatch reports whether a loaded rule of a stream can match events of a type. A disabled rule
// counts, because it evaluates them once it is enabled.
func (e *Engine) CanMatch(ref store.Ref, eventType string) bool {
	set := e.rules(ref.Space)
	if set == nil {
		return false
	}
	return slices.ContainsFunc(set.streams[ref.Name], func(v *version) bool { return !v.Archived && v.matchesType(eventType) })
}

// current returns the rules of a space, loading them first if they are missing or dirty.
func (e *Engine) current(ctx context.Context, space string) (*ruleset, error) {
	e.mu.Lock()
	set, dirty := e.sets[space], e.dirty[space] != 0
	e.mu.Unlock()
	if set != nil && !dirty {
		return set, nil
	}
	if err := e.reload(ctx, space); err != nil {
		return nil, err
	}
	return e.rules(space), nil
}

// newVersion parses a stored rule.
func newVersion(r store.Rule) *version {
	v := &version{Rule: r}
	if v.spec, v.err = rules.Parse(r.Spec); v.err == nil {
		v.types, v.anyType = v.spec.EventTypes()
	}
	return v
}

// find returns the given rule version, or nil. s may be nil.
func (s *ruleset) find(name string, number uint64) *version {
	if s == nil || s.rules[name] == nil || s.rules[name].Version != number {
		return nil
	}
	return s.rules[name]
}

// active reports whether the rule should be evaluated.
func (v *version) active() bool { return v.err == nil && !v.Archived && v.spec.Enabled }

func (v *version) isAbsence() bool {
	_, ok := v.spec.When.Pattern.(rules.Absence)
	return ok
}

func (v *version) isState() bool {
	_, ok := v.spec.When.Pattern.(rules.Holds)
	return ok
}

// matchesType reports whether the rule can match events of a type.
func (v *version) matchesType(eventType string) bool {
	if v.anyType {
		return true
	}
	_, ok := slices.BinarySearch(v.types, eventType)
	return ok
}

// compareRules defines the evaluation order: rules with deadlines first, then by name.
func compareRules(a, b *version) int {
	if a.spec.Waits() == b.spec.Waits() {
		return cmp.Compare(a.Name, b.Name)
	}
	if a.spec.Waits() {
		return -1
	}
	return 1
}
