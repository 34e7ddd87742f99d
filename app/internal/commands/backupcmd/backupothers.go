package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/terminal"
	"hearth/internal/bucket"
	"hearth/relay/admin"
)

// checkDeleteOthers refuses flags that contradict --delete-others.
func (c Backup) checkDeleteOthers() error {
	settings := c.change() != (admin.BackupChange{}) || c.Limit != nil
	if c.DeleteOthers && (settings || c.Forget || c.JSON || c.Reread) {
		return errors.New("--delete-others takes only a destination and --yes")
	}
	return nil
}

// deleteOthers shows the backups of other lineages, and deletes exactly those after confirmation.
func (c Backup) deleteOthers(ctx context.Context, o admin.Keeper, out io.Writer) error {
	place := admin.BackupPlace{Folder: c.Folder}
	if bucket.IsURL(c.Folder) {
		saved, err := o.Offsite(ctx)
		if err != nil {
			return err
		}
		b, err := c.resolve(c.Folder, saved.Bucket)
		if err != nil {
			return err
		}
		place = admin.BackupPlace{Bucket: b}
	}

	others, err := o.ListOtherBackups(ctx, place)
	if err != nil {
		return err
	}
	if len(others) == 0 {
		_, err := fmt.Fprintln(out, "No backup there holds data that this relay lacks. Nothing was deleted.")
		return err
	}

	var names []string
	fmt.Fprintln(out, "These backups hold data that this relay lacks, and may be its last copy:")
	t := terminal.NewTable(out)
	fmt.Fprintln(t, "BACKUP\tCREATED\tSTREAMS\tENTRIES\tBLOBS")
	for _, b := range others {
		names = append(names, b.Name)
		fmt.Fprintf(t, "%s\t%s\t%d\t%d\t%s\n", terminal.Printable(b.Name), terminal.FormatTime(b.Made), b.Streams, b.Entries, humanize.Bytes(b.BlobBytes))
	}
	if err := t.Flush(); err != nil {
		return err
	}

	if err := terminal.RequireConsent(ctx, c.Yes, "Delete them for good?", "nothing was deleted"); err != nil {
		return err
	}
	if err := o.DeleteOtherBackups(ctx, admin.BackupDeletion{Place: place, Names: names}); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Deleted %s.\n", english.Plural(len(names), "backup", "backups"))
	return err
}
