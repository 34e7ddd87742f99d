package backups

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/render"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// OpenRecoveryFile is like Open without a path, but asks for the recovery file at once.
func (d *RestoreDialog) OpenRecoveryFile() {
	if d.open() {
		d.dialog.SetTitle(RecoverLabel)
		d.askSource(nil)
		d.chooseRecoveryFile()
	}
}

// OpenLost explains how to replace a linked relay that is gone, and offers to do that here.
func (d *RestoreDialog) OpenLost(relay string) {
	if !d.open() {
		return
	}

	d.dialog.SetTitle("The relay is lost")
	d.linkedRelay = quote(relay)
	cancel := widgets.NewButton("Cancel", d.dialog.Close)
	d.dialog.Show(widgets.Page(
		text("The files on this computer are safe. If "+d.linkedRelay+" is only switched off, or you are away from home, do nothing: syncing continues when it is back."),
		text("If it is gone for good, restore its backup on one computer, at best one that is usually on. You need the recovery file, and for off-site backups the bucket key."),
		widgets.Bold("On another computer"),
		text("Install Hearth there and choose “"+RecoverLabel+"” on its first page. On the same network, this computer finds it and uploads what "+
			"the backup lacks. After an unencrypted backup, pair again under Settings."),
		widgets.Bold("On this computer"),
		text("It becomes the relay for all your devices, and needs room for all their data."),
		widgets.ButtonRow(cancel, widgets.NewButton("Restore here…", func() { d.askSource(nil) })),
	), cancel)
}

// RecoverLabel names the choice on the first page that calls [RestoreDialog.OpenRecoveryFile].
const RecoverLabel = "Restore my Hearth"

// usesPlaces reports whether the recovery file says where the backup is.
func (d *RestoreDialog) usesPlaces() bool { return d.request.File == "" && d.request.Bucket.URL == "" }

// askSource forgets the chosen backup and offers every source, with a problem if there is one.
func (d *RestoreDialog) askSource(problem error) {
	previous := d.request
	d.request.File = ""
	d.request.Bucket = admin.Bucket{KeyID: previous.Bucket.KeyID, Secret: previous.Bucket.Secret}
	d.encrypted = false
	d.choices = nil

	intro := "Choose the recovery file that you saved when you set up backups. It says where they are."
	choose := widgets.PrimaryButton("Choose recovery file…", d.chooseRecoveryFile)
	others := "Or choose the backup yourself. An unencrypted one needs no recovery file."
	folder := widgets.NewButton("Backup folder…", d.chooseFolder)
	focus := choose
	if previous.RecoveryFile != "" && d.places.Folder == "" && d.places.Bucket == "" {
		intro = "The recovery file " + quote(filepath.Base(previous.RecoveryFile)) + " does not say where the backups are."
		choose = widgets.NewButton("Other recovery file…", d.chooseRecoveryFile)
		others = "Choose their place. From a folder or a bucket, Hearth restores the newest backup."
		focus = folder
	}

	fromBucket := func() {
		d.request.Bucket = previous.Bucket
		d.fillBucket()
		d.askBucket(nil)
	}
	d.dialog.Show(widgets.Page(
		text(intro), widgets.HBoxLeft(choose), errorText(problem),
		text(others),
		widgets.HBoxGrow(style.SmallGap, 3,
			folder, widgets.NewButton("Backup file…", func() { d.chooseBackup(previous.File) }), widgets.NewButton("Bucket…", fromBucket),
			widgets.ButtonRow(widgets.NewButton("Cancel", d.dialog.Close))),
	), focus)
}

func (d *RestoreDialog) chooseBackup(start string) {
	widgets.FileDialog{Title: "Choose a backup file", Path: start, Extensions: []string{".backup", ".age"}}.Open(d.window, d.useBackup)
}

func (d *RestoreDialog) chooseFolder() {
	widgets.FileDialog{Title: "Choose the backup folder"}.ChooseFolder(d.window, d.useBackup)
}

// useBackup continues with a backup file or folder.
func (d *RestoreDialog) useBackup(path string) {
	d.request.File = path
	d.check()
}

func (d *RestoreDialog) chooseRecoveryFile() {
	widgets.FileDialog{Title: "Choose the recovery file"}.Open(d.window, func(path string) {
		isBackup := strings.HasSuffix(path, ".backup") || strings.HasSuffix(path, ".backup.age")
		switch {
		case !d.usesPlaces():
			d.readRecoveryFile(path, d.check, d.showProblem)
		case isBackup:
			d.useBackup(path)
		default:
			d.readRecoveryFile(path, d.followPlaces, d.askSource)
		}
	})
}

// readRecoveryFile adds a valid file to the request.
func (d *RestoreDialog) readRecoveryFile(path string, onRead func(), onError func(error)) {
	d.env.RunAsync(func(context.Context) (func(), error) {
		file, err := recovery.Read(path)
		return func() {
			d.request.RecoveryFile = path
			d.places = file.Places
			if d.dialog.IsOpen() {
				onRead()
			}
		}, err
	}, onError)
}

// followPlaces continues with the places that the recovery file names.
func (d *RestoreDialog) followPlaces() {
	switch {
	case d.places.Bucket == "" && d.places.Folder == "":
		d.askSource(nil)
	case d.places.Bucket == "" || d.isService():
		d.check()
	default:
		d.askKey(nil)
	}
}

// isService reports whether the user has to run a command, which takes no key from the window.
func (d *RestoreDialog) isService() bool {
	command, _ := d.env.Restorer.RestoreCommand(d.request) // check reports the error
	return command != ""
}

// pin returns the request for the backup that a preview has shown, because a newer one may
// appear meanwhile.
func (d *RestoreDialog) pin(p computer.RestorePreview) computer.RestoreRequest {
	r := p.Request
	if r == (computer.RestoreRequest{}) { // another program's restorer names only the URL
		r = d.request
		r.Bucket.URL = cmp.Or(p.URL, r.Bucket.URL)
	}

	// The schedule needs the typed key even if the backup folder had the newest backup.
	if r.Bucket.KeyID == "" {
		r.Bucket.KeyID = d.request.Bucket.KeyID
		r.Bucket.Secret = d.request.Bucket.Secret
	}
	return r
}

// oneLine makes untrusted text fit for a label.
func oneLine(s string) string { return render.Line(s, maxMessageLen) }

func quote(name string) string {
	return "“" + format.ShortenMiddle(oneLine(name), format.MaxTitleLen) + "”"
}
