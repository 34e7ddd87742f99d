package engine

import (
	"slices"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// activeRule is a rule with its progress and state in one stream.
type activeRule struct {
	*version
	stored   store.Progress // as last committed; a synced rule uses the stream's cursor
	progress rules.Progress
	state    *stateCache
	warnings *warningLog
}

// group is a set of rules at the same cursor, indexed by event type.
type group struct {
	members []*activeRule            // in evaluation order
	timed   []*activeRule            // rules with deadlines
	byType  map[string][]*activeRule // other rules; each list includes anyType
	anyType []*activeRule            // other rules that can match any type
}

func newGroup(members []*activeRule) *group {
	g := &group{members: members}
	rest := 0
	for rest < len(members) && members[rest].spec.Waits() {
		rest++
	}
	g.timed, g.byType = members[:rest], make(map[string][]*activeRule)
	for _, m := range members[rest:] {
		if m.anyType {
			g.anyType = append(g.anyType, m)
			for name := range g.byType {
				g.byType[name] = append(g.byType[name], m)
			}
			continue
		}
		for _, name := range m.types {
			if _, named := g.byType[name]; !named {
				g.byType[name] = slices.Clone(g.anyType)
			}
			g.byType[name] = append(g.byType[name], m)
		}
	}
	return g
}

// forEach calls fn for each rule that must evaluate e, in order, and stops at the first
// error.
func (g *group) forEach(e *envelope, fn func(*activeRule) error) error {
	for _, m := range g.timed {
		if m.state.earliest <= e.TS || e.Type == ruleDue || m.matchesType(e.Type) {
			if err := fn(m); err != nil {
				return err
			}
		}
	}
	others, named := g.byType[e.Type]
	if !named {
		others = g.anyType
	}
	for _, m := range others {
		if err := fn(m); err != nil {
			return err
		}
	}
	return nil
}
