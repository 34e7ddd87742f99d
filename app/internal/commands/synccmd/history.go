package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin/computer"
)

// History is the history command.
type History struct {
	File    string  `arg:"" type:"path" help:"A synced folder, or a file or directory in it, even a deleted one."`
	Changes bool    `help:"List the changes by time and computer." xor:"mode"`
	AsOf    *moment `help:"Show what restoring the state at a time would do: a date (its end), RFC 3339, 09:30, yesterday or 2h." placeholder:"TIME" type:"moment" xor:"mode"`
	Before  *int    `help:"Show what restoring the state before a change would do." placeholder:"CHANGE" xor:"mode"`
	Undo    *int    `help:"Show what undoing a change, or the mass change that it starts, would do. Later edits stay." placeholder:"CHANGE" xor:"mode"`
	Yes     bool    `help:"Restore that state, on all computers." xor:"target"`
	To      *string `help:"Write a copy into this directory instead." type:"path" placeholder:"DIR" xor:"target"`
	Restore *int    `help:"Restore this version of a file." placeholder:"VERSION" xor:"mode,version"`
	JSON    bool    `help:"Print JSON." xor:"version"`
	Flags

	OldPassphraseFile string `help:"File with the passphrase that the folder had before an earlier release moved it to a new passphrase. Each computer needs this once." type:"path" placeholder:"FILE"`
	Stream            string `help:"The folder's old stream, from before a move to a new passphrase. The command first connects a new directory to it." placeholder:"NAME"`
}

// Help returns the command's detailed help.
func (*History) Help() string {
	return `Without flags, it lists the versions of a file or the files of a directory, as of the last sync. A restore is a change like any other, so it reaches all computers and can be undone. If no sync is running, the command syncs once. An expired version was removed by "hearth cleanup", or with the stream from before a move, and cannot be restored.

Input: a time is 2026-03-14, "2026-03-14 09:30", "14 Mar 09:30", "yesterday 18:00", 3pm, or an age such as 3d, in which m means minutes.

Examples:

  hearth history ~/Notes --changes
  hearth history ~/Notes --undo 12 --yes
  hearth history ~/Notes --before 12 --yes
  hearth history ~/Notes/Trips --as-of yesterday --to ~/Desktop/Trips
  hearth history ~/Notes/todo.md
  hearth history ~/Notes/todo.md --restore 3`
}

// Validate checks the combination of flags.
func (c *History) Validate() error {
	switch {
	case (c.Yes || c.To != nil) && !c.restores():
		return errors.New("--yes or --to needs --as-of or --before, or else --undo")
	case c.Before != nil && *c.Before < 1:
		return errors.New("--before needs a number from --changes")
	case c.Undo != nil && *c.Undo < 1:
		return errors.New("--undo needs a number from --changes")
	case c.To != nil && *c.To == "", c.File == "" && (c.Yes || c.Stream != ""):
		return errEmptyDir
	}
	return nil
}

func (c *History) restores() bool {
	return c.Restore != nil || c.AsOf != nil || c.Before != nil || c.Undo != nil
}

// Run executes the command.
func (c *History) Run(ctx context.Context, out io.Writer) error {
	data, err := c.Path()
	if err != nil {
		return err
	}

	if c.Stream != "" {
		if err := c.joinEnded(ctx, data); err != nil {
			return withHint(err)
		}
	}

	dir, name, err := foldersync.Locate(data, c.File)
	if err != nil {
		return cause.WithHint(err, sameData)
	}

	if c.OldPassphraseFile != "" {
		if err := c.unlockEarlier(ctx, data, dir); err != nil {
			return withHint(err)
		}
	}

	switch {
	case c.Changes:
		return withHint(c.listChanges(data, dir, name, out))
	case c.restores():
		return withFolderHint(c.restore(ctx, data, dir, name, out), data, dir)
	}
	return withHint(c.listVersions(ctx, data, dir, name, out))
}

// joinEnded connects the directory to the stream, unless an earlier run has.
func (c *History) joinEnded(ctx context.Context, data string) error {
	s, err := c.load(data, c.File)
	if err != nil || foldersync.SavedStream(s.state) == c.Stream {
		return err
	}

	s.Stream = c.Stream
	if err := s.askIfNeeded(ctx, false); err != nil {
		return err
	}

	key, err := foldersync.JoinEnded(ctx, s.Options)
	if err != nil {
		return err
	}
	return s.save(ctx, key)
}

func (c *History) unlockEarlier(ctx context.Context, data, dir string) error {
	passphrase, err := terminal.ReadSecret(c.OldPassphraseFile)
	if err != nil {
		return err
	}

	s, err := c.load(data, dir)
	if err != nil {
		return err
	}
	if err := s.askIfNeeded(ctx, true); err != nil {
		return err
	}
	return foldersync.UnlockEarlier(ctx, s.Options, passphrase)
}

// recheck asks the relay about the expired versions. A list never prompts for the passphrase.
func (c *History) recheck(ctx context.Context, data, dir, name string, versions []computer.FileVersion) error {
	s, err := c.load(data, dir)
	if err != nil {
		return err
	}

	s.unattended = true
	if err := s.askIfNeeded(ctx, true); err != nil {
		return err
	}
	return foldersync.Recheck(ctx, s.Options, name, versions)
}

// listVersions prints the versions of a file, or else the files of a directory.
func (c *History) listVersions(ctx context.Context, data, dir, name string, out io.Writer) error {
	versions, err := foldersync.History(data, dir, name)
	if err != nil {
		return err
	}
	if len(versions) == 0 {
		return c.listFiles(data, dir, name, out)
	}

	if slices.ContainsFunc(versions, func(v computer.FileVersion) bool { return v.Expired }) {
		if err := c.recheck(ctx, data, dir, name, versions); err != nil {
			terminal.PrintError(os.Stderr, fmt.Errorf("the versions that are marked as expired may still be on the relay: %w", err))
		}
	}

	return terminal.PrintList(out, c.JSON, versions, "", versionHeader, func(t io.Writer, v computer.FileVersion) {
		row := versionRow(v)
		if v.Path != name {
			row += " (as " + terminal.Printable(v.Path) + ")"
		}
		if v.Current {
			row += " (current)"
		}
		if v.Expired {
			row += " (expired)"
		}
		fmt.Fprintln(t, row)
	})
}

const versionHeader = "VERSION\tSYNCED\tCOMPUTER\tSIZE"

func versionRow(v computer.FileVersion) string {
	size := formatSize(v.Size)
	if v.Deleted {
		size = "deleted"
	}
	return fmt.Sprintf("%d\t%s\t%s\t%s", v.Number, terminal.FormatTime(v.Time), terminal.Printable(v.Computer), size)
}

// listFiles prints the current version of each file below name.
func (c *History) listFiles(data, dir, name string, out io.Writer) error {
	all, err := foldersync.Files(data, dir)
	if err != nil {
		return err
	}
	files := []computer.FileVersion{}
	for _, v := range all {
		if within(v.Path, name) {
			files = append(files, v)
		}
	}
	if len(files) == 0 && name != "." {
		return cause.WithHint(fmt.Errorf("%s has no synced versions", c.File), "pass the synced folder to list all files, including deleted ones")
	}
	return terminal.PrintList(out, c.JSON, files, "No files have been synced.", versionHeader+"\tFILE", func(t io.Writer, v computer.FileVersion) {
		fmt.Fprintf(t, "%s\t%s\n", versionRow(v), terminal.Printable(v.Path))
	})
}

func (c *History) restore(ctx context.Context, data, dir, name string, out io.Writer) error {
	s, err := c.load(data, dir)
	if err != nil {
		return err
	}
	s.nameRelay(os.Stderr)
	if err := s.askIfNeeded(ctx, true); err != nil {
		return err
	}
	if c.Restore == nil || c.To != nil {
		return c.rewind(ctx, s.Options, name, out)
	}

	return c.restoreFile(ctx, s, name, out)
}
