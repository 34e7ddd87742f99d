package backups

import (
	"context"

	"fyne.io/fyne/v2"
	"github.com/dustin/go-humanize"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// othersCard reports the backups of one place that hold data which the relay lacks, and offers
// to delete them.
type othersCard struct {
	env     *shell.Env
	window  fyne.Window
	place   admin.BackupPlace
	backups []admin.Backup

	delete  *widgets.Button
	about   *widgets.Paragraph
	content *widgets.Panel
}

// newOthersCard returns a hidden card.
func newOthersCard(env *shell.Env, w fyne.Window) *othersCard {
	c := &othersCard{env: env, window: w, about: widgets.NewParagraph("", style.ColorMuted)}
	c.delete = widgets.NewButton("Delete…", c.confirmDeletion)
	c.content = noticeCard("Backups with data that this relay lacks", c.about, c.delete)
	return c
}

// show offers the deletion only to the owner of the place.
func (c *othersCard) show(place admin.BackupPlace, b admin.Backups, foreign bool) {
	c.place = place
	c.backups = b.Others

	c.about.Set(format.Plural(len(b.Others), "backup in "+b.Folder+" is", "backups in "+b.Folder+" are") +
		" of a lost database, or from before a restore or a repair. Hearth keeps them until you restore one or delete them.")
	c.delete.Hidden = foreign
	c.content.Hidden = len(b.Others) == 0
}

// confirmDeletion deletes the backups that the card counts now, even if others appear meanwhile.
func (c *othersCard) confirmDeletion() {
	deletion := admin.BackupDeletion{Place: c.place}
	for _, b := range c.backups {
		deletion.Names = append(deletion.Names, b.Name)
	}

	newest := c.backups[0]
	text := "The newest is from " + format.DateTime(newest.Made) + ", with " + humanize.Bytes(newest.BlobBytes) + " of files. " +
		"This may be the last copy of data that the relay lacks. You cannot undo this."
	shell.Confirm(c.window, "Delete "+format.Plural(len(c.backups), "backup?", "backups?"), text, "Delete", func() {
		c.delete.Disable()
		new(shell.Job).Start(c.env, func(ctx context.Context) (func(), error) {
			return c.env.Reload, c.env.Owner.DeleteOtherBackups(ctx, deletion)
		}, func(err error) {
			c.env.Reload()
			widgets.ShowError(c.window, "Cannot delete the backups", err)
		}, c.delete.Enable)
	})
}
