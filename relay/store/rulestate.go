package store

import (
	"crypto/sha256"
	"fmt"
)

// RetiredDefinition is stored as the definition of a rule that is archived or no longer
// lists the stream. It equals no digest, so the rule is reset if it returns.
const RetiredDefinition = "out of use"

// LostDefinition is stored by a repair of the database, for a rule whose state is damaged or includes
// lost events. The rule does not fire again up to its SilentThrough; see reset.recover in the engine.
const LostDefinition = ""

// PagePrefix starts the key of a page. No scope key starts with it.
const PagePrefix = "#"

// PageKey returns the key of a page, which holds older items of a list in the state of a scope.
// A page is written, read and backed up like a [ScopeState] with this key, but it is no scope:
// [RuleStanding] does not count it, and a list of states omits it.
func PageKey(scope, list string, number int) string {
	digest := sha256.Sum256([]byte(scope)) // a scope key can take kilobytes
	return fmt.Sprintf("%s%x/%s/%d", PagePrefix, digest[:16], list, number)
}

// ActiveState returns the JSON of a rules.State that the event at seq has started. scope is a JSON
// object, and ts is in Unix microseconds.
func ActiveState(scope string, seq uint64, ts int64) []byte {
	return fmt.Appendf(nil, `{"scope":%s,"active":true,"members":[{"seq":%d,"ts":%d}]}`, scope, seq, ts)
}
