package folders

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var (
	errNotWrapped = errors.New("this recovery file does not open the folder. " +
		"Enter the passphrase, or first use the recovery file under Folders on a computer that has the folder")
	errMovedSince = errors.New("the folder has moved to a new passphrase, which this recovery file does not replace. " +
		"Enter that passphrase, or first use the recovery file under Folders on a computer that has the folder")
)

// chooseRecoveryFile starts to join without the passphrase.
func (d *addDialog) chooseRecoveryFile() {
	if !d.job.Running() {
		widgets.FileDialog{Title: "Choose the recovery file"}.Open(d.screen.window, d.findWrapped)
	}
}

func (d *addDialog) findWrapped(recoveryFile string) {
	stream := d.request.Stream
	d.dialog.Show(widgets.Page(widgets.NewLabel("Opening the folder…", style.ColorMuted), widgets.ButtonRow(d.cancelButton())), nil)
	d.job.Start(d.screen.env, func(ctx context.Context) (func(), error) {
		// An error may concern another folder.
		list, err := d.screen.env.Folders.WrappedFolders(ctx, recoveryFile)
		i := slices.IndexFunc(list, func(f computer.WrappedFolder) bool { return f.Stream == stream })
		switch {
		case i < 0:
			return nil, cmp.Or(err, errNotWrapped)
		case list[i].MovedTo != "":
			return nil, errMovedSince
		}
		return func() { d.confirmWrapped(recoveryFile, list[i]) }, nil
	}, d.showError, func() {})
}

// confirmWrapped shows who created f, because any device that may write can wrap a folder's key.
func (d *addDialog) confirmWrapped(recoveryFile string, f computer.WrappedFolder) {
	dir := d.request.Dir
	back := widgets.NewButton("Back", func() { d.showError(nil) })
	join := widgets.PrimaryButton("Join", func() {
		d.join(func(ctx context.Context, choose computer.Chooser) error {
			return d.screen.env.Folders.JoinWrapped(ctx, recoveryFile, f, dir, choose)
		})
	})

	creation := widgets.NewParagraph("", theme.ColorNameForeground)
	creation.Style.TextStyle.Bold = true
	creation.Set(describeCreation(f))

	// Enter, which chose the file, must not also confirm.
	d.dialog.Show(widgets.Page(
		creation,
		widgets.NewParagraph("The recovery file opens this folder. Join only if that is the folder you expect: "+
			"its creator can read every file that you have or put in "+printable(shortPath(dir))+".", theme.ColorNameForeground),
		widgets.ButtonRow(back, join),
	), back)
}

// describeCreation returns a sentence about the creator and the age of f.
func describeCreation(f computer.WrappedFolder) string {
	creator := "an unknown computer"
	if f.Creator != "" {
		creator = "“" + format.ShortenMiddle(printable(f.Creator), format.MaxTitleLen) + "”"
	}
	if f.Created.IsZero() {
		return "Created by " + creator + "."
	}
	return "Created by " + creator + " on " + format.DateTime(f.Created) + "."
}
