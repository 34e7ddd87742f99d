package engine

import (
	"fmt"
	"slices"

	"hearth/relay/automation"
)

// hiddenOutputWarning returns a warning if v reads an output that the events of another rule in its
// stream hide, and otherwise "".
func hiddenOutputWarning(v *version, inStream []*version) string {
	paths := v.spec.OutputPaths()
	if len(paths) == 0 {
		return ""
	}

	for _, other := range inStream {
		responses := automation.ResponsesOf(other.spec.Then)
		if !other.Archived && slices.ContainsFunc(paths, responses.Hides) && v.spec.MayMatchSuccess(other.Name) {
			return fmt.Sprintf("events hide the output of a webhook or a program; read it in a later step of rule %q, which can publish what this rule needs", other.Name)
		}
	}
	return ""
}
