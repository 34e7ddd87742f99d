package rulescmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

type rulesTestCommand struct {
	automationFlags
	File string `arg:"" type:"path" help:"Rule file, or - for standard input."`
	From uint64 `help:"Start after this position (default: as far back as the scan limit allows)." placeholder:"SEQ"`
	JSON bool   `help:"Print JSON, one line per rule and stream."`
}

// Help returns the detailed help text.
func (rulesTestCommand) Help() string {
	return `Shows how often and on which existing events each rule would have fired, how many events reached each of its steps, and its alert. Nothing is installed, changed or run.

Examples:

  hearth rules test door.yaml --stream house
  hearth rules test door.yaml --stream house --from 1200`
}

// dryRunResult is the --json form of a dry run of one rule on one stream.
type dryRunResult struct {
	Rule   string `json:"rule"`
	Stream string `json:"stream_id"`
	automation.DryRunResult
}

// Run dry-runs each rule in the file.
func (c rulesTestCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		defs, err := c.loadDefinitions([]string{c.File}, c.Stream)
		if err != nil {
			return err
		}
		for _, def := range defs.rules() {
			streams := def.rule.Streams
			if c.Stream != "" {
				streams = []string{c.Stream}
			}
			if streams == nil {
				return def.errorAt([]string{"streams"}, errNoStreams)
			}
			for _, stream := range streams {
				result, err := relay.dryRun(ctx, stream, def, c.From)
				if err != nil {
					return err
				}
				if c.JSON {
					err = terminal.PrintJSONLine(out, result)
				} else {
					err = printDryRun(out, def.rule, result)
				}
				if err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// dryRun evaluates a rule against the events of a stream that follow the position from.
func (r *client) dryRun(ctx context.Context, stream string, def *definition, from uint64) (result dryRunResult, err error) {
	body, err := automation.PlainJSON(automation.DryRunRequest{Rule: def.JSON, FromSeq: from})
	if err != nil {
		return result, err
	}
	result.Rule, result.Stream = def.name, stream
	data, _, err := r.Do(ctx, http.MethodPost, attach.StreamPath(stream, "rules/test"), body)
	if err != nil {
		return result, def.rejectionError(err)
	}
	if err := attach.DecodeResponse(data, &result.DryRunResult); err != nil {
		return result, err
	}

	for _, w := range def.Warnings() { // the relay sees only JSON
		result.Warnings = append(result.Warnings, w.String())
	}
	return result, nil
}

func printDryRun(out io.Writer, rule rules.Rule, result dryRunResult) error {
	fmt.Fprintf(out, "%s would have fired %s on %s in %s%s\n", terminal.Printable(result.Rule), english.Plural(result.Fired, "time", "times"),
		english.Plural(int(result.Events), "event", "events"), result.Stream, sinceSuffix(result.Since))
	if result.Errors > 0 {
		fmt.Fprintf(out, "evaluation failed for %s: %s\n", english.Plural(result.Errors, "event", "events"), terminal.Printable(result.Error))
	}
	for _, warning := range result.Warnings {
		terminal.PrintWarning(out, warning)
	}
	for _, line := range result.Summary {
		fmt.Fprintln(out, terminal.Printable(line))
	}
	if result.Due != nil && rule.Enabled && !isState(rule) { // a new state rule does not continue a wait
		fmt.Fprintf(out, "next firing at %s, unless new events change it\n", terminal.FormatTime(*result.Due))
	}
	printAlert(out, result)
	if more := result.Fired - len(result.Firings); more > 0 {
		fmt.Fprintf(out, "latest %d:\n", len(result.Firings))
	}
	return printFirings(out, result.Firings)
}

// printAlert prints the alert of a dry run, if the rule has one.
func printAlert(out io.Writer, result dryRunResult) {
	label := "alert"
	if result.Fired == 0 {
		label += ", filled in from a recent event"
	}
	if result.Alert != "" {
		fmt.Fprintf(out, "%s: %s\n", label, terminal.Printable(result.Alert))
	}
}

func sinceSuffix(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return " since " + terminal.FormatTime(t)
}

// printFirings prints firings as a table.
func printFirings(out io.Writer, firings []automation.Firing) error {
	if len(firings) == 0 {
		return nil
	}
	t := terminal.NewTable(out)
	fmt.Fprintln(t, "  TIME\tEVENT\tSCOPE\tMATCHED")
	for _, f := range firings {
		fmt.Fprintf(t, "  %s\t%d\t%s\t%s\n", formatFired(f.At, f.Active), f.Seq, formatScope(f.ScopeKey), formatPositions(f.Matched))
	}
	return t.Flush()
}

// formatFired formats the time of a firing, and whether it starts or ends a state.
func formatFired(at time.Time, active *bool) string {
	switch {
	case active == nil:
		return terminal.FormatTime(at)
	case *active:
		return terminal.FormatTime(at) + " (start)"
	}
	return terminal.FormatTime(at) + " (end)"
}

// formatScope formats a scope key as a comma-separated list of values.
func formatScope(key string) string {
	if key == rules.UnscopedKey {
		return "-"
	}
	return terminal.Printable(rules.FormatScope(key))
}

// maxPositions is the number of positions that fit on a line.
const maxPositions = 8

// formatPositions formats the last maxPositions event positions.
func formatPositions(list []uint64) string {
	texts := make([]string, 0, maxPositions+1)
	if more := len(list) - maxPositions; more > 0 {
		texts = append(texts, fmt.Sprintf("%d earlier", more))
		list = list[more:]
	}
	for _, seq := range list {
		texts = append(texts, strconv.FormatUint(seq, 10))
	}
	return strings.Join(texts, " ")
}

type rulesExplainCommand struct {
	automationFlags
	Name string `arg:"" help:"Rule name."`
	Seq  uint64 `arg:"" help:"Position of the event in its stream."`
	JSON bool   `help:"Print JSON."`
}

// Help returns the detailed help text.
func (rulesExplainCommand) Help() string {
	return `Shows how a rule handled an event: filtered out, dropped as a duplicate, waiting for more events, throttled, or fired.

Example:

  hearth rules explain "restless door" 17 --stream house`
}

// Run explains how a rule evaluated an event.
func (c rulesExplainCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		stream, err := c.singleStream(ctx, relay, c.Name)
		if err != nil {
			return err
		}
		var result automation.Explanation
		path := attach.StreamPath(stream, strings.TrimPrefix(rulePath(c.Name), "/")+"/explain?seq="+strconv.FormatUint(c.Seq, 10))
		if _, err := relay.get(ctx, path, &result); err != nil {
			return err
		}
		if c.JSON {
			return terminal.PrintJSON(out, result)
		}
		fmt.Fprintf(out, "event %d of %s: %s\n", result.Seq, stream, terminal.Printable(result.Detail))
		if result.Warning != "" {
			terminal.PrintWarning(out, result.Warning)
		}
		if result.Partial {
			fmt.Fprintf(out, "events before %d were not evaluated and may have affected the result\n", result.FromSeq+1)
		}
		return printFirings(out, result.Firings)
	})
}

var errNoStreams = errors.New("no streams specified: list them here or use --stream")
