package backupcmd

import (
	"context"
	"fmt"
	"io"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
)

// Takeover is the takeover command.
type Takeover struct {
	config.FolderFlag
	Place string `arg:"" optional:"" type:"bytes" help:"One backup folder, or one bucket as s3://BUCKET/PREFIX (default: all in the settings)."`
	bucketFlags
	Force bool `help:"Use the bucket of blob_store even if it lacks blobs."`
}

// Help returns the detailed help text.
func (Takeover) Help() string {
	return `A backup folder, a bucket and a blobs folder behind a symbolic link each belong to one data folder. A restored, copied or moved relay backs up there on schedule, and deletes there, only after a takeover. The previous owner then stops, until it takes the place back. Do not take over from a test restore. The relay may be running.

A takeover also ends the hold of a restore, so that schedules and timers call devices again. Without a place, the hold ends even if no backup can be reached. For the bucket of the setting blob_store, this also uploads the blobs that are only in the data folder. If some are in neither place, it takes over no place unless you add --force.

Examples:

  hearth takeover
  hearth takeover /mnt/nas/hearth
  hearth takeover s3://my-bucket/hearth`
}

// Run takes over one place, or all in the settings.
func (c Takeover) Run(ctx context.Context, out io.Writer) error {
	if err := c.check(c.Place); err != nil {
		return err
	}

	data, err := c.Path()
	if err != nil {
		return err
	}
	if original := datafolder.Original(data); original != "" && attach.FindLink(ctx, data) == nil {
		warning := "this data folder is a copy of " + original + ", whose backups and linked blobs it can then delete"
		if err := terminal.WarnAndConfirm(ctx, false, warning, "Take over?"); err != nil {
			return err
		}
	}

	t := admin.Takeover{Force: c.Force}
	if c.Place != "" && !bucket.IsURL(c.Place) {
		if t.Folder, err = folderOnRelay(ctx, data, c.Place); err != nil {
			return err
		}
	}

	return server.WithKeeper(ctx, c.FolderFlag, server.Rescue, func(o admin.Keeper) error {
		saved, err := o.Offsite(ctx)
		if err != nil {
			return err
		}

		if bucket.IsURL(c.Place) {
			t.Bucket, err = c.resolve(c.Place, saved.Bucket)
		} else if !saved.HasKey {
			t.Bucket = admin.Bucket(bucket.Config{}.OrEnvironment())
		}
		if err != nil {
			return err
		}

		urls, err := o.TakeOver(ctx, t)
		for _, url := range urls {
			fmt.Fprintf(out, "%s now belongs to this data folder.\n", terminal.Printable(url))
		}
		if saved.OnHold {
			reportHoldEnd(ctx, out, o)
		}
		return err
	})
}

// reportHoldEnd says so if the hold has ended, which a takeover that fails can do too.
func reportHoldEnd(ctx context.Context, out io.Writer, o admin.Reader) {
	now, err := o.Offsite(ctx)
	if err != nil || now.OnHold {
		return
	}

	fmt.Fprintln(out, `The hold has ended, so automations call devices again. To see the runs that still wait, use "hearth runs list --held".`)
}
