package backups

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// readDialog checks a backup or gets files from it, on this computer and without restoring it.
// This file has the pages that open the backup.
type readDialog struct {
	*widgets.PagedDialog
	env    *shell.Env
	window fyne.Window
	reader computer.BackupReader

	backup  listedBackup
	request computer.RestoreRequest
	start   func() // reads the backup with the current request

	task *shell.ProgressTask // nil before the first read
}

// newReadDialog returns a closed dialog. The caller sets start.
func newReadDialog(env *shell.Env, w fyne.Window, title string, reader computer.BackupReader, b listedBackup) *readDialog {
	d := &readDialog{env: env, window: w, reader: reader, backup: b, request: b.source}
	d.PagedDialog = widgets.NewPagedDialog(w, title, dialogWidth, func() {
		if d.task != nil {
			d.task.Cancel()
		}
		reader.CloseBackup()
	})
	return d
}

// open asks for the recovery file before an encrypted backup is downloaded.
func (d *readDialog) open() {
	if !d.Open() {
		return
	}
	if !d.backup.Encrypted {
		d.start()
		return
	}

	intro := "The backup from " + format.DateTime(d.backup.Made) + " is encrypted. It needs your recovery file"
	if key := d.backup.Recipient; key != "" {
		intro += " with the recovery key " + recovery.KeyID(key)
	}
	d.askRecoveryFile(text(intro + ". The file stays on this computer."))
}

func (d *readDialog) askRecoveryFile(reason fyne.CanvasObject) {
	choose := widgets.PrimaryButton("Choose recovery file…", d.chooseRecoveryFile)
	d.Show(widgets.Page(reason, widgets.ButtonRow(d.cancelButton(), choose)), choose)
}

func (d *readDialog) cancelButton() *widgets.Button { return widgets.NewButton("Cancel", d.Close) }

func (d *readDialog) chooseRecoveryFile() {
	widgets.FileDialog{Title: "Choose the recovery file", Path: d.request.RecoveryFile}.Open(d.window, func(path string) {
		d.request.RecoveryFile = path
		d.start()
	})
}

// run shows the progress of work. onError receives context.Canceled after Cancel.
func (d *readDialog) run(status string, work func(context.Context, func(done, total uint64)) (func(), error), onError func(error)) {
	message := text(status)
	d.task = shell.NewProgressTask(d.env, "", func() {})
	d.task.OnResize = func() {}
	d.task.OnFailure = onError
	d.task.OnProgress = func(done, total uint64) {
		if total > 0 {
			message.Set(status + " " + format.Number(100*done/total) + " %")
		}
	}

	d.task.Start(work)
	d.Show(widgets.Page(message, d.task.ProgressRow), nil)
}

// unreadableError is a failure to read a backup whose file this computer cannot open.
type unreadableError struct{ error }

// read reads the backup with the reader's ListBackup or CheckBackup, and shows the result.
func (d *readDialog) read(status string, list listFunc, show func(computer.BackupContents)) {
	request := d.request
	d.run(status, func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		contents, err := list(ctx, request, progress)
		if err != nil && request.File != "" && !canOpen(request.File) {
			err = unreadableError{err}
		}
		return func() { show(contents) }, err
	}, d.showProblem)
}

type listFunc func(context.Context, computer.RestoreRequest, func(done, total uint64)) (computer.BackupContents, error)

func canOpen(path string) bool {
	f, err := os.Open(path)
	return err == nil && f.Close() == nil
}

// showProblem explains why the backup cannot be read, and offers another recovery file, the
// bucket's key, or another path to the backup folder.
func (d *readDialog) showProblem(err error) {
	switch {
	case errors.Is(err, context.Canceled):
		d.Close()
		return
	case errors.Is(err, computer.ErrNoBucketKey):
		d.askBucketKey()
		return
	case errors.Is(err, computer.ErrWrongRecoveryFile), errors.Is(err, computer.ErrRecoveryFileNeeded):
		d.askRecoveryFile(errorText(err))
		return
	}

	retry := widgets.PrimaryButton("Try again", d.start)
	page := widgets.Page(errorText(err))
	remedies := widgets.HBox(style.SmallGap)
	_, unreadable := errors.AsType[unreadableError](err)
	switch {
	case d.request.Bucket.URL != "":
		remedies.Add(widgets.NewButton("Enter bucket key…", d.askBucketKey))
	case d.env.Link != nil && unreadable:
		page.Add(text("The backup folder is on the relay's computer. If it is shared, connect the share and locate the folder. " +
			"Otherwise run “hearth restore” there, with --dry-run to check or --to to get files."))
		remedies.Add(widgets.NewButton("Locate folder…", d.locateFolder))
	case unreadable:
		page.Add(text("Connect the backup's disk or share. If only the relay's service may read it, run “hearth restore” " +
			"as an administrator, with --dry-run to check or --to to get files."))
		remedies.Add(widgets.NewButton("Locate folder…", d.locateFolder))
	}
	if d.backup.Encrypted || d.request.RecoveryFile != "" {
		remedies.Add(widgets.NewButton("Other recovery file…", d.chooseRecoveryFile))
	}

	page.Add(widgets.HBoxGrow(style.SmallGap, 1, remedies, widgets.ButtonRow(d.cancelButton(), retry)))
	d.Show(page, retry)
}

// locateFolder asks for this computer's path of the backup folder.
func (d *readDialog) locateFolder() {
	widgets.FileDialog{Title: "Locate the backup folder"}.ChooseFolder(d.window, func(path string) {
		d.request.File = filepath.Join(path, filepath.Base(d.backup.Name))
		d.start()
	})
}

func (d *readDialog) askBucketKey() {
	keyID, secret := widgets.NewEntry(), widgets.NewEntry()
	keyID.SetText(d.request.Bucket.KeyID)
	secret.Password = true
	submit := func() {
		d.request.Bucket.KeyID = strings.TrimSpace(keyID.Text)
		d.request.Bucket.Secret = strings.TrimSpace(secret.Text)
		d.start()
	}
	keyID.OnSubmitted = widgets.GuardArg(func(string) { d.window.Canvas().Focus(secret) })
	secret.OnSubmitted = widgets.GuardArg(func(string) { submit() })

	d.Show(widgets.Page(
		text("This computer reads the bucket itself, and needs a bucket key from your storage provider. Hearth does not store it."),
		widgets.VBox(style.SmallGap, widgets.Field("Key ID", keyID), widgets.Field("Secret", secret)),
		widgets.ButtonRow(d.cancelButton(), widgets.PrimaryButton("Continue", submit)),
	), keyID)
}

// tableRows is a fixed table. It implements widgets.RowModel.
type tableRows struct {
	rows     []widgets.RowState
	selected int
	onSelect func(i int) // may be nil
}

func (t *tableRows) Count() int                 { return len(t.rows) }
func (t *tableRows) Row(i int) widgets.RowState { return t.rows[i] }
func (t *tableRows) SelectedRow() int           { return t.selected }

func (t *tableRows) SelectRow(i int) {
	t.selected = i
	if t.onSelect != nil {
		t.onSelect(i)
	}
}

// tableCard shows a list with its header, at the height of the given number of rows.
func tableCard(list *widgets.RowList, columns *widgets.Columns, rows float32) fyne.CanvasObject {
	height := (style.DenseRowHeight + 1) * (1 + rows)
	return widgets.NewContainer(widgets.FixedHeight(height), widgets.Card(list.WithHeader(widgets.NewHeader(columns))))
}

// warningText shows each problem as a paragraph. It is hidden if there is none.
func warningText(problems []string) fyne.CanvasObject {
	list := widgets.VBox(style.SmallGap)
	for _, problem := range problems {
		list.Add(widgets.NewParagraph(format.Shorten(problem, maxMessageLen), theme.ColorNameError))
	}

	const maxHeight = 170 // leaves room for a table in a window of 800×600
	scrolled := widgets.ScrolledUpTo(maxHeight, list)
	if len(problems) == 0 {
		scrolled.Hide()
	}
	return scrolled
}
