package engine

import (
	"hearth/relay/reflex/rules"
	"hearth/relay/store/sqlite"
)

// The engine falls back silently if its store lacks one of these interfaces.
var (
	_ batchStore  = (*sqlite.Store)(nil)
	_ recordStore = (*sqlite.Store)(nil)
	_ stateLister = (*sqlite.Store)(nil)
)

// dueLister repeats an optional interface that package rules does not export. Both packages
// assert it for MapMemory, which keeps the two declarations equal.
type dueLister interface {
	AllDue(at int64) (scopes []string, err error)
}

var (
	_ dueLister = (*rules.MapMemory)(nil)
	_ dueLister = (*stateCache)(nil)
	_ dueLister = (*simulationMemory)(nil)
)
