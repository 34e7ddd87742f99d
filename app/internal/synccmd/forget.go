package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"

	"hearth/app/internal/folderkey"
	"hearth/app/internal/foldersync"
	"hearth/app/internal/terminal"
)

// forget deletes the folder's state and key.
func (c *Sync) forget(ctx context.Context, data string, out io.Writer) error {
	listing, listErr := foldersync.ListDirectories(data, c.Dir) // a missing folder or a damaged state must stay removable
	if err := c.confirmLacking(ctx, listing, out); err != nil {
		return err
	}

	state := foldersync.StateDir(data, c.Dir)
	if err := foldersync.Forget(data, c.Dir); err != nil {
		return err
	}

	if errors.Is(listErr, foldersync.ErrCopy) {
		fmt.Fprintf(out, "This copy of the data folder has forgotten %s. The other copy still syncs it.\n", terminal.Printable(c.Dir))
		return folderkey.Delete(ctx, state)
	}

	fmt.Fprintf(out, "%s is no longer synced. The files on this computer and the folder on the relay are kept. "+
		"To join again, you need the passphrase or the recovery file.\n", terminal.Printable(c.Dir))
	if listErr != nil {
		fmt.Fprintln(out, "Hearth could not check whether this computer has all files. The relay may have the only copy of directories that were left off.")
	}
	return folderkey.Delete(ctx, state)
}

// confirmLacking names the files that this computer lacks, if any, and then asks in a terminal.
func (c *Sync) confirmLacking(ctx context.Context, l foldersync.Listing, out io.Writer) error {
	dirs := l.Lacking()
	if len(dirs) == 0 && l.Due == 0 {
		return nil
	}

	if len(dirs) > 0 {
		fmt.Fprintf(out, "Left off this computer: %s. To download them, use --bring-back first.\n", formatNames(dirs))
	}
	if l.Due > 0 {
		fmt.Fprintf(out, "Not downloaded, or deleted since the last sync: %s.\n", formatSize(l.Due))
	}
	fmt.Fprintln(out, "The relay may have the only copy of these files. Syncing this directory under a new name does not copy them, and erasing the stream destroys them.")
	return c.confirm(ctx, "Delete the folder key on this computer?")
}
