package synccmd

import (
	"fmt"
	"io"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/terminal"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// printPlan shows everything that a clean-up removes, so no list in it is shortened.
func (c *Cleanup) printPlan(out io.Writer, plan computer.CleanupEffect, removesMarked bool) {
	if c.Keep != nil {
		fmt.Fprintf(out, "To expire: %s replaced or deleted before %s.\n", countVersions(plan.Expired), terminal.FormatTime(plan.Before))
	}

	printPurge(out, plan)
	if removesMarked && len(plan.Marked) > 0 {
		fmt.Fprintln(out, "To remove: the marked versions of these files:")
		printPaths(out, plan.Marked)
	}
	if plan.Spared > 0 {
		fmt.Fprintf(out, "Unfinished uploads of %s are kept for 7 days; --unfinished removes them now.\n", formatSize(plan.Spared))
	}
	if plan.Protected > 0 {
		fmt.Fprintf(out, "Protected after a restore: %s, which stay until you delete the before-restore folders in the relay's data folder.\n", formatSize(plan.Protected))
	}

	c.printLost(out, plan)
	if c.Weekly {
		fmt.Fprintln(out, "From now on, this period is applied once a week.")
	}

	if !plan.Removes() {
		fmt.Fprintln(out, c.nothingToRemove())
		return
	}

	if len(plan.Emptied) > 0 {
		fmt.Fprintf(out, "This removes %s for good.\n", english.Plural(len(plan.Emptied), "deleted file", "deleted files"))
	}
	for _, m := range plan.MassChanges {
		if m.Removed > 0 {
			fmt.Fprintf(out, "Warning: on %s, %s deleted or overwrote %d files (change %d). Afterwards, %d of them can no longer be restored.\n",
				terminal.FormatTime(m.Time), terminal.Printable(m.Computer), m.Deleted+m.Changed, m.Number, m.Removed)
		}
	}
	fmt.Fprintf(out, "This frees %s, for all computers, and cannot be undone.\n", formatSize(plan.Frees))
}

func printPurge(out io.Writer, plan computer.CleanupEffect) {
	if plan.Purged > 0 {
		fmt.Fprintf(out, "To purge: %s of these files, including former names:\n", countVersions(plan.Purged))
		printPaths(out, plan.Paths)
		fmt.Fprintln(out, "Their names and hashes stay in the encrypted log, and current files may hold the same content.")
	}
	printStreams(out, plan.Streams)

	if len(plan.Shared) > 0 {
		fmt.Fprintln(out, "Not purged: the content that is also a version of these files, which still exist:")
		printPaths(out, plan.Shared)
	}
}

// printStreams names the streams that a purge does not reach.
func printStreams(out io.Writer, streams []string) {
	for _, name := range streams {
		name = terminal.Printable(name)
		fmt.Fprintf(out, `The stream "%s" from before a move may still hold this content. `+
			`Only "hearth erase %[1]s" removes it, together with all earlier versions from before that move.`+"\n", name)
	}
}

func (c *Cleanup) printLost(out io.Writer, plan computer.CleanupEffect) {
	for _, name := range plan.DamagedStreams {
		fmt.Fprintf(out, `The stream "%s" from before a move has lost blobs, which a clean-up cannot remove. If "hearth verify --repair" finds no copy, `+
			`restore the earlier versions that you need, and run "hearth erase %[1]s", which destroys all other versions in that stream.`+"\n", terminal.Printable(name))
	}

	if plan.Lost > 0 {
		fmt.Fprintf(out, "Lost blobs: %d. The clean-up saves their intact pieces, and then deletes each lost blob that no version needs.\n", plan.Lost)
		fmt.Fprintln(out, admin.ProtectedLostNote)
	}

	switch {
	case !c.GiveUp && plan.Lost > 0:
		fmt.Fprintln(out, `Back up afterwards. If blobs stay lost, run "hearth verify --repair", sync all computers, and clean up again. --give-up lists what is still lost.`)
	case len(plan.GivenUp) == 0 && len(plan.DamagedStreams) > 0:
	case c.GiveUp && len(plan.GivenUp) == 0:
		fmt.Fprintln(out, `No file or version is known to be lost. "hearth verify" checks all blobs.`)
	case c.GiveUp:
		fmt.Fprintln(out, "To give up: the lost content of these files:")
		for _, f := range plan.GivenUp {
			fmt.Fprintf(out, "  %s (%s)\n", terminal.Printable(f.Path), describeLoss(f))
		}
		fmt.Fprintln(out, `First run "hearth verify --repair" on the relay's computer, and sync every computer that may have these files.`)
		fmt.Fprintln(out, "A computer that still has such a file keeps it.")
	}
}

func describeLoss(f computer.LostFile) string {
	earlier := english.Plural(f.Earlier, "earlier version", "earlier versions")
	switch {
	case !f.Current:
		return earlier
	case f.Earlier == 0:
		return "the current version; the file is deleted"
	}
	return "the current and " + earlier + "; the file is deleted"
}

func printPaths(out io.Writer, paths []string) {
	for _, path := range paths {
		fmt.Fprintln(out, " ", terminal.Printable(path))
	}
}

// nothingToRemove advises only the flags that the user has not given.
func (c *Cleanup) nothingToRemove() string {
	switch {
	case c.Keep != nil:
		return "Nothing to remove yet."
	case len(c.Purge) > 0:
		return "Nothing to remove."
	}
	return "Nothing to remove. To select earlier versions or deleted files, use --keep PERIOD or --purge PATH."
}
