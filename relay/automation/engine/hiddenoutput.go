package engine

import (
	"context"
	"fmt"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// warnOfHiddenOutput is like hiddenOutputWarning for the rule of a dry run, and the stored rules of a stream.
func (a *Inspector) warnOfHiddenOutput(ctx context.Context, ref store.Ref, v *version) (string, error) {
	if len(v.spec.OutputPaths()) == 0 { // spares parsing the other rules
		return "", nil
	}
	stored, _, err := a.store.Rules(ctx, ref.Space)
	if err != nil {
		return "", fmt.Errorf("reading rules: %w", err)
	}

	var inStream []*version
	for _, r := range stored {
		if other := newVersion(r); slices.Contains(other.spec.Streams, ref.Name) {
			inStream = append(inStream, other)
		}
	}
	return hiddenOutputWarning(v, inStream), nil
}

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
