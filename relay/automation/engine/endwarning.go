package engine

import (
	"context"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// warnOfLostEnds returns a warning if next, the successor of a rule's version prev, keeps an active state
// from firing its end. Otherwise it returns "".
//
// The engine does not fire such an end itself. The state's condition still holds, so the end could
// switch a heater off in a frost, or report that a leak is over.
func (o *request) warnOfLostEnds(ctx context.Context, prev, next *store.Rule) string {
	old := &version{Rule: *prev}
	old.spec, _ = rules.Parse(prev.Spec) // a missing or invalid rule has no states
	if prev.Archived || !old.spec.FiresEnds() {
		return ""
	}

	spec, _ := rules.Parse(next.Spec) // it is validated, or the same as that of prev

	warning := ""
	for _, stream := range old.spec.Streams {
		lost := next.Archived || old.spec.LosesEnd(&spec, stream)
		if !lost && spec.Enabled {
			continue
		}

		// An error must not keep the owner from stopping the rule.
		active, _, _ := o.activeScopes(ctx, store.Ref{Space: o.Space, Name: stream}, old)
		switch {
		case active == nil:
		case lost:
			return "an active state fires no end; if the rule has switched a device on, switch it off yourself"
		default:
			warning = "an active state fires no end while the rule is disabled, so a device can stay on"
		}
	}
	return warning
}
