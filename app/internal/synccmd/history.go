package synccmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"hearth/app/internal/foldersync"
	"hearth/app/internal/terminal"
)

// History is the history command.
type History struct {
	File    string `arg:"" type:"path" help:"A file in a synced folder, even a deleted one. A folder lists its files."`
	Restore *int   `help:"Restore this version." placeholder:"VERSION" xor:"mode"`
	JSON    bool   `help:"Print JSON." xor:"mode"`
	Flags
}

// Help returns the command's detailed help.
func (*History) Help() string {
	return `The list shows the state of the last sync. A restored version is synced like an edit, so no version is lost. An expired version was removed by "hearth cleanup" and cannot be restored.

Examples:

  hearth history ~/Notes/todo.md
  hearth history ~/Notes/todo.md --restore 3
  hearth history ~/Notes`
}

// Run executes the command.
func (c *History) Run(ctx context.Context, out io.Writer) error {
	data, err := c.Path()
	if err != nil {
		return err
	}
	dir, name, err := foldersync.Locate(data, c.File)
	if err != nil {
		return terminal.WithHint(err, sameData)
	}
	if c.Restore != nil {
		return withHint(c.restore(ctx, data, dir, name, out))
	}
	versions, err := foldersync.History(data, dir, name)
	if err != nil {
		return withHint(err)
	}
	if len(versions) == 0 {
		return withHint(c.listFiles(data, dir, name, out))
	}
	return terminal.PrintList(out, c.JSON, versions, "", versionHeader, func(t io.Writer, v foldersync.Version) {
		row := versionRow(v)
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

func versionRow(v foldersync.Version) string {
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
	files := []foldersync.Version{}
	for _, v := range all {
		if name == "." || strings.HasPrefix(v.Path, name+"/") {
			files = append(files, v)
		}
	}
	if len(files) == 0 && name != "." {
		return terminal.WithHint(fmt.Errorf("%s has no synced versions", c.File), "pass the synced folder to list all files, including deleted ones")
	}
	return terminal.PrintList(out, c.JSON, files, "No files have been synced.", versionHeader+"\tFILE", func(t io.Writer, v foldersync.Version) {
		fmt.Fprintf(t, "%s\t%s\n", versionRow(v), terminal.Printable(v.Path))
	})
}

func (c *History) restore(ctx context.Context, data, dir, name string, out io.Writer) error {
	s, err := c.load(data, dir)
	if err != nil {
		return err
	}
	if err := s.askIfNeeded(ctx, true); err != nil {
		return err
	}
	kept, err := foldersync.Restore(ctx, s.Options, name, *c.Restore)
	if kept != "" {
		fmt.Fprintf(out, "Unsynced changes are kept as %s.\n", terminal.Printable(kept))
	}
	if err == nil {
		fmt.Fprintf(out, "Restored version %d of %s.\n", *c.Restore, terminal.Printable(name))
	}
	return err
}
