package engine

import "hearth/relay/store"

// ruleStream identifies a rule in a stream.
type ruleStream struct {
	store.Ref
	rule string
}

// Trouble returns the error that prevents the evaluation of a rule version in a stream,
// or nil. A disabled rule is not an error.
func (e *Engine) Trouble(ref store.Ref, rule string, version uint64) error {
	if err := e.corruption(ref, rule, version); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.evalErrors[ref]; err != nil {
		return err
	}
	return e.evalErrors[store.Ref{}]
}

// markCorrupt pauses a rule in a stream until it is changed or replayed.
func (e *Engine) markCorrupt(ref store.Ref, corrupt *corruptStateError) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.corrupt[ruleStream{ref, corrupt.rule.Name}] = corrupt
}

func (e *Engine) clearCorrupt(ref store.Ref, rule string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.corrupt, ruleStream{ref, rule})
}

// corruption returns the error that markCorrupt recorded for this rule version, or nil.
func (e *Engine) corruption(ref store.Ref, rule string, version uint64) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if corrupt := e.corrupt[ruleStream{ref, rule}]; corrupt != nil && corrupt.rule.Version == version {
		return corrupt.err
	}
	return nil
}
