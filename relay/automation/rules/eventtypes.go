package rules

import (
	"maps"
	"slices"
)

// Waits reports whether the rule can fire on deadlines. Such a rule
// must evaluate every envelope at or after a deadline, regardless of type.
func (r *Rule) Waits() bool {
	switch r.When.Pattern.(type) {
	case Absence, StatePattern:
		return true
	}
	return false
}

// EventTypes returns the sorted event types that the rule can match; all is true if it
// can match any type. Other envelopes only advance the rule's clock, which matters only
// if [Rule.Waits] is true.
func (r *Rule) EventTypes() (types []string, all bool) {
	if r.types == nil {
		return nil, true
	}
	return r.types.sorted(), false
}

func (r *Rule) matchesType(eventType string) bool { return r.types == nil || r.types[eventType] }

// typeSet is a set of event types. Nil means all types.
type typeSet map[string]bool

func (t typeSet) sorted() []string { return slices.Sorted(maps.Keys(t)) }

func (t typeSet) intersect(other typeSet) typeSet {
	if t == nil {
		return other
	}
	common := maps.Clone(t)
	maps.DeleteFunc(common, func(name string, _ bool) bool { return other != nil && !other[name] })
	return common
}

func (t typeSet) union(other typeSet) typeSet {
	if t == nil || other == nil {
		return nil
	}
	all := maps.Clone(t)
	maps.Copy(all, other)
	return all
}

// relevantTypes returns the types that can pass the filter and affect the rule.
func (r *Rule) relevantTypes() typeSet {
	types := r.When.Filter.types()
	// With dedupe or a scope, even an event that matches no step has an effect: its key
	// is recorded, or it fails for lack of a scope field.
	if p, ok := r.When.Pattern.(Sequence); ok && r.When.Dedupe == nil && len(r.Scope.Fields) == 0 {
		types = types.intersect(Any{Of: p.Steps}.types())
	}
	return types
}

func (f On) types() typeSet {
	types := make(typeSet)
	for _, name := range f.Types {
		types[name] = true
	}
	return types
}

// types narrows the set if the filter tests the type field.
func (f Where) types() typeSet {
	if f.Field != "type" {
		return nil
	}
	var values List
	switch f.Op {
	case "eq":
		values = List{f.Value}
	case "in":
		values, _ = f.Value.(List)
	default:
		return nil
	}
	types := make(typeSet)
	for _, v := range values {
		if name, ok := v.(string); ok {
			types[name] = true
		}
	}
	return types
}

func (f All) types() (types typeSet) {
	for _, f := range f.Of {
		types = types.intersect(f.types())
	}
	return types
}

func (f Any) types() typeSet {
	types := make(typeSet)
	for _, f := range f.Of {
		types = types.union(f.types())
	}
	return types
}

func (Not) types() typeSet { return nil }
func (CEL) types() typeSet { return nil }
