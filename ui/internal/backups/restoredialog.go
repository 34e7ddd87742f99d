package backups

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync/atomic"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// RestoreDialog previews a backup and restores it. For a service, it shows the command.
type RestoreDialog struct {
	env      *shell.Env
	window   fyne.Window
	dialog   *widgets.PagedDialog
	onStart  func()
	onFinish func(restored bool)

	request   console.RestoreRequest
	encrypted bool
}

// NewRestoreDialog returns a closed dialog for env.Restorer. It calls onStart before the
// relay stops, and onFinish after every attempt. env must outlive the relay's console.
func NewRestoreDialog(env *shell.Env, w fyne.Window, onStart func(), onFinish func(restored bool)) *RestoreDialog {
	return &RestoreDialog{
		env: env, window: w, onStart: onStart, onFinish: onFinish,
		dialog: widgets.NewPagedDialog(w, "Restore a backup", dialogWidth, func() {}),
	}
}

// Open starts with the backup at path, or asks for one if path is empty.
func (d *RestoreDialog) Open(path string) {
	if path == "" {
		d.chooseBackup("")
		return
	}
	if d.dialog.IsOpen() || d.dialog.Open() {
		d.request, d.encrypted = console.RestoreRequest{File: path}, false
		d.check()
	}
}

// OpenRemote is Open for a relay on another computer. It only shows the command to run there.
func (d *RestoreDialog) OpenRemote(path string) {
	request := console.RestoreRequest{File: cmp.Or(path, "BACKUP-FILE")}
	if strings.HasSuffix(path, ".age") {
		request.RecoveryFile = "RECOVERY-FILE"
	}
	d.showRemoteCommand(request)
}

func (d *RestoreDialog) showRemoteCommand(request console.RestoreRequest) {
	d.env.RunAsync(func(context.Context) (func(), error) {
		command, err := d.env.Restorer.RestoreCommand(request)
		return func() {
			if d.dialog.Open() {
				body, copyButton := explainCommand("Stop the relay, and run this in a terminal on its computer. Replace any words in capitals with the values there.", command, request)
				d.dialog.Show(widgets.Page(body, widgets.ButtonRow(widgets.NewButton("Close", d.dialog.Close), copyButton)), copyButton)
			}
		}, err
	}, func(err error) { widgets.ShowError(d.window, "Cannot prepare the restore", err) })
}

func (d *RestoreDialog) chooseBackup(start string) {
	widgets.FileDialog{Title: "Choose a backup file", Path: start, Extensions: []string{".backup", ".age"}}.Open(d.window, d.Open)
}

func (d *RestoreDialog) chooseOther() {
	if d.request.Bucket.URL != "" {
		d.askBucket(nil)
		return
	}
	d.chooseBackup(d.request.File)
}

func (d *RestoreDialog) chooseRecoveryFile() {
	widgets.FileDialog{Title: "Open the recovery file"}.Open(d.window, func(path string) {
		d.request.RecoveryFile = path
		d.check()
	})
}

// check shows the preview or the command for the chosen files.
func (d *RestoreDialog) check() {
	command, err := d.env.Restorer.RestoreCommand(d.request)
	switch {
	case err != nil:
		d.showProblem(err)
	case command == "":
		d.preview()
	case strings.HasSuffix(d.request.File, ".age") && d.request.RecoveryFile == "":
		d.showProblem(console.ErrRecoveryFileNeeded)
	default:
		d.showPage(explainCommand("The relay runs as a service, which must be stopped during a restore. Run this in a terminal (PowerShell on Windows):", command, d.request))
	}
}

func (d *RestoreDialog) preview() {
	var preview console.RestorePreview
	d.run("Verifying the backup…", func(ctx context.Context, progress func(done, total uint64)) (err error) {
		preview, err = d.env.Restorer.PreviewRestore(ctx, d.request, progress)
		return err
	}, func(err error) {
		switch {
		case errors.Is(err, context.Canceled):
			d.dialog.Close()
		case err != nil:
			d.showProblem(err)
		default:
			d.request.Bucket.URL = cmp.Or(preview.URL, d.request.Bucket.URL) // a newer backup may appear meanwhile
			confirm := widgets.NewButton("Restore and restart", d.restore)
			if len(preview.LackingBlobs) > 0 || preview.DamagedFile {
				confirm.Text = "Restore anyway"
			}
			confirm.Importance = widget.DangerImportance
			d.showPage(newPreview(preview), confirm)
		}
	})
}

func (d *RestoreDialog) restore() {
	d.onStart()
	d.run("Restoring… Devices cannot sync until this is finished.", func(ctx context.Context, progress func(done, total uint64)) error {
		return d.env.Restorer.Restore(ctx, d.request, progress)
	}, func(err error) {
		retry := widgets.PrimaryButton("Try again", d.check)
		switch {
		case errors.Is(err, context.Canceled):
			d.showPage(text("Restore cancelled. Your data is unchanged."), retry)
		case err != nil:
			d.showPage(widgets.Page(text("The restore failed. No data was deleted."), errorText(err)), retry)
		default:
			d.dialog.Close()
		}
		d.onFinish(err == nil)
	})
}

// run shows the progress of work. Unlike a shell.ProgressTask, it waits for the outcome
// after Cancel, because a restore may already be committed.
func (d *RestoreDialog) run(status string, work func(context.Context, func(done, total uint64)) error, onDone func(error)) {
	bar := widget.NewProgressBar()
	bar.TextFormatter = func() string { return "" }
	var shown atomic.Uint64
	progress := func(done, total uint64) {
		if percent := 100 * done / max(total, 1); shown.Swap(percent) != percent {
			d.env.RunAsync(func(context.Context) (func(), error) {
				return func() { bar.SetValue(float64(shown.Load()) / 100) }, nil
			}, func(error) {}) // a lost update is harmless
		}
	}
	cancel := d.env.RunCancellable(func(ctx context.Context) (func(), error) {
		return func() { onDone(nil) }, work(ctx, progress)
	}, onDone)
	d.dialog.Locked = true
	d.dialog.Show(widgets.Page(
		text(status), widgets.NewContainer(widgets.FixedHeight(style.ProgressBarHeight), bar),
		widgets.ButtonRow(widgets.NewButton("Cancel", cancel)),
	), nil)
}

// showProblem explains why the chosen files cannot be used.
func (d *RestoreDialog) showProblem(err error) {
	if d.request.Bucket.URL != "" {
		d.askBucket(err)
		return
	}

	message, action := errorText(err), widgets.PrimaryButton("Try again", d.check)
	if errors.Is(err, console.ErrRecoveryFileNeeded) {
		d.encrypted, message = true, text("This backup is encrypted. It needs the recovery file that you saved when you created the key.")
	}
	if d.encrypted {
		action = widgets.PrimaryButton("Choose recovery file…", d.chooseRecoveryFile)
	}
	d.showPage(message, action)
}

func explainCommand(intro, command string, r console.RestoreRequest) (body fyne.CanvasObject, copyButton *widgets.Button) {
	key := text("The command needs the bucket's key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, unless the relay has stored it.")
	key.Hidden = r.Bucket.URL == ""
	return widgets.Page(
		text(intro),
		widgets.CommandCard(command),
		key,
		text("If entries or files would be lost, the command only lists them. Add --force to restore anyway. The replaced data is kept."),
		text(foldersNote),
	), widgets.NewCopyButton("Copy command", func() string { return command }).Button
}

// showPage shows body between the backup's name and the buttons.
func (d *RestoreDialog) showPage(body fyne.CanvasObject, action *widgets.Button) {
	cancel := widgets.NewButton("Cancel", d.dialog.Close)
	focus := action
	if action.Importance == widget.DangerImportance {
		focus = cancel
	}

	name := widgets.Mono(format.ShortenMiddle(cmp.Or(d.request.Bucket.URL, filepath.Base(d.request.File)), format.MaxLineLen))
	name.Truncate, name.TruncateMiddle = true, true
	d.dialog.Locked = false
	d.dialog.Show(widgets.Page(
		name, body,
		widgets.HBoxGrow(style.SmallGap, 1,
			widgets.NewButton("Other backup…", d.chooseOther),
			widgets.ButtonRow(cancel, action),
		),
	), focus)
}
