package backups

import (
	"cmp"
	"errors"
	"path/filepath"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const savedKeyNote = "If the backup has no working bucket key, Hearth saves this key, so that off-site backups continue."

// OpenBucket asks for a bucket and the recovery file. b is empty, or names an off-site backup.
func (d *RestoreDialog) OpenBucket(b admin.Bucket) {
	if d.open() {
		d.request.Bucket = b
		d.askBucket(nil)
	}
}

// OpenRemoteBucket is like OpenRemote for a bucket.
func (d *RestoreDialog) OpenRemoteBucket(b admin.Bucket) {
	if b.URL == "" {
		b = admin.Bucket{URL: "s3://BUCKET/PREFIX", Endpoint: "ENDPOINT"}
	}
	d.showRemoteCommand(computer.RestoreRequest{Bucket: b, RecoveryFile: "RECOVERY-FILE"})
}

// fillBucket takes a missing address from the recovery file.
func (d *RestoreDialog) fillBucket() {
	if b := &d.request.Bucket; b.URL == "" && d.places.Bucket != "" {
		b.URL = d.places.Bucket
		b.Endpoint = d.places.Endpoint
		b.Region = d.places.Region
	}
}

// askKey asks for the key of the bucket that the recovery file names, with the problem of the
// last attempt, if any.
func (d *RestoreDialog) askKey(problem error) {
	var form *bucketForm
	submit := func() {
		typed, _ := form.read() // it has an address
		d.request.Bucket = admin.Bucket{KeyID: typed.KeyID, Secret: typed.Secret}
		if (typed.KeyID == "") != (typed.Secret == "") {
			d.askKey(errors.New("enter both the key ID and its secret"))
			return
		}
		d.check()
	}
	form = newBucketForm(admin.Bucket{URL: d.places.Bucket, KeyID: d.request.Bucket.KeyID, Secret: d.request.Bucket.Secret}, "", submit)

	place := func(label, value string) fyne.CanvasObject {
		l := widgets.NewLabel(oneLine(value), theme.ColorNameForeground)
		l.Truncate, l.TruncateMiddle = true, true
		return widgets.Field(label, l)
	}
	note := "If you have lost the bucket key, create a new one at your storage provider. " + savedKeyNote
	if d.places.Folder != "" {
		note += " Without a bucket key, Hearth can still use the backup folder " + quote(d.places.Folder) + " if this computer has it."
	}

	d.dialog.Show(widgets.Page(
		text("Enter the key of the bucket that holds your backups."),
		place("Bucket", d.places.Bucket), place("Endpoint", cmp.Or(d.places.Endpoint, "Amazon S3")),
		form.key, widgets.SmallPrint(note), errorText(problem),
		d.buttons(widgets.PrimaryButton("Continue", submit)),
	), form.keyID)
}

// askBucket shows the request for editing, with the problem of the last attempt, if any. It asks
// for the recovery file at once, because each attempt downloads the backup.
func (d *RestoreDialog) askBucket(problem error) {
	var form *bucketForm
	submit := func() {
		var err error
		d.request.Bucket, err = form.read()
		if err == nil && d.request.RecoveryFile == "" {
			err = computer.ErrRecoveryFileNeeded
		}
		if err != nil {
			d.askBucket(err)
			return
		}
		d.check()
	}
	form = newBucketForm(d.request.Bucket, "Optional if this relay has stored it", submit)
	form.key.Hidden = d.isService()
	note := widgets.SmallPrint(savedKeyNote)
	note.Hidden = form.key.Hidden

	file := widgets.NewLabel("No recovery file", theme.ColorNameForeground)
	file.Truncate = true
	if d.request.RecoveryFile != "" {
		file.Set(oneLine(filepath.Base(d.request.RecoveryFile)))
	}
	choose := widgets.NewButton("Choose recovery file…", func() {
		widgets.FileDialog{Title: "Choose the recovery file"}.Open(d.window, func(path string) {
			d.request.Bucket, _ = form.read() // submit reports the error
			d.readRecoveryFile(path, func() {
				d.fillBucket()
				d.askBucket(nil)
			}, d.askBucket)
		})
	})

	d.dialog.Show(widgets.Page(
		text("Hearth restores the newest backup, unless the address ends with the name of one."),
		form.content, note, widgets.Field("Recovery", widgets.HBoxGrow(style.SmallGap, 0, file, choose)), errorText(problem),
		d.buttons(widgets.PrimaryButton("Continue", submit)),
	), form.url)
}
