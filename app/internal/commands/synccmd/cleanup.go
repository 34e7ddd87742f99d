package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// maxListed limits the files that a clean-up lists.
const maxListed = 10

var errDeclined = errors.New("canceled; nothing was changed")

// Cleanup is the cleanup command.
type Cleanup struct {
	Dir        string         `arg:"" type:"path" help:"A synced folder."`
	Keep       *time.Duration `help:"Remove versions that were replaced or deleted longer ago, such as 90d; 0 keeps only current files (default: none expire)." placeholder:"PERIOD" type:"retention" xor:"keep"`
	Weekly     bool           `help:"Save the period of --keep, and apply it once a week while this computer syncs the folder." xor:"weekly"`
	NoWeekly   bool           `help:"Turn the weekly clean-up off." xor:"keep,weekly,purge,dry,giveup"`
	Purge      []string       `help:"Remove all versions of a deleted file or directory (repeatable)." type:"bytes" placeholder:"PATH" sep:"none" xor:"purge"`
	Unfinished bool           `help:"Also remove what unfinished uploads of the last 7 days have stored."`
	GiveUp     bool           `help:"Give up the files and versions whose content the relay has lost." xor:"giveup"`
	DryRun     bool           `help:"Only show what would be removed." xor:"dry"`
	Yes        bool           `help:"Do not ask for confirmation."`
	Flags
}

// Help returns the command's detailed help.
func (*Cleanup) Help() string {
	return `Run it on the relay's computer or an administrator's, while the relay runs. It shows what it removes, asks first, and removes nothing else. All computers can keep syncing. Only --give-up affects current files. Without a terminal, it needs --yes.

Warning: a clean-up cannot be undone. --keep refuses the ambiguous unit m, so write "6 months", 180d or 6min.

Examples:

  hearth cleanup ~/Photos --dry-run
  hearth cleanup ~/Photos --keep 90d --weekly
  hearth cleanup ~/Photos --purge Videos/Concert.mov
  hearth cleanup ~/Photos --give-up`
}

// Validate checks the combination of flags.
func (c *Cleanup) Validate() error {
	switch {
	case c.Weekly && c.Keep == nil:
		return errors.New("--weekly needs a period, such as --keep 90d")
	case c.Keep != nil && *c.Keep < 0:
		return errors.New("--keep must not be negative")
	}
	return nil
}

// Run executes the command.
func (c *Cleanup) Run(ctx context.Context, out io.Writer) error {
	if c.Dir == "" {
		return errEmptyDir
	}
	data, err := c.Path()
	if err != nil {
		return err
	}

	dir, name, err := foldersync.Locate(data, c.Dir)
	if err != nil {
		return cause.WithHint(err, sameData)
	}
	if name != "." { // the period would apply to more than the user expects
		return cause.WithHint(fmt.Errorf("%s is only a part of a synced folder", c.Dir), "pass the whole folder, "+dir)
	}

	s, err := c.load(data, dir)
	if err != nil {
		return err
	}
	if c.NoWeekly {
		return setWeekly(out, s.state, nil)
	}
	s.nameRelay(out)

	purge, err := folderPaths(dir, c.Purge)
	if err != nil {
		return err
	}
	if err := s.askIfNeeded(ctx, true); err != nil {
		return err
	}

	policy := computer.CleanupPolicy{Keep: c.Keep, Purge: purge, Unfinished: c.Unfinished, GiveUp: c.GiveUp}
	return withHint(localrelay.WithCleanup(ctx, s.Options, localrelay.RelayFolder(data), func(cleanup *foldersync.Cleanup) error {
		return c.clean(ctx, cleanup, policy, s.state, out)
	}))
}

func (c *Cleanup) clean(ctx context.Context, cleanup *foldersync.Cleanup, policy computer.CleanupPolicy, state string, out io.Writer) error {
	plan, err := cleanup.Plan(ctx, policy)
	if err != nil {
		return err
	}
	saved, err := localrelay.WeeklyPeriod(state)
	if err != nil {
		return cause.WithHint(err, "reset it with --no-weekly")
	}

	fmt.Fprintf(out, "Earlier versions and deleted files use %s on the relay.\n", formatSize(plan.History))
	printWeekly(out, saved)
	if c.Keep == nil && len(c.Purge) == 0 {
		if err := printDeleted(out, cleanup); err != nil {
			return err
		}
	}

	if policy.Marked, err = c.askMarked(ctx, out, plan.Marked); err != nil {
		return err
	}
	if policy.Marked {
		if plan, err = cleanup.Plan(ctx, policy); err != nil {
			return err
		}
	}
	c.printPlan(out, plan.CleanupEffect, policy.Marked)
	if plan.Removes() {
		fmt.Fprintln(out, cleanup.BackupExpiry(ctx))
	}

	if c.DryRun || !plan.Removes() && !c.Weekly && !c.Yes {
		return nil
	}
	if err := requireYes(ctx, c.Yes); err != nil {
		return err
	}
	if c.Weekly {
		if err := setWeekly(out, state, c.Keep); err != nil {
			return err
		}
	}

	p := newPrinter(out, os.Stderr)
	freed, err := cleanup.Run(ctx, plan, func(done, total int64) { p.draw(fmt.Sprintf("Cleaning up: %d %%", 100*done/total)) })
	p.clear()
	if err == nil {
		fmt.Fprintf(out, "Freed %s.\n", formatSize(freed))
		printStreams(out, plan.Streams)
	}
	if err == nil && plan.Lost > 0 {
		fmt.Fprintln(out, admin.BackUpAgainAdvice)
	}
	if err == nil && freed < plan.Frees*9/10 {
		fmt.Fprintln(out, `Some content stays, because a file uses it again or a before-restore folder needs it; see "hearth status".`)
	}
	return err
}

// askMarked lists the paths whose removal was not confirmed on this computer, and reports
// whether the user confirms it now. Only an answer does, never --yes.
func (c *Cleanup) askMarked(ctx context.Context, out io.Writer, paths []string) (bool, error) {
	if len(paths) == 0 {
		return false, nil
	}

	fmt.Fprintln(out, "Another computer, or an interrupted clean-up, has marked earlier versions of these files for removal:")
	printPaths(out, paths)

	if !c.Yes && !c.DryRun {
		switch err := askYes(ctx, "Remove them too?"); {
		case err == nil:
			return true, nil
		case !errors.Is(err, errDeclined) && !errors.Is(err, terminal.ErrNoTerminal):
			return false, err
		}
	}

	fmt.Fprintln(out, "They are skipped, and can still be restored. To remove them, use --purge PATH, or answer the question in a terminal, without --yes.")
	return false, nil
}

func printDeleted(out io.Writer, cleanup *foldersync.Cleanup) error {
	files, err := cleanup.Deleted()
	if err != nil {
		return err
	}

	files = files[:min(len(files), maxListed)]
	return terminal.PrintList(out, false, files, "No deleted files use space.", "SIZE\tDELETED\tLARGEST DELETED FILES", func(t io.Writer, v computer.FileVersion) {
		fmt.Fprintf(t, "%s\t%s\t%s\n", formatSize(v.Size), terminal.FormatTime(v.Time), terminal.Printable(v.Path))
	})
}

// requireYes asks unless yes is set, and fails without a terminal.
func requireYes(ctx context.Context, yes bool) error {
	if yes {
		return nil
	}
	err := askYes(ctx, "Continue?")
	if errors.Is(err, terminal.ErrNoTerminal) {
		return cause.New("cannot ask for confirmation without a terminal", "use --yes")
	}
	return err
}

// askYes returns an error unless the user agrees.
func askYes(ctx context.Context, question string) error {
	yes, err := terminal.Confirm(ctx, question)
	if err == nil && !yes {
		return errDeclined
	}
	return err
}

func setWeekly(out io.Writer, state string, keep *time.Duration) error {
	if err := localrelay.SetWeeklyPeriod(state, keep); err != nil {
		return err
	}
	printWeekly(out, keep)
	return nil
}

func printWeekly(out io.Writer, keep *time.Duration) {
	if keep == nil {
		fmt.Fprintln(out, "Weekly clean-up: off.")
		return
	}
	fmt.Fprintf(out, "Weekly clean-up: keeps earlier versions for %s. Turn it off with --no-weekly.\n", input.SpellDuration(*keep))
}

func countVersions(n int) string { return english.Plural(n, "version", "versions") }

func formatSize(bytes int64) string { return humanize.Bytes(uint64(bytes)) }
