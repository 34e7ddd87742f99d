package reflex_test

import (
	"hearth/relay/reflex"
	"hearth/relay/reflex/engine"
)

// Without these interfaces, the service would refuse the operations only at run time.
var (
	_ reflex.Applier        = (*engine.Engine)(nil)
	_ reflex.BacklogCounter = (*engine.Analyst)(nil)
)
