package rulescmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"hearth/app/internal/terminal"
	"hearth/internal/escape"
	"hearth/relay/reflex/rules"
)

// After these times, apply starts no further dry run. In a busy stream, each takes up to a few seconds.
const (
	maxChangedTestTime   = 20 * time.Second
	maxUnchangedTestTime = 5 * time.Second
)

// maxTestedRules keeps apply linear: each installed rule adds an event, which each dry run reads.
const maxTestedRules = 100

// testRules dry-runs the rules of a plan, the changed rules first. It names the changed rules that
// it could not try, because silence would suggest that they have no warning.
func (r *client) testRules(ctx context.Context, out io.Writer, plan []*planStep) {
	var changed, others []*definition
	for _, step := range plan {
		switch {
		case step.def.Schedule:
		case step.Action == unchanged:
			others = append(others, step.def)
		default:
			changed = append(changed, step.def)
		}
	}

	start := time.Now()
	var untested []string
	for i, def := range changed {
		tested := i < maxTestedRules && r.printEventWarnings(ctx, out, def, start.Add(maxChangedTestTime))
		if !tested {
			untested = append(untested, strconv.Quote(def.name))
		}
	}
	for _, def := range others[:min(len(others), maxTestedRules)] {
		r.printEventWarnings(ctx, out, def, start.Add(maxUnchangedTestTime))
	}

	if len(untested) > 0 {
		const maxLen = 500
		fmt.Fprintf(out, "could not try %s on past events; use hearth rules test\n", escape.Abbreviate(strings.Join(untested, ", "), maxLen))
	}
}

// printEventWarnings prints the warnings that only a dry run on past events finds, and reports
// whether it has tried all streams of a rule.
func (r *client) printEventWarnings(ctx context.Context, out io.Writer, def *definition, deadline time.Time) bool {
	for _, stream := range def.rule.Streams {
		if time.Now().After(deadline) {
			return false
		}
		result, err := r.dryRun(ctx, stream, def, 0)
		if err != nil {
			return false
		}

		for _, warning := range result.Warnings {
			if !slices.ContainsFunc(def.warnings(), func(w rules.FieldError) bool { return w.String() == warning }) {
				terminal.PrintWarning(out, def.errorAt(nil, fmt.Errorf("in %s, %s", stream, warning)).Error())
			}
		}
	}
	return true
}
