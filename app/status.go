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
	return `Shows whether a relay is running on the data folder, its addresses and how much it stores. The data of a stopped relay is not modified.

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
}

// maxHeldRuns caps the count of held runs; the advice is the same for any number.
const maxHeldRuns = 1000

// Run prints the relay's status.
func (c statusCommand) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	err = server.WithOwner(ctx, c.FolderFlag, server.Read, func(o admin.Owner) error { return c.show(ctx, o, folder, out) })
	if linked, ok := errors.AsType[*remote.LinkedError](err); ok {
		return printLinkStatus(out, folder, linked, c.JSON)
	}
	return err
}

func (c statusCommand) show(ctx context.Context, owner admin.Owner, folder string, out io.Writer) error {
	o, err := owner.Overview(ctx)
	if err != nil {
		return err
	}

	state := statusJSON{Folder: folder, Running: !o.Started.IsZero()}
	if state.Running {
		run, err := remote.ReadRunFile(folder)
		if err != nil {
			return err
		}
		if run != nil { // the relay may be stopping
			state.PID = run.PID
		}

		held, err := owner.RuleRuns(ctx, console.RunQuery{Held: true, Limit: maxHeldRuns})
		if err != nil {
			return err
		}
		state.Held = len(held.Runs)
	}

	if c.JSON {
		state.Overview = consolehttp.OverviewOf(o)
		return terminal.PrintJSON(out, state)
	}
	return printStatus(out, state, o)
}

func printStatus(out io.Writer, state statusJSON, o console.Overview) error {
	t := terminal.NewTable(out)
	line := func(name, format string, args ...any) {
		fmt.Fprintf(t, "%s\t%s\n", name, fmt.Sprintf(format, args...))
	}
	if state.Running {
		line("relay", "%s, running since %s (process %d)", terminal.Printable(o.Name), terminal.FormatTime(o.Started), state.PID)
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
	line("data", "%s", state.Folder)
	line("id", "%s", o.ID)
	return t.Flush()
}
