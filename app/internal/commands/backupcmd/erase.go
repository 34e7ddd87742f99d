package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/dustin/go-humanize"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/restore"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// Erase is the erase command.
type Erase struct {
	config.FolderFlag
	Stream  string `arg:"" help:"Stream to erase."`
	Space   string `help:"Space of the stream." default:"default" placeholder:"SPACE"`
	Yes     bool   `help:"Do not ask for confirmation."`
	Release bool   `help:"Erase nothing, and allow writing to the name of an erased stream again."`
}

// Help returns the detailed help text.
func (Erase) Help() string {
	return `Deletes a stream with its blobs, runs and dead letters, and frees their space. It shows what is lost and asks for the stream's name. The relay must be stopped, and its disk needs room for a copy of the database without the stream. Only a backup or an export can bring the stream back.

The name stays blocked, because apps create a missing stream again and upload everything. --release lifts the block, also while the relay runs. "hearth streams" lists the blocked names.

Examples:

  hearth erase old-photos
  hearth erase old-photos --release`
}

// Run erases a stream or releases its name.
func (c Erase) Run(ctx context.Context, out io.Writer) error {
	name := admin.StreamRef{Space: c.Space, Name: c.Stream}
	if c.Release {
		return c.release(ctx, out, name)
	}

	folder, err := c.Path()
	if err != nil {
		return err
	}
	err = RefuseIfLinked(ctx, folder, func(s restore.Service) string { return s.EraseCommand(name) })
	if err != nil {
		return err
	}
	pending, err := c.preview(ctx, out, folder, name)
	if err != nil {
		return err
	}

	if pending {
		if err := c.confirm(ctx); err != nil {
			return err
		}
		if err := server.Erase(ctx, folder, name); err != nil {
			return attach.AlreadyRunning(folder, err)
		}
	}

	release := config.Command(folder, "erase --release "+cause.StreamArgs(c.Space, c.Stream))
	_, err = fmt.Fprintf(out, "The stream %q is erased. To use its name again, run: %s\n", c.Stream, terminal.Printable(release))
	return err
}

// release unblocks the name of an erased stream.
func (c Erase) release(ctx context.Context, out io.Writer, name admin.StreamRef) error {
	var erased []admin.ErasedStream
	_ = server.WithReader(ctx, c.FolderFlag, server.Configure, func(o admin.Reader) (err error) { // they only supply the advice
		erased, err = o.ErasedStreams(ctx)
		return err
	})

	err := server.WithEditor(ctx, c.FolderFlag, server.Edit, func(o server.Editor) error { return o.ReleaseStream(ctx, name) })
	if err != nil {
		return err
	}

	_, err = fmt.Fprintf(out, "Released the name %q. Apps that still use it will upload their data again.\n", c.Stream)
	for _, s := range erased {
		if s.StreamRef == name && len(s.StateRules) > 0 {
			fmt.Fprintln(out, terminal.Printable(admin.LostStatesAdvice(s.StateRules)))
		}
	}
	return err
}

// preview prints what would be lost. It returns false if the stream is already erased.
func (c Erase) preview(ctx context.Context, out io.Writer, folder string, name admin.StreamRef) (pending bool, err error) {
	client, _, err := attach.Running(ctx, folder)
	if err != nil {
		return false, err
	}
	if client != nil {
		defer client.Close()
		return false, cause.WithHint(fmt.Errorf("the relay on %s is running", folder), "stop it first, or erase the stream in its window")
	}

	err = server.WithReader(ctx, c.FolderFlag, server.Configure, func(o admin.Reader) error {
		e, err := o.PreviewErasure(ctx, name)
		if errors.Is(err, admin.ErrNotFound) {
			erased, err := o.ErasedStreams(ctx)
			if err != nil || slices.ContainsFunc(erased, func(s admin.ErasedStream) bool { return s.StreamRef == name }) {
				return err
			}
			return terminal.StreamNotFound(name)
		}
		if err != nil {
			return err
		}

		pending = true
		for _, line := range e.Consequences(humanize.Bytes) {
			fmt.Fprintln(out, terminal.Printable(line))
		}
		return nil
	})
	return pending, err
}

func (c Erase) confirm(ctx context.Context) error {
	if c.Yes {
		return nil
	}

	answer, err := terminal.Ask(ctx, "To erase the stream, type its name: ")
	if errors.Is(err, terminal.ErrNoTerminal) {
		return cause.WithHint(fmt.Errorf("nothing was erased: %w", err), "pass --yes to erase without confirmation")
	}
	if err == nil && answer != c.Stream {
		return fmt.Errorf("nothing was erased: %q is not the stream's name", answer)
	}
	return err
}
