package store

import "fmt"

// RetiredDefinition is stored as the definition of a rule that is archived or no longer
// lists the stream. It equals no digest, so the rule is reset if it returns.
const RetiredDefinition = "out of use"

// LostDefinition is stored by a repair of the database, for a rule whose state is damaged or includes
// lost events. The rule does not fire again up to its SilentThrough; see reset.recover in the engine.
const LostDefinition = ""

// ActiveState returns the JSON of a rules.State that the event at seq has started. scope is a JSON
// object, and ts is in Unix microseconds.
func ActiveState(scope string, seq uint64, ts int64) []byte {
	return fmt.Appendf(nil, `{"scope":%s,"active":true,"members":[{"seq":%d,"ts":%d}]}`, scope, seq, ts)
}
