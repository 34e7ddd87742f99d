package statuscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// maxAlertLines limits the listed text of one alert, so that a log does not hide the others.
const maxAlertLines = 20

// Alerts is the alerts command.
type Alerts struct {
	List    alertsListCommand    `cmd:"" default:"withargs" help:"List the alerts that are not dismissed (default)."`
	Dismiss alertsDismissCommand `cmd:"" help:"Dismiss alerts."`
}

// Help returns the detailed help text.
func (Alerts) Help() string {
	return `Rules raise alerts with the notify action. The list is the same as on Overview, newest first. The relay may be running or stopped. A running relay also warns, on standard error, about alerts that have not reached a channel, and about quotas that are nearly used up.

Examples:

  hearth alerts
  hearth alerts dismiss 41 42
  hearth alerts dismiss --all`
}

// alertJSON is an element of the --json output.
type alertJSON struct {
	ID string `json:"id"`
	admin.Alert
}

// alertID returns an alert's position in _relay, after its space unless that is the default.
func alertID(a admin.Alert) string {
	id := strconv.FormatUint(a.Position, 10)
	if a.Space == "default" {
		return id
	}
	return a.Space + "/" + id
}

// currentAlerts lists the alerts after the relay has read its whole backlog, which is long
// if no window was ever open.
func currentAlerts(ctx context.Context, o admin.Inbox) ([]admin.Alert, error) {
	for {
		done, err := o.CatchUpAlerts(ctx)
		if err != nil {
			return nil, err
		}
		if done {
			return o.Alerts(ctx)
		}
	}
}

type alertsListCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Run lists the alerts, and then the warnings about their delivery and about quotas.
func (c alertsListCommand) Run(ctx context.Context, out io.Writer) error {
	var alerts []admin.Alert
	err := server.WithEditor(ctx, c.FolderFlag, server.Maintain, func(o server.Editor) (err error) {
		alerts, err = currentAlerts(ctx, o)
		return err
	})
	if err != nil {
		return err
	}
	if err := c.print(out, alerts); err != nil {
		return err
	}

	return server.WithReader(ctx, c.FolderFlag, server.Read, func(o admin.Reader) error {
		overview, err := o.Overview(ctx)
		for _, p := range overview.Problems {
			switch p.Code {
			case problem.AlertsWaiting, problem.AlertsUndelivered, problem.QuotaFull, problem.QuotaLow:
				terminal.PrintWarning(os.Stderr, p.Title+" "+p.Advice)
			}
		}

		if slices.ContainsFunc(overview.Damaged, func(d admin.Damage) bool { return d.Name == admin.RelayStream }) {
			terminal.PrintWarning(os.Stderr, "Alerts may be missing, because their stream is corrupt. Stop the relay and run hearth verify --repair.")
		}
		return err
	})
}

func (c alertsListCommand) print(out io.Writer, alerts []admin.Alert) error {
	if c.JSON {
		list := make([]alertJSON, len(alerts))
		for i, a := range alerts {
			list[i] = alertJSON{ID: alertID(a), Alert: a}
		}
		return terminal.PrintJSON(out, list)
	}
	if len(alerts) == 0 {
		_, err := fmt.Fprintln(out, "No alerts.")
		return err
	}

	// The text is indented, so that it cannot pass for another alert.
	var text strings.Builder
	for _, a := range alerts {
		title := a.Title
		if a.Rule != a.Title {
			title += " (rule " + a.Rule + ")"
		}
		fmt.Fprintf(&text, "%s  %s  %s\n", alertID(a), terminal.FormatTime(a.At), terminal.Printable(title))
		lines := slices.Collect(strings.Lines(escape.TerminalText(a.Text)))
		if omitted := len(lines) - maxAlertLines; omitted > 1 {
			const half = maxAlertLines / 2
			lines = slices.Replace(lines, half, half+omitted, fmt.Sprintf("[%d more lines with --json]", omitted))
		}
		for _, line := range lines {
			fmt.Fprintf(&text, "    %s\n", strings.TrimSuffix(line, "\n"))
		}
	}
	_, err := io.WriteString(out, text.String())
	return err
}

type alertsDismissCommand struct {
	config.FolderFlag
	IDs []string `arg:"" optional:"" name:"id" help:"IDs from the first column of the list."`
	All bool     `help:"Dismiss all alerts."`
}

// Validate implements kong's validation hook.
func (c alertsDismissCommand) Validate() error {
	if c.All == (len(c.IDs) > 0) {
		return errors.New("give either the IDs of alerts or --all")
	}
	return nil
}

// Run dismisses alerts, or none if an ID is unknown.
func (c alertsDismissCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithEditor(ctx, c.FolderFlag, server.Edit, func(o server.Editor) error {
		alerts, err := currentAlerts(ctx, o)
		if err != nil {
			return err
		}
		for _, id := range c.IDs {
			if !slices.ContainsFunc(alerts, func(a admin.Alert) bool { return alertID(a) == id }) {
				return cause.WithHint(fmt.Errorf("no alert has the ID %.80q", id), `"hearth alerts" shows the IDs`)
			}
		}

		refs := []admin.AlertRef{}
		for _, a := range alerts {
			if c.All || slices.Contains(c.IDs, alertID(a)) {
				refs = append(refs, a.AlertRef)
			}
		}
		if err := o.DismissAlerts(ctx, refs); err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "Dismissed %s.\n", english.Plural(len(refs), "alert", "alerts"))
		return err
	})
}
