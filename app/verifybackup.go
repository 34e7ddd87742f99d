package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"hearth/app/internal/restore"
	"hearth/app/internal/terminal"
	"hearth/relay/console"
)

// verifyBackup reads a backup with all its blobs, as a restore on a new computer would.
func (c verifyCommand) verifyBackup(ctx context.Context, out io.Writer) error {
	if c.Backup == "" || c.Stream != "" || c.JSON {
		return errors.New("--identity needs --backup, and --backup takes neither a stream nor --json")
	}

	bar := terminal.NewProgressBar(os.Stderr)
	r, err := restore.Open(console.RestoreRequest{File: c.Backup, RecoveryFile: c.Identity}, bar.Show)
	if err != nil {
		return err
	}
	defer r.Source.Close()

	result, err := r.Verify(ctx)
	bar.Clear()
	if err != nil {
		return restoreCommand{Identity: c.Identity}.explainError(out, "", err)
	}

	t := terminal.NewTable(out)
	fmt.Fprintf(t, "checked\t%s and %s of blobs, backed up %s\n", terminal.Plural(uint64(len(result.Streams)), "stream", "streams"),
		terminal.FormatSize(result.BlobBytes), terminal.FormatTime(result.Made))
	printLacking(t, result)
	if len(result.Lacking)+len(result.LackingBlobs) > 0 {
		fmt.Fprintln(t, "result\tincomplete; an incremental backup needs the folder backup-blobs beside it")
		return errors.Join(t.Flush(), &terminal.PrintedError{Err: errCorrupt})
	}
	fmt.Fprintln(t, "result\tintact")
	return t.Flush()
}
