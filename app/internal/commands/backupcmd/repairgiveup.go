package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// giveUp deletes the blobs of an app's stream that a repair has left lost, after a confirmation.
// It needs a running relay.
func (c Verify) giveUp(ctx context.Context, out io.Writer, o admin.Owner, repair admin.Repair) error {
	t := terminal.NewTable(out)
	printRepair(t, repair)
	if err := t.Flush(); err != nil {
		return err
	}

	name := c.only()
	shown, err := o.LostBlobs(ctx, name)
	if err != nil {
		return err
	}
	stream, err := o.Stream(ctx, c.only())
	if err != nil {
		return err
	}
	if err := c.confirmGiveUp(ctx, o); err != nil {
		return err
	}

	// An app may have put a blob again during the prompt.
	lost, err := o.LostBlobs(ctx, name)
	if err != nil {
		return err
	}
	lost = slices.DeleteFunc(lost, func(id protocol.BlobID) bool { return !slices.Contains(shown, id) })

	head := admin.HeadCursor(stream)
	for ids := range slices.Chunk(lost, admin.MaxDeletion) {
		if _, err := o.DeleteBlobs(ctx, admin.BlobDeletion{Space: c.Space, Stream: c.Stream, Retirement: head, IDs: ids}); err != nil {
			return err
		}
	}

	left, err := o.LostBlobs(ctx, name)
	if err != nil {
		return err
	}
	if len(left) > 0 {
		return errors.New("some lost blobs remain, because a before-restore folder in the data folder needs them, or they were lost just now")
	}
	_, err = fmt.Fprintf(out, "Gave up %s.\n", english.Plural(len(lost), "blob", "blobs"))
	return err
}

// confirmGiveUp refuses a stream that may be a folder, whose computers would not learn of the loss.
func (c Verify) confirmGiveUp(ctx context.Context, o admin.Reader) error {
	keys, err := o.Keys(ctx)
	if err != nil {
		return err
	}
	if !c.NotAFolder && !admin.IsAppSpace(c.Space, keys) {
		return cause.WithHint(fmt.Errorf("nothing was given up, because %q may be a synced folder", c.Stream),
			`for a folder, run "hearth cleanup DIR --give-up", which names the files. For an app's stream, add --not-a-folder`)
	}
	return terminal.RequireConsent(ctx, c.Yes, "Delete the lost blobs, with any readable parts? No repair can bring them back.", "nothing was given up")
}
