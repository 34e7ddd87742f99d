package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/client"
)

// move moves the folder to a new stream and passphrase.
func (s *session) move(ctx context.Context, folder *foldersync.Folder, stream string, out io.Writer) error {
	passphrase, err := s.newPassphrase(ctx)
	if err != nil {
		return err
	}
	if err := s.confirmPassphrase(ctx, passphrase); err != nil {
		return err
	}

	_, syncErr := folder.Sync(ctx) // so that the count is current; the move reports a failure
	versions, deleted, err := folder.LeftBehind()
	if err != nil {
		return err
	}

	left := english.Plural(versions, "earlier version", "earlier versions")
	if deleted > 0 {
		left += ", including " + english.Plural(deleted, "deleted file", "deleted files")
	}

	old := s.Stream
	if err := s.moveTo(ctx, folder, stream, passphrase); err != nil {
		return err
	}

	fmt.Fprintf(out, "Moved to the stream %q. Keep its passphrase: without it, you need a recovery file or a computer that still syncs the folder. Each computer asks for the passphrase once.\n", s.Stream)
	if errors.Is(syncErr, client.ErrForbidden) {
		return nil // the old stream is already erased
	}

	backup := localrelay.BackUpMove(ctx, s.Options, localrelay.RelayFolder(s.Data), folder)
	fmt.Fprintln(out, terminal.Printable(backup))

	fmt.Fprintf(out, "Only the current files were copied. Left in the stream %q: %s.\n", old, left)
	fmt.Fprintf(out, "Until %q is erased, \"hearth history\" restores these versions, and anyone with the old passphrase or folder key can read them.\n", old)
	fmt.Fprintf(out, "\"hearth erase %s\" on the relay's computer destroys the earlier versions for good. Restore what you need first.\n", old)
	return nil
}

// reportRepeatedMove says that a sync has repeated a move, and makes a backup due.
func (s *session) reportRepeatedMove(ctx context.Context, folder *foldersync.Folder) {
	backup := localrelay.BackUpMove(ctx, s.Options, localrelay.RelayFolder(s.Data), folder)
	s.printer.clear()
	fmt.Fprintf(s.printer.out, "The relay had lost the folder's move to the stream %q, so this computer has repeated the move.\n", folder.Stream())
	fmt.Fprintln(s.printer.out, terminal.Printable(backup))
}

// follow follows a move that another computer has made.
func (s *session) follow(ctx context.Context, folder *foldersync.Folder, stream string, out io.Writer) error {
	fmt.Fprintf(out, "The folder has moved to the stream %q, with a new passphrase.\n", stream)
	fmt.Fprintln(out, `If nobody in your household moved it, do not follow: "hearth history DIR" still restores your files on this computer.`)

	rejoin := "run " + s.command("sync --forget", "") + ", then " + s.command("sync", " --recovery-file RECOVERY_FILE") + "; this deletes no files"
	if s.recoveryFile != nil {
		return cause.New("a folder follows a move only with the new passphrase", "leave out --recovery-file, or "+rejoin)
	}

	passphrase, err := s.newPassphrase(ctx)
	if err != nil {
		return err
	}

	err = s.moveTo(ctx, folder, stream, passphrase)
	if errors.Is(err, client.ErrWrongPassphrase) {
		return cause.WithHint(err, "use the new passphrase that was chosen for the move. Without it, "+rejoin)
	}
	return err
}

func (s *session) moveTo(ctx context.Context, folder *foldersync.Folder, stream, passphrase string) error {
	s.moving = true
	err := folder.Move(ctx, stream, passphrase)
	s.moving = false
	s.printer.clear()
	if err != nil {
		return err
	}

	s.Stream = folder.Stream()
	return s.save(context.WithoutCancel(ctx), folder.Key())
}
