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
	"hearth/internal/base/escape"
	"hearth/relay/automation/rules"
)

// After these times, apply starts no further dry run. In a busy stream, each takes up to a few seconds.
const (
	maxChangedTestTime   = 20 * time.Second
	maxUnchangedTestTime = 5 * time.Second
)

// maxTestedRules keeps apply linear: each installed rule adds an event, which each dry run reads.
const maxTestedRules = 100

// testRules dry-runs the rules of a plan, the changed rules first. It prints all warnings, and the
// summaries of the changed rules. It names the changed rules that it could not try, because silence
// would suggest that they have no warning.
func (r *client) testRules(ctx context.Context, summaries, warnings io.Writer, plan []*planStep) {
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
		tested := i < maxTestedRules && r.testRule(ctx, summaries, warnings, def, start.Add(maxChangedTestTime))
		if !tested {
			untested = append(untested, strconv.Quote(def.name))
		}
	}
	for _, def := range others[:min(len(others), maxTestedRules)] {
		r.testRule(ctx, io.Discard, warnings, def, start.Add(maxUnchangedTestTime))
	}

	if len(untested) > 0 {
		const maxLen = 500
		fmt.Fprintf(warnings, "could not try %s on past events; use hearth rules test\n", escape.Abbreviate(strings.Join(untested, ", "), maxLen))
	}
}

// testRule prints the summary of a dry run, and the warnings that only past events show. It reports
// whether it has tried all streams of a rule.
func (r *client) testRule(ctx context.Context, summaries, warnings io.Writer, def *definition, deadline time.Time) bool {
	for _, stream := range def.rule.Streams {
		if time.Now().After(deadline) {
			return false
		}
		result, err := r.dryRun(ctx, stream, def, 0)
		if err != nil {
			return false
		}

		printSummary(summaries, result)
		for _, warning := range result.Warnings {
			if !slices.ContainsFunc(def.warnings(), func(w rules.FieldError) bool { return w.String() == warning }) {
				terminal.PrintWarning(warnings, def.errorAt(nil, fmt.Errorf("in %s, %s", stream, warning)).Error())
			}
		}
	}
	return true
}

// printSummary prints the summary of a dry run below a heading.
func printSummary(out io.Writer, result dryRunResult) {
	if len(result.Summary) == 0 {
		return
	}

	fmt.Fprintf(out, "dry run of %s in %s%s:\n", terminal.Printable(result.Rule), result.Stream, sinceSuffix(result.Since))
	for _, line := range result.Summary {
		fmt.Fprintln(out, " ", terminal.Printable(line))
	}
}
