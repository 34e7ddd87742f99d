package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/internal/base/escape"
)

// forget deletes the folder's state and key. In a terminal, it asks first unless it sees all files on this computer.
func (c *Sync) forget(ctx context.Context, data string, out io.Writer) error {
	listing, listErr := foldersync.ListDirectories(data, c.Dir) // a missing folder or a damaged state must stay removable
	state := foldersync.StateDir(data, c.Dir)
	_, stateErr := os.Stat(state)
	isCopy := errors.Is(listErr, foldersync.ErrCopy) // the original keeps its key
	unchecked := listErr != nil && stateErr == nil && !isCopy

	if unchecked {
		fmt.Fprintln(out, "Hearth cannot check whether this computer has the folder's files.")
	}
	if unchecked || listing.Absent > 0 {
		printLacking(out, listing)

		// The advice is part of the question, because it would come too late for a script.
		advice := escape.TerminalText(foldermanager.RescueAdvice(data, foldersync.Resolve(c.Dir)))
		if err := c.confirm(ctx, advice+"\nDelete the folder key on this computer?"); err != nil {
			return err
		}
	}

	if err := foldersync.Forget(data, c.Dir); err != nil {
		return err
	}

	if isCopy {
		fmt.Fprintf(out, "This copy of the data folder has forgotten %s. The other copy still syncs it.\n", terminal.Printable(c.Dir))
		return folderkey.Delete(ctx, state)
	}

	fmt.Fprintf(out, "%s is no longer synced. The files on this computer and the folder on the relay are kept. "+
		"To join again, you need the passphrase or the recovery file. Files that differ by then become conflict copies.\n", terminal.Printable(c.Dir))
	return folderkey.Delete(ctx, state)
}

// printLacking warns of the files that this computer lacks.
func printLacking(out io.Writer, l foldersync.Listing) {
	dirs := l.Lacking()
	if len(dirs) > 0 {
		fmt.Fprintf(out, "Left off this computer: %s. To download them, use --bring-back first.\n", formatNames(dirs))
	} else if l.Absent > l.Due {
		fmt.Fprintf(out, "Ignored, and not on this computer: %s.\n", formatSize(l.Absent-l.Due))
	}
	if l.Due > 0 {
		fmt.Fprintf(out, "Not downloaded, or deleted since the last sync: %s.\n", formatSize(l.Due))
	}
	fmt.Fprintln(out, "The relay may have the only copy of these files. Syncing this directory under a new name does not copy them, and erasing the stream destroys them.")
}
