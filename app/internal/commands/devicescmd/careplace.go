package devicescmd

import (
	"context"
	"fmt"
	"io"
	"os"

	"hearth/app/internal/attach"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/relay/admin"
)

const replaceCAEffects = `Browsers, phones, scripts, sensors and webhook senders that trust the old CA cannot connect until you install the new CA on them.
Linked computers, paired Go apps, the folder page for phones and clients of your own certificate are not affected.
Make a new backup afterwards, because restoring an older encrypted backup brings the old CA back.
`

// replace replaces the CA of a running or stopped relay, after a confirmation.
func (c CA) replace(ctx context.Context, out io.Writer, folder string) error {
	if err := c.checkReplaceable(ctx, folder); err != nil {
		return err
	}

	fmt.Fprint(os.Stderr, replaceCAEffects)
	if err := terminal.RequireConsent(ctx, c.Yes, "Replace the CA?", "the CA was not replaced"); err != nil {
		return err
	}

	return server.WithEditor(ctx, c.FolderFlag, server.Edit, func(o server.Editor) error { return replaceCA(ctx, out, o) })
}

// replaceCA replaces a relay's CA and prints the next steps.
func replaceCA(ctx context.Context, out io.Writer, relay admin.CAReplacer) error {
	replaced, err := relay.ReplaceCA(ctx)
	if err != nil {
		return err
	}

	if replaced.OldFile != "" {
		fmt.Fprintf(out, "The old CA and its private key are in %s.\n", terminal.Printable(replaced.OldFile))
	}
	_, err = fmt.Fprintln(out, `The relay has a new CA. Install the output of "hearth ca" on your devices, and run "hearth backup".`)
	return err
}

// checkReplaceable fails if folder has no relay data, or belongs to a linked computer.
func (c CA) checkReplaceable(ctx context.Context, folder string) error {
	linked := attach.FindLink(ctx, folder)
	if linked != nil {
		return linked
	}

	// The relay stays free to start while the user reads the question.
	return server.WithReader(ctx, c.FolderFlag, server.Configure, func(admin.Reader) error { return nil })
}
