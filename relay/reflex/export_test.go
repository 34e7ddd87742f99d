package reflex

// The optional interfaces of Automations, for the assertions in package reflex_test.
type (
	Applier        = applier
	BacklogCounter = backlogCounter
)
