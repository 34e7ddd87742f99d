package synccmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"sync"
	"text/tabwriter"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/terminal"
	"hearth/relay/admin/computer"
)

const (
	maxKeptLines   = 50
	maxLargestDirs = 5
)

// selectDirectories applies --leave-off and then --bring-back, so that one command can exchange
// a directory for some of its subdirectories.
func (c *Sync) selectDirectories(ctx context.Context, s *session, folder *foldersync.Folder) error {
	if len(s.leaveOff) > 0 {
		if err := c.leaveOff(ctx, s, folder); err != nil {
			return err
		}
		s.leaveOff = nil
	}

	if len(s.bringBack) > 0 {
		if err := folder.BringBack(s.bringBack); err != nil {
			return err
		}
		fmt.Fprintf(s.printer.out, "Bringing back: %s.\n", formatNames(s.bringBack))
		s.bringBack = nil
	}
	return nil
}

func (c *Sync) leaveOff(ctx context.Context, s *session, folder *foldersync.Folder) error {
	p := s.printer
	names := formatNames(s.leaveOff)
	present, err := folder.CheckLeaveOff(ctx, s.leaveOff)
	if err != nil {
		return err
	}

	var shown backupNote
	if present {
		if shown, err = c.confirmLeaveOff(ctx, s); err != nil {
			return err
		}
	}

	approve := func(e foldersync.Extent) error { return c.ensureBackup(ctx, s, e, shown) }
	freed, err := folder.LeaveOffIf(ctx, s.leaveOff, approve, func(f foldersync.Freed) {
		p.draw(fmt.Sprintf("Checking %s of %s", formatSize(f.Read), formatSize(f.Total)))
	})
	p.clear()
	if err != nil && freed.Bytes == 0 {
		fmt.Fprintln(p.out, "Nothing was deleted or left off.")
		return err
	}
	if err != nil {
		fmt.Fprintf(p.out, "Left off: %s. Freed %s so far; run the command again for the rest.\n", names, formatSize(freed.Bytes))
		return err
	}

	for i, kept := range freed.Kept {
		if i < maxKeptLines {
			p.warn("kept " + kept.Path + ": " + kept.Message)
		}
		if !kept.Skipped {
			s.unfreed++
		}
	}

	summary := "Left off: " + names + "."
	if freed.Bytes > 0 {
		summary += " Freed " + formatFiles(freed.Bytes, freed.Files) + "."
	}
	if len(freed.Kept) > 0 {
		summary += " Kept " + english.Plural(len(freed.Kept), "item", "items") + " on this computer."
	}
	fmt.Fprintln(p.out, summary)
	return nil
}

// backupNote is a result of [localrelay.DescribeBackup].
type backupNote struct {
	text      string
	protected bool
}

// confirmLeaveOff asks, and returns what it has said about backups.
func (c *Sync) confirmLeaveOff(ctx context.Context, s *session) (backupNote, error) {
	out := s.printer.out
	fmt.Fprintf(out, "This uploads the files in %s, checks that the relay has them, and deletes them on this computer only.\n", formatNames(s.leaveOff))
	if c.Yes {
		return backupNote{}, nil // ensureBackup reports the backups
	}

	text, protected, err := localrelay.DescribeBackup(ctx, s.Options, localrelay.RelayFolder(s.Data), s.leaveOff)
	if err != nil {
		return backupNote{}, err
	}

	fmt.Fprintln(out, terminal.Printable(text))
	return backupNote{text: text, protected: protected}, requireYes(ctx, false)
}

// ensureBackup has the relay back up an upload. If it cannot, it warns, and asks again if the first
// question has promised a backup.
func (c *Sync) ensureBackup(ctx context.Context, s *session, e foldersync.Extent, shown backupNote) error {
	p := s.printer
	announce := sync.OnceFunc(func() {
		p.clear()
		fmt.Fprintln(p.out, "Backing up the relay first.")
	})
	text, err := localrelay.EnsureBackup(ctx, s.Options, localrelay.RelayFolder(s.Data), e, func(done, total uint64) {
		announce()
		if total > 0 {
			p.draw(fmt.Sprintf("Backing up %s of %s", humanize.Bytes(done), humanize.Bytes(total)))
		}
	})
	p.clear()

	missing, isMissing := errors.AsType[*computer.NoBackupError](err)
	if !isMissing {
		if err == nil && text != shown.text {
			fmt.Fprintln(p.out, terminal.Printable(text))
		}
		return err
	}

	if missing.Text != shown.text {
		p.warn(missing.Text)
	}
	if !shown.protected {
		return nil
	}

	err = c.confirm(ctx, "Delete them without a backup?")
	if errors.Is(err, errDeclined) {
		return errors.New("canceled; the files are on the relay, and stay on this computer too")
	}
	return err
}

// warnIfTooLarge says how much of a folder does not fit, and lists its largest directories.
func warnIfTooLarge(out io.Writer, l foldersync.Listing, leaveOff []string) error {
	missing := l.Shortfall(leaveOff)
	if missing == 0 {
		return nil
	}

	fmt.Fprintf(out, "Warning: %s of the folder does not fit on this disk, which has room for %s. Hearth keeps a reserve free.\n", formatSize(missing), formatSize(l.Room))
	largest := slices.DeleteFunc(slices.Clone(l.Directories), func(d foldersync.Directory) bool {
		return path.Dir(d.Path) != "." || d.Due == 0 || slices.Contains(leaveOff, d.Path)
	})
	if len(largest) == 0 {
		return nil
	}

	slices.SortStableFunc(largest, func(a, b foldersync.Directory) int { return cmp.Compare(b.Bytes, a.Bytes) })
	fmt.Fprintln(out, "To leave a directory off this computer, add --leave-off PATH. The largest are:")
	return printDirectories(out, largest[:min(len(largest), maxLargestDirs)])
}

func listDirectories(out io.Writer, data, dir string) error {
	l, err := foldersync.ListDirectories(data, dir)
	if err != nil {
		return err
	}

	if err := printDirectories(out, l.Directories); err != nil {
		return err
	}
	fmt.Fprintf(out, "To download: %s. The disk has room for %s.\n", formatSize(l.Due), formatSize(l.Room))
	return nil
}

func printDirectories(out io.Writer, dirs []foldersync.Directory) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SIZE\tFILES\tSTATE\tDIRECTORY")
	for _, d := range dirs {
		state := "here"
		switch {
		case d.Unsent:
			state = "left off, files only here"
		case d.LeftOff && d.Absent < d.Bytes:
			state = "left off, files remain"
		case d.LeftOff:
			state = "left off"
		case d.Due > 0:
			state = "to download"
		case d.Absent > 0:
			state = "partly here"
		}
		fmt.Fprintf(table, "%s\t%d\t%s\t%s\n", formatSize(d.Bytes), d.Files, state, terminal.Printable(d.Path))
	}
	return table.Flush()
}
