package engine

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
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
	invalid  []*version            // unparsable, so their streams are unknown
}

// version is a stored rule version and its parsed form.
type version struct {
	store.Rule
	spec    rules.Rule
	types   []string // event types that can match, unless anyType is set
	anyType bool
	err     error // parse error

	spellings     []rules.FieldError // found on first use, to keep the start fast
	spellingsOnce sync.Once

	missingDefaults func() []string // caches that method of spec; nil if err is set

	statuses sync.Map // *streamStatus by stream name
}

// readRules loads the rules of a space. It reads only the changes since before, which may be nil.
func (e *Engine) readRules(ctx context.Context, space string, before *ruleset) (*ruleset, error) {
	if before == nil {
		before = &ruleset{rules: make(map[string]*version), streams: make(map[string][]*version)}
	}
	list, revision, err := e.store.RulesSince(ctx, space, before.revision)
	if err != nil {
		return nil, fmt.Errorf("reading rules of space %q: %w", space, err)
	}
	if revision == before.revision {
		return before, nil
	}

	changed := make([]*version, len(list))
	for i, r := range list {
		changed[i] = newVersion(r)
		if err := changed[i].err; err != nil {
			e.logger.Warn("stored rule is invalid", slog.String("space", space), slog.String("rule", r.Name), slog.Any("error", err))
		}
	}
	return before.with(changed, revision), nil
}

// with returns a copy of s in which the changed versions replace their predecessors.
func (s *ruleset) with(changed []*version, revision uint64) *ruleset {
	next := &ruleset{revision: revision, rules: maps.Clone(s.rules), streams: maps.Clone(s.streams)}
	added := make(map[string][]*version) // by stream
	affected := make(map[string]bool)
	for _, v := range changed {
		next.rules[v.Name] = v
		for _, name := range v.spec.Streams {
			added[name] = append(added[name], v)
			affected[name] = true
		}

		if old := s.rules[v.Name]; old != nil {
			for _, name := range old.spec.Streams {
				affected[name] = true
			}
		}
	}

	isReplaced := func(v *version) bool { return next.rules[v.Name] != v }
	for name := range affected {
		list := slices.DeleteFunc(slices.Concat(s.streams[name], added[name]), isReplaced)
		slices.SortFunc(list, compareRules)
		next.streams[name] = list
		if len(list) == 0 {
			delete(next.streams, name)
		}
	}

	next.invalid = slices.DeleteFunc(slices.Concat(s.invalid, changed), func(v *version) bool { return v.err == nil || isReplaced(v) })
	return next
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
		return nil, false, &store.UnknownRuleError{Name: name}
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
func newVersion(r store.Rule) *version { return newVersionInTerms(r, rules.FileTerms) }

func newVersionInTerms(r store.Rule, terms rules.Terms) *version {
	v := &version{Rule: r}
	if v.spec, v.err = rules.ParseInTerms(r.Spec, terms); v.err == nil {
		v.types, v.anyType = v.spec.EventTypes()
		v.missingDefaults = sync.OnceValue(v.spec.MissingDefaults)
	}
	return v
}

// warnings returns the probable mistakes in the rule's text, including the spellings that a new
// rule may not have.
func (v *version) warnings() []rules.FieldError {
	if v.err != nil {
		return nil
	}

	v.spellingsOnce.Do(func() { v.spellings = rules.MisleadingSpellings(v.Spec) })
	return slices.Concat(v.spec.Warnings, v.spellings)
}

// active reports whether the rule should be evaluated.
func (v *version) active() bool { return v.err == nil && !v.Archived && v.spec.Enabled }

func (v *version) isAbsence() bool {
	_, ok := v.spec.When.Pattern.(rules.Absence)
	return ok
}

func (v *version) isState() bool {
	_, ok := v.spec.When.Pattern.(rules.StatePattern)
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
