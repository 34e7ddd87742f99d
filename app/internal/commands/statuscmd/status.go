// Package statuscmd implements the status, streams, refusals and alerts commands.
package statuscmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/commands/backupcmd"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/version"
	"hearth/internal/data/foldername"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/admin/refusal"
	"hearth/relay/datafolder"
)

// Status is the status command.
type Status struct {
	config.FolderFlag
	JSON  bool `help:"Print JSON."`
	Check bool `help:"Exit with 1 if a problem needs you, or if the relay is not running or not reachable."`

	DismissStopped bool `help:"Stop warning about syncs that you have ended for good, also those of a deleted data folder."`
	AcceptIdentity bool `help:"Accept the relay's changed identity key. Devices must pair again, and the backups with the earlier key expire."`
}

// Help returns the detailed help text.
func (Status) Help() string {
	return `Shows whether a relay is running on the data folder, its version, addresses and problems, how much it stores, and whether a backup protects the data. That needs a recent, scheduled and complete backup on another disk or in a bucket. It also names the devices that are refused or stuck, which --check ignores. The data of a stopped relay is not modified.

If the data folder has only synced folders and phones, as beside the system service, the command shows their problems.

Examples:

  hearth status
  hearth status --check
  hearth status --json --data /srv/hearth`
}

// StatusJSON is the --json output.
type StatusJSON struct {
	Running bool   `json:"running"`
	Folder  string `json:"folder"`
	PID     int    `json:"pid,omitempty"`
	Held    int    `json:"held_runs,omitempty"` // up to 1,000
	admin.OverviewJSON
	problemsJSON // its problem_details replaces that of the overview

	// Protection is nil for a relay of another revision.
	Protection *admin.Protection `json:"protection,omitempty"`

	// RefusedDevices has one element for each stream in which a device is refused or stuck.
	RefusedDevices []admin.Fetch `json:"refused_devices,omitempty"`

	found   problem.List    // the relay's problems
	plans   []admin.Backups // the scheduled ones of a running relay
	readErr error           // the status is incomplete
}

// problemsJSON has the problems as sentences, and in the same order as objects with the fields for scripts.
type problemsJSON struct {
	Problems []string     `json:"problems"`
	Details  problem.List `json:"problem_details"`
}

func newProblemsJSON(list problem.List) problemsJSON {
	j := problemsJSON{Problems: []string{}, Details: problem.List{}}
	for _, p := range list {
		j.Problems = append(j.Problems, p.String())
		j.Details = append(j.Details, admin.Problem{Code: p.Code, Severity: p.Severity, Title: p.Title, Advice: p.Advice, Hint: p.Hint})
	}
	return j
}

// Run prints the relay's status.
func (c Status) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}

	if c.DismissStopped {
		if err := dismissStopped(ctx, folder); err != nil {
			return err
		}
	}

	if c.AcceptIdentity {
		err := server.WithKeeper(ctx, c.FolderFlag, server.Configure, func(o admin.Keeper) error { return o.AcceptIdentity(ctx) })
		if err != nil {
			return err
		}
	}

	list, err := c.print(ctx, out, folder)
	if err != nil || !c.Check {
		return err
	}
	return list.Check()
}

// print prints the status, and returns its problems.
func (c Status) print(ctx context.Context, out io.Writer, folder string) (problem.List, error) {
	own := foldermanager.Problems(folder)
	own = append(own, problem.OfCopy(datafolder.Original(folder))...)
	if linked := attach.FindLink(ctx, folder); linked != nil {
		return c.printLink(ctx, out, folder, linked, own)
	}
	if hasOnlyFolders(folder) {
		list := own.With(nil) // sorts
		return list, c.printFolders(out, folder, list)
	}

	state, err := c.read(ctx, folder)
	if err != nil {
		own.Print(os.Stderr) // the folders may use a relay elsewhere
		return nil, err
	}
	if !state.Running {
		own = append(own, problem.New(problem.RelayStopped, "", ""))
	}

	list := state.found.WithDetails(own)
	if c.JSON {
		state.problemsJSON = newProblemsJSON(list)
		err = terminal.PrintJSON(out, state)
	} else {
		err = printStatus(out, state, list)
	}
	return list, cmp.Or(err, state.readErr)
}

// read returns the status of the relay that the data folder holds or is linked to.
func (c Status) read(ctx context.Context, folder string) (*StatusJSON, error) {
	state := &StatusJSON{Folder: folder}
	err := server.WithOwner(ctx, c.FolderFlag, server.Read, func(owner admin.Owner) error {
		o, err := owner.Overview(ctx)
		state.OverviewJSON = o.JSON()
		state.Running = !o.Started.IsZero()
		if err != nil {
			return err
		}

		facts := problem.Read(ctx, owner, o, admin.ProtectionQuery{Recheck: true})
		state.Protection = facts.Protection
		state.Held = facts.HeldRuns

		fetches, err := owner.Fetches(ctx, admin.StreamRef{})
		state.RefusedDevices = admin.RefusedDevices(fetches)
		state.readErr = cmp.Or(facts.ReadErr, err)

		if config.HasDatabase(folder) {
			facts.DataFlag = config.DataFlag(folder)
		}
		state.found = facts.Problems()
		state.problemsJSON = newProblemsJSON(state.found)
		if !state.Running {
			return nil
		}

		state.plans = scheduledPlans(ctx, owner)

		run, err := attach.ReadRunFile(folder)
		switch {
		case run == nil: // the relay may be stopping
		case run.Link:
			if cause.Has[*admin.MismatchError](state.readErr) {
				return nil
			}
			var settings admin.Values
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

// hasLine reports whether the line "relay", "network" or "protection" states a problem already.
func hasLine(p admin.Problem) bool {
	return p.IsProtection || slices.Contains([]admin.ProblemCode{problem.RelayStopped, problem.Open, problem.NoBackup}, p.Code)
}

func printStatus(out io.Writer, state *StatusJSON, list problem.List) error {
	o := state.Overview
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
		line("version", "%s", describeVersion(o.Version))
		line("addresses", "%s", strings.Join(o.URLs, " "))
		switch {
		case o.Open:
			line("network", "OPEN: anyone on it can read and write")
		case o.Shared:
			line("network", "shared: devices need an access key and TLS")
		default:
			line("network", "closed: this computer only")
		}
		line("polls", "%d waiting", o.Waiting)
		if o.Refused > 0 {
			line("refused", `%d since start; "hearth refusals" says why`, o.Refused)
		} else {
			line("refused", "0 since start")
		}
	} else {
		line("relay", "not running")
	}
	if p := state.Protection; p != nil {
		text := p.Summary
		if !p.OnlyAbsent() { // the problem of an absent disk has its own advice
			text += " " + p.Advice
		}
		line("protection", "%s", terminal.Printable(strings.TrimSpace(text)))
	}
	slices.DeleteFunc(slices.Clone(list), hasLine).Print(t)
	printRefused(t, state.RefusedDevices)
	if state.readErr != nil { // zeros would look like an empty relay
		return t.Flush()
	}

	line("contents", "%s, %s, %s", english.Plural(o.Streams, "stream", "streams"),
		english.Plural(int(o.Entries), "entry", "entries"), humanize.Bytes(o.Bytes))
	if o.Blobs > 0 {
		line("blobs", "%s, %s", english.Plural(int(o.Blobs), "blob", "blobs"), humanize.Bytes(o.BlobBytes))
	}
	line("disk", "%s used, %s free", humanize.Bytes(o.DiskUsed+o.BlobBytes), humanize.Bytes(o.DiskFree))
	if o.AdoptedBytes > 0 {
		line("adopted", "%s of blobs from before a restore, which a clean-up keeps while the before-restore folders exist", humanize.Bytes(o.AdoptedBytes))
	}
	if !o.BackedUp.IsZero() {
		line("backed up", "%s", terminal.FormatTime(o.BackedUp))
	}
	for _, plan := range state.plans {
		backupcmd.PrintSchedule(t, plan)
	}
	line("data", "%s", terminal.Printable(state.Folder))
	line("id", "%s", o.ID)
	return t.Flush()
}

// printRefused prints a line with the remedy for each stream in which a device is refused or stuck.
func printRefused(table io.Writer, list []admin.Fetch) {
	for _, f := range list {
		stream := foldername.Readable(f.Name)
		if f.Space != access.DefaultSpace {
			stream += " in space " + f.Space
		}
		text := fmt.Sprintf("%s cannot sync %s: it is %s. %s", f.Reader(), stream, f.State(), refusal.Explain(*f.Refusal).Advice)
		fmt.Fprintf(table, "device\t%s\n", terminal.Printable(text))
	}
}

// describeVersion returns the version that a relay has reported.
func describeVersion(reported string) string { return cmp.Or(version.Clean(reported), "unknown") }

// scheduledPlans returns the plans of the folder and the bucket, if they have a schedule.
func scheduledPlans(ctx context.Context, o admin.Reader) []admin.Backups {
	folder, _ := o.Backups(ctx) // the rest of a status needs neither
	offsite, _ := o.Offsite(ctx)
	return slices.DeleteFunc([]admin.Backups{folder, offsite.Backups}, func(b admin.Backups) bool { return b.Every == 0 })
}
