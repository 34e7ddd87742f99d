package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/remote"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/relay/consolehttp"
)

type statusCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Help returns the detailed help text.
func (statusCommand) Help() string {
	return `Shows whether a relay is running on the data folder, its addresses, how much it stores, and whether a backup protects the data. That needs a recent, scheduled and complete backup outside the data folder. The data of a stopped relay is not modified.

Examples:

  hearth status
  hearth status --json --data /srv/hearth`
}

// statusJSON is the --json output.
type statusJSON struct {
	Running bool   `json:"running"`
	Folder  string `json:"folder"`
	PID     int    `json:"pid,omitempty"`
	Held    int    `json:"held_runs,omitempty"` // up to maxHeldRuns
	consolehttp.Overview

	// Protection is nil for a relay of an earlier version.
	Protection *admin.Protection `json:"protection,omitempty"`

	plans []console.Backups // the scheduled ones of a running relay
}

// maxHeldRuns caps the count of held runs; the advice is the same for any number.
const maxHeldRuns = 1000

// Run prints the relay's status.
func (c statusCommand) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}

	linked := findLink(ctx, folder)
	if linked != nil {
		var relay *statusJSON
		if linked.State.Report.Admin && linked.State.Status == console.LinkConnected {
			relay, _ = c.read(ctx, folder) // the link's own status is enough
		}
		return printLinkStatus(out, folder, linked, relay, c.JSON)
	}

	state, err := c.read(ctx, folder)
	if err != nil {
		return err
	}
	if c.JSON {
		return terminal.PrintJSON(out, state)
	}
	return printStatus(out, state)
}

// read returns the status of the relay that the data folder holds or is linked to.
func (c statusCommand) read(ctx context.Context, folder string) (*statusJSON, error) {
	state := &statusJSON{Folder: folder}
	err := server.WithOwner(ctx, c.FolderFlag, server.Read, func(owner admin.Owner) error {
		o, err := owner.Overview(ctx)
		state.Overview = consolehttp.OverviewOf(o)
		state.Running = !o.Started.IsZero()
		if err != nil {
			return err
		}

		state.Protection = readProtection(ctx, owner)
		if !state.Running {
			return nil
		}

		state.plans = scheduledPlans(ctx, owner)

		held, err := owner.RuleRuns(ctx, console.RunQuery{Held: true, Limit: maxHeldRuns})
		if err != nil {
			return err
		}
		state.Held = len(held.Runs)

		run, err := remote.ReadRunFile(folder)
		switch {
		case run == nil: // the relay may be stopping
		case run.Link:
			var settings console.Values
			settings, err = owner.Settings(ctx)
			state.Folder = settings.Folder.Value
		default:
			state.PID = run.PID
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return state, nil
}

// readProtection returns nil if the relay does not report its protection. A failure, as from
// invalid settings, must not hide the rest of the status.
func readProtection(ctx context.Context, owner admin.Owner) *admin.Protection {
	p, err := owner.Protection(ctx, admin.ProtectionQuery{Recheck: true})
	switch {
	case errors.Is(err, admin.ErrUnsupported) || errors.Is(err, console.ErrNotFound):
		return nil
	case err != nil:
		return &admin.Protection{State: admin.ProtectionUnavailable, Summary: fmt.Sprintf("Not known: %v.", err)}
	}
	return &p
}

// uncoveredAdvice returns the ways to cover the folders of p.
func uncoveredAdvice(p admin.Protection) string {
	cover := "Run hearth recovery add FILE on a computer that has the folder."
	if !p.HasRecoveryKey {
		cover = "Run hearth recovery create FILE, then hearth recovery add FILE on each other computer that has folders."
	}
	return "A backup brings such a folder back only with its passphrase. " + cover + " To rely on the passphrase, run hearth recovery decline."
}

func printStatus(out io.Writer, state *statusJSON) error {
	o := state.Console()
	t := terminal.NewTable(out)
	line := func(name, format string, args ...any) {
		fmt.Fprintf(t, "%s\t%s\n", name, fmt.Sprintf(format, args...))
	}
	if state.Running {
		since := terminal.FormatTime(o.Started)
		if state.PID != 0 {
			since += fmt.Sprintf(" (process %d)", state.PID)
		}
		line("relay", "%s, running since %s", terminal.Printable(o.Name), since)
		line("addresses", "%s", strings.Join(o.URLs, " "))
		switch {
		case o.Open:
			line("network", "OPEN: anyone on it can read and write")
		case o.Shared:
			line("network", "shared: devices need a key and TLS")
		default:
			line("network", "closed: this computer only")
		}
		line("polls", "%d waiting", o.Waiting)
		line("refused", "%d since start", o.Refused)
	} else {
		line("relay", "not running")
	}
	if p := state.Protection; p != nil {
		line("protection", "%s", terminal.Printable(strings.TrimSpace(p.Summary+" "+p.Advice)))
		if p.Gap != "" {
			line("warning", "%s", terminal.Printable(p.Gap+" "+p.GapAdvice))
		}
		if p.OnlyCopy != nil {
			line("warning", "%s", terminal.Printable(describeOnlyCopy(*p.OnlyCopy)))
		}
		if len(p.Uncovered) > 0 {
			line("not covered", "%s", terminal.Printable(p.UncoveredSummary()+" "+uncoveredAdvice(*p)))
		}
	}
	if o.Problem != "" {
		line("problem", "%s", terminal.Printable(o.Problem))
	}
	for _, w := range o.Warnings {
		line("warning", "%s", terminal.Printable(w.Title+" "+w.Advice))
	}
	line("contents", "%s, %s, %s", terminal.Plural(uint64(o.Streams), "stream", "streams"),
		terminal.Plural(o.Entries, "entry", "entries"), terminal.FormatSize(o.Bytes))
	if o.Blobs > 0 {
		line("blobs", "%s, %s", terminal.Plural(o.Blobs, "blob", "blobs"), terminal.FormatSize(o.BlobBytes))
	}
	line("disk", "%s used, %s free", terminal.FormatSize(o.DiskUsed+o.BlobBytes), terminal.FormatSize(o.DiskFree))
	if o.AdoptedBytes > 0 {
		line("adopted", "%s of blobs from before a restore, which a clean-up keeps while the before-restore folders exist", terminal.FormatSize(o.AdoptedBytes))
	}
	if state.Held > 0 {
		line("held", "%s since a restore: use hearth runs retry --held or hearth runs skip --held", terminal.Plural(uint64(state.Held), "run", "runs"))
	}
	if o.BackupFailed != "" {
		line("backup", "%s", terminal.Printable(o.BackupFailed))
	}
	if !o.BackedUp.IsZero() {
		line("backed up", "%s", terminal.FormatTime(o.BackedUp))
	}
	for _, plan := range state.plans {
		printSchedule(t, plan)
	}
	line("data", "%s", terminal.Printable(state.Folder))
	line("id", "%s", o.ID)
	return t.Flush()
}
