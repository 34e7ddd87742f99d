package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
)

// restoreFile writes an earlier version of a file, and sends it to the other computers.
func (c *History) restoreFile(ctx context.Context, s *session, name string, out io.Writer) error {
	result, err := foldersync.Restore(ctx, s.Options, name, *c.Restore)
	if result.Kept != "" {
		fmt.Fprintf(out, "Unsynced changes are kept as %s.\n", terminal.Printable(result.Kept))
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "Restored version %d of %s.\n", *c.Restore, terminal.Printable(name))

	// A thief may have emptied and moved the folder, and a sync would apply those deletions here.
	if result.MovedTo != "" {
		fmt.Fprintf(out, "The folder has moved to the stream %q, so the file is restored on this computer only.\n", result.MovedTo)
		return nil
	}

	// The file is back, so the command succeeds even if the relay does not take the change.
	if err := sendRestored(ctx, s.Options); err != nil {
		terminal.PrintWarning(os.Stderr, "other computers may get the file only at the next sync, because this sync failed: "+cause.Text(err))
	}
	return nil
}

// sendRestored syncs the folder once, unless a running sync will find the restored file.
func sendRestored(ctx context.Context, o foldersync.Options) error {
	stopReports := reportStatus(ctx, &o)
	defer stopReports()

	p := &printer{errs: os.Stderr, dir: o.Dir, data: o.Data}
	o.OnCopy = p.printCopy
	folder, err := foldersync.Open(ctx, o)
	if errors.Is(err, foldersync.ErrInUse) {
		return nil
	}
	if err != nil {
		return err
	}

	_, err = folder.Sync(ctx)
	return errors.Join(err, folder.Close())
}
