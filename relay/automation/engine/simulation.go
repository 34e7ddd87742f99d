package engine

import "hearth/relay/automation/rules"

// maxSimulationState is the approximate limit on the state of a simulation, in bytes.
const maxSimulationState = 32 << 20

// simulation evaluates a rule in memory, without storing state or results.
type simulation struct {
	*version
	progress rules.Progress
	memory   simulationMemory
	maxDepth int
}

// step evaluates the next envelope. Like an evaluator, it skips irrelevant ones.
func (sim *simulation) step(e *envelope) (rules.Outcome, error) {
	sim.memory.beginEnvelope()
	if !sim.matchesType(e.Type) && e.Type != ruleDue && !sim.memory.hasDue(e.TS) {
		return rules.Outcome{Stage: rules.Filtered}, nil
	}
	return sim.evaluate(e)
}

// evaluate evaluates an envelope of any type.
func (sim *simulation) evaluate(e *envelope) (rules.Outcome, error) {
	sim.memory.beginEnvelope()
	if err := e.parseEvent(); err != nil {
		return rules.Outcome{}, err
	}
	outcome, err := sim.spec.Evaluate(&sim.progress, &sim.memory, &e.Envelope, sim.maxDepth)
	if err == nil && sim.memory.growth > maxSimulationState && sim.evict(e.TS) > maxSimulationState {
		err = errBudgetExceeded
	}
	return outcome, err
}

// state returns the state of a scope, which is empty if there is none.
func (sim *simulation) state(scope string) *rules.State {
	s, _ := sim.memory.MapMemory.Load(scope) // MapMemory never fails
	if s == nil {
		return new(rules.State)
	}
	return s
}

// evict deletes expired state and returns the estimated bytes that remain.
func (sim *simulation) evict(now int64) (size int) {
	sim.memory.growth = 0
	for scope := range sim.memory.scopes {
		s, _ := sim.memory.MapMemory.Load(scope) // MapMemory never fails
		if sim.spec.Expires(s) <= now {
			_ = sim.memory.MapMemory.Save(scope, nil)
			delete(sim.memory.scopes, scope)
			continue
		}
		size += sizeOf(scope, s)
	}
	return size
}

// simulationMemory holds the state of a simulation. It limits due scopes per envelope
// like stateCache.
type simulationMemory struct {
	rules.MapMemory
	onlyScope string          // if set, other scopes are not stored
	scopes    map[string]bool // scopes with state
	growth    int             // estimated bytes saved since the last eviction

	scope    string // scope of the current envelope, if any
	dueCount int    // scopes due at the current envelope
	dueSize  int    // their estimated bytes
}

// beginEnvelope resets the per-envelope fields.
func (m *simulationMemory) beginEnvelope() { m.scope, m.dueCount, m.dueSize = "", 0, 0 }

// hasDue reports whether any scope is due at the given time.
func (m *simulationMemory) hasDue(at int64) bool {
	scope, _ := m.MapMemory.Due(at) // MapMemory never fails
	return scope != ""
}

// Load implements [rules.Memory].
func (m *simulationMemory) Load(scope string) (*rules.State, error) {
	m.scope = scope
	return m.MapMemory.Load(scope)
}

// Save implements [rules.Memory].
func (m *simulationMemory) Save(scope string, s *rules.State) error {
	if m.onlyScope != "" && scope != m.onlyScope {
		return nil
	}
	if m.scopes == nil {
		m.scopes = make(map[string]bool)
	}
	if s == nil {
		delete(m.scopes, scope)
	} else {
		m.scopes[scope] = true
		m.growth += sizeOf(scope, s)
	}
	return m.MapMemory.Save(scope, s)
}

// Due implements [rules.Memory].
func (m *simulationMemory) Due(at int64) (string, error) {
	m.scope = ""
	if m.dueCount == maxDueScopes || m.dueSize > maxDueSize {
		return "", nil
	}
	scope, err := m.MapMemory.Due(at)
	if scope != "" {
		s, _ := m.MapMemory.Load(scope)
		m.dueCount++
		m.dueSize += sizeOf(scope, s)
	}
	return scope, err
}

// AllDue is like stateCache.AllDue.
func (m *simulationMemory) AllDue(at int64) ([]string, error) {
	return earliestScopes(&m.MapMemory, m.Deadlines(), at)
}
