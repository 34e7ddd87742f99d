package backups

import (
	"context"
	"reflect"

	"fyne.io/fyne/v2"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// othersCard lists the backups of one place that hold data which the relay lacks. It offers to
// restore one or to delete all.
type othersCard struct {
	env     *shell.Env
	window  fyne.Window
	place   admin.BackupPlace
	backups []console.Backup

	delete  *widgets.Button
	about   *widgets.Paragraph
	rows    *fyne.Container
	content *widgets.Panel
}

// newOthersCard returns a hidden card.
func newOthersCard(env *shell.Env, w fyne.Window) *othersCard {
	c := &othersCard{env: env, window: w, about: widgets.NewParagraph("", style.ColorMuted), rows: widgets.VBox(0)}
	c.delete = widgets.NewButton("Delete…", c.confirmDeletion)

	title := widgets.VBox(3, widgets.Bold("Backups with data that this relay lacks"), c.about)
	heading := widgets.HBoxGrow(style.SmallGap, 0, title, widgets.HBox(style.SmallGap, c.delete))
	c.content = widgets.Card(widgets.VBox(0, widgets.Padded(heading, style.Gap, 12), c.rows))
	c.content.Hidden = true
	return c
}

// show lists the other backups of a place, and reports whether the card has changed.
func (c *othersCard) show(place admin.BackupPlace, b console.Backups, restoreButton func(name string) *widgets.Button) (changed bool) {
	if c.place == place && reflect.DeepEqual(c.backups, b.Others) {
		return false
	}
	c.place = place
	c.backups = b.Others

	kind := "folder"
	if place.Bucket.URL != "" {
		kind = "bucket"
	}
	c.about.Set("These backups in " + b.Folder + " are of a lost database, or newer than the data that was restored. " +
		"Hearth keeps them until you restore one or delete them.")
	showList(c.rows, kind, b.Others, restoreButton)
	c.content.Hidden = len(b.Others) == 0
	return true
}

// setOwned offers the deletion only to the owner of the place.
func (c *othersCard) setOwned(owned bool) {
	if c.delete.Hidden == owned {
		c.delete.Hidden = !owned
		c.content.Refresh()
	}
}

// confirmDeletion deletes the backups that the card lists now, even if others appear meanwhile.
func (c *othersCard) confirmDeletion() {
	deletion := admin.BackupDeletion{Place: c.place}
	for _, b := range c.backups {
		deletion.Names = append(deletion.Names, b.Name)
	}

	newest := c.backups[0]
	text := "The newest is from " + format.DateTime(newest.Made) + ", with " + format.ByteSize(newest.BlobBytes) + " of files. " +
		"This may be the last copy of data that the relay lacks. You cannot undo this."
	shell.Confirm(c.window, "Delete "+format.Plural(len(c.backups), "backup?", "backups?"), text, "Delete", func() {
		c.delete.Disable()
		new(shell.Job).Start(c.env, func(ctx context.Context) (func(), error) {
			return c.env.Reload, c.env.Console.DeleteOtherBackups(ctx, deletion)
		}, func(err error) {
			c.env.Reload()
			widgets.ShowError(c.window, "Cannot delete the backups", err)
		}, c.delete.Enable)
	})
}
