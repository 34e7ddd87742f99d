package folders

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var (
	errNotSealed = errors.New("this recovery file does not open the folder. " +
		"Enter the passphrase, or first use the recovery file under Folders on a computer that has the folder")
	errMovedSince = errors.New("the folder has moved to a new passphrase, which this recovery file does not replace. " +
		"Enter that passphrase, or first use the recovery file under Folders on a computer that has the folder")
)

// chooseRecoveryFile starts to join without the passphrase.
func (d *addDialog) chooseRecoveryFile() {
	if !d.job.Running() {
		widgets.FileDialog{Title: "Open the recovery file"}.Open(d.screen.window, d.findSealed)
	}
}

func (d *addDialog) findSealed(recoveryFile string) {
	stream := d.request.Stream
	d.dialog.Show(widgets.Page(widgets.NewLabel("Opening the folder…", style.ColorMuted), widgets.ButtonRow(d.cancelButton())), nil)
	d.job.Start(d.screen.env, func(ctx context.Context) (func(), error) {
		// An error may concern another folder.
		list, err := d.screen.env.Folders.SealedFolders(ctx, recoveryFile)
		i := slices.IndexFunc(list, func(f admin.SealedFolder) bool { return f.Stream == stream })
		switch {
		case i < 0:
			return nil, cmp.Or(err, errNotSealed)
		case list[i].MovedTo != "":
			return nil, errMovedSince
		}
		return func() { d.confirmSealed(recoveryFile, list[i]) }, nil
	}, d.showError, func() {})
}

// confirmSealed shows who created f, because any device that may write can seal a folder's key.
func (d *addDialog) confirmSealed(recoveryFile string, f admin.SealedFolder) {
	dir := d.request.Dir
	back := widgets.NewButton("Back", func() { d.showError(nil) })
	join := widgets.PrimaryButton("Join", func() {
		d.join(func(ctx context.Context, choose admin.Chooser) error {
			return d.screen.env.Folders.JoinSealed(ctx, recoveryFile, f, dir, choose)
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
func describeCreation(f admin.SealedFolder) string {
	creator := "an unknown computer"
	if f.Creator != "" {
		creator = "“" + format.ShortenMiddle(printable(f.Creator), format.MaxTitleLen) + "”"
	}
	if f.Created.IsZero() {
		return "Created by " + creator + "."
	}
	return "Created by " + creator + " on " + format.DateTime(f.Created) + "."
}
