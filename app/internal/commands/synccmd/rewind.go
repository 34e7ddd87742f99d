package synccmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/base/input"
	"hearth/relay/admin/computer"
)

// maxPlanned is the number of files that a plan lists, except in JSON.
const maxPlanned = 50

// parseMoment parses a time in the past. A day without a time of day means its last second.
func parseMoment(text string, now time.Time) (time.Time, error) {
	period, err := input.Time(text, now)
	switch {
	case err != nil:
		return time.Time{}, err
	case period.Start.After(now):
		return time.Time{}, errors.New("the time is in the future")
	case period.End.After(period.Start):
		return period.End.Truncate(time.Second), nil
	}
	return period.Start, nil
}

// moment is a flag for [parseMoment].
type moment struct{ at time.Time }

// UnmarshalText parses the flag.
func (m *moment) UnmarshalText(text []byte) (err error) {
	m.at, err = parseMoment(string(text), time.Now())
	return err
}

// listChanges prints the changes that touch name.
func (c *History) listChanges(data, dir, name string, out io.Writer) error {
	changes, err := foldersync.Changes(data, dir)
	if err != nil {
		return err
	}

	touches := func(e computer.Edit) bool { return within(e.Path, name) || e.From != "" && within(e.From, name) }
	changes = slices.DeleteFunc(changes, func(c computer.FolderChange) bool { return !slices.ContainsFunc(c.Files, touches) })

	return terminal.PrintList(out, c.JSON, changes, "No changes have been synced.", "CHANGE\tSYNCED\tCOMPUTER\tFILES\tWHERE", func(t io.Writer, c computer.FolderChange) {
		what := c.Summary(strconv.Itoa)
		if c.Restore {
			what = "restore: " + what
		}
		where := path.Clean(c.Dir) + "/"
		if len(c.Files) == 1 {
			where = c.Files[0].Path
		}
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\t%s\n", c.Number, terminal.FormatTime(c.Time), terminal.Printable(c.Computer), what, terminal.Printable(where))
	})
}

func within(name, dir string) bool { return dir == "." || strings.HasPrefix(name+"/", dir+"/") }

// rewind plans, restores or copies an earlier state.
func (c *History) rewind(ctx context.Context, o foldersync.Options, name string, out io.Writer) (err error) {
	w := computer.Rewind{Path: name}
	var when string
	switch {
	case c.AsOf != nil:
		w.AsOf = c.AsOf.at
		when = "as of " + terminal.FormatTime(w.AsOf)
	case c.Before != nil:
		w.Before = *c.Before
		when = fmt.Sprint("before change ", w.Before)
	case c.Undo != nil:
		w.Undo = *c.Undo
		when = fmt.Sprint("before change ", w.Undo)
	default:
		w.Version = *c.Restore
		when = fmt.Sprint("version ", w.Version)
	}

	p := newPrinter(out, os.Stderr)
	progress := func(done, total int64) { p.draw(fmt.Sprintf("Restoring: %d %%", 100*done/max(total, 1))) }

	var plan computer.RewindPlan
	switch {
	case c.To != nil:
		plan, err = foldersync.CopyEarlier(ctx, o, w, *c.To, progress)
	case c.Yes:
		stopReports := reportStatus(ctx, &o)
		defer stopReports()

		plan, err = foldersync.Rewind(ctx, o, w, progress)
	default:
		plan, err = foldersync.PlanRewind(ctx, o, w)
	}
	p.clear()
	if err != nil {
		return err
	}

	if c.JSON {
		err = terminal.PrintJSON(out, plan)
	} else {
		c.printPlan(out, plan, when)
	}
	if err != nil || len(plan.Expired) == 0 {
		return err
	}

	for _, name := range plan.Expired[:min(len(plan.Expired), maxPlanned)] {
		p.warn("expired: " + name)
	}
	reason := cmp.Or(plan.Unread, "the relay no longer has the content")
	expired := fmt.Errorf("%s cannot be restored, because %s", countFiles(len(plan.Expired)), reason)
	if c.Yes || c.To != nil {
		return expired
	}
	p.warn(expired.Error())
	return nil
}

func (c *History) printPlan(out io.Writer, plan computer.RewindPlan, when string) {
	if c.To != nil {
		fmt.Fprintf(out, "Copied %s (%s) to %s.\n", countFiles(len(plan.Files)), when, terminal.Printable(*c.To))
		return
	}

	listEdits(out, plan.Files)
	if c.Undo != nil {
		listNames(out, "Not restored, because they have changed again or were moved here (--to writes their earlier versions):", plan.Kept)
		listNames(out, "The later changes to these files stay:", plan.Later)
	} else {
		listNames(out, "These files stay, because they were moved here from elsewhere in the folder:", plan.Kept)
		listNames(out, "This also drops the later changes to these files; --undo keeps them:", plan.Later)
	}

	where := "on all computers"
	if plan.MovedTo != "" {
		where = "on this computer only"
		fmt.Fprintf(out, "The folder has moved to the stream %q, so a restore only writes files here. If you follow the move, repeat the restore afterwards.\n", plan.MovedTo)
	}

	counts := plan.Summary(strconv.Itoa)
	switch {
	case len(plan.Files) == 0:
		fmt.Fprintf(out, "No file to restore (%s).\n", when)
	case c.Yes && plan.MovedTo != "":
		fmt.Fprintf(out, "Restored the files (%s): %s, %s.\n", when, counts, where)
	case c.Yes && c.Undo != nil:
		fmt.Fprintf(out, "Undid change %d: %s. This is a new change, which --changes lists and --undo can take back.\n", *c.Undo, counts)
	case c.Yes:
		fmt.Fprintf(out, "Restored the state %s: %s. This is a new change, which --changes lists and --undo can take back.\n", when, counts)
	case c.Undo != nil:
		fmt.Fprintf(out, "Preview of undoing change %d: %s, %s. Nothing was changed; add --yes to undo it.\n", *c.Undo, counts, where)
	default:
		fmt.Fprintf(out, "Preview of the state %s: %s, %s. Nothing was changed; add --yes to restore it.\n", when, counts, where)
	}
}

// listNames prints a heading and paths, unless there are none.
func listNames(out io.Writer, heading string, names []string) {
	if len(names) == 0 {
		return
	}

	fmt.Fprintln(out, heading)
	for _, name := range names[:min(len(names), maxPlanned)] {
		fmt.Fprintln(out, " ", terminal.Printable(name))
	}
	if more := len(names) - maxPlanned; more > 0 {
		fmt.Fprintf(out, "  and %d more; --json lists all\n", more)
	}
}

// listEdits lists deletions first, because they are the likeliest surprise.
func listEdits(out io.Writer, edits []computer.Edit) {
	isDeletion := func(e computer.Edit) bool { return e.Action == computer.Deleted }
	deletions := slices.DeleteFunc(slices.Clone(edits), func(e computer.Edit) bool { return !isDeletion(e) })
	edits = slices.Concat(deletions, slices.DeleteFunc(slices.Clone(edits), isDeletion))

	for _, e := range edits[:min(len(edits), maxPlanned)] {
		if e.From != "" {
			e.Path = e.From + " -> " + e.Path
		}
		fmt.Fprintf(out, "%-8s %s\n", e.Action, terminal.Printable(e.Path))
	}
	if more := len(edits) - maxPlanned; more > 0 {
		fmt.Fprintf(out, "and %d more; --json lists all\n", more)
	}
}

func countFiles(n int) string { return english.Plural(n, "file", "files") }
