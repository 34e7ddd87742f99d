package backups

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync/atomic"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/bucket"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// bodyHeight returns the height at which a page's body scrolls, so that its buttons stay inside w.
func bodyHeight(w fyne.Window) float32 {
	const most, frame = 420, 150 // the frame has the title, one line and the buttons
	return min(most, w.Canvas().Size().Height-frame)
}

// RestoreDialog finds a backup, previews it and restores it. For a service, it shows the command.
type RestoreDialog struct {
	env      *shell.Env
	window   fyne.Window
	dialog   *widgets.PagedDialog
	onStart  func()
	onFinish func(*Restored)

	request     computer.RestoreRequest // as the user chose it
	places      recovery.Places         // of its recovery file
	encrypted   bool
	linkedRelay string // the quoted name of the linked relay, if any

	choices []computer.BackupChoice // in the place of the last preview
}

// Restored is what the steps after a restore need.
type Restored struct {
	File         string                  // the backup; empty if it is in a bucket
	RecoveryFile string                  // empty if none was used
	Folders      []computer.BackupFolder // empty if unknown
	NewRelay     bool                    // the relay had no data
}

// NewRestoreDialog returns a closed dialog for env.Restorer. It calls onStart before the relay
// stops, and onFinish after every attempt, with nil if it failed. env must outlive the relay's [admin.Owner].
func NewRestoreDialog(env *shell.Env, w fyne.Window, onStart func(), onFinish func(*Restored)) *RestoreDialog {
	d := &RestoreDialog{env: env, window: w, onStart: onStart, onFinish: onFinish}
	d.dialog = widgets.NewPagedDialog(w, "Restore a backup", dialogWidth, func() {})
	return d
}

// open opens the dialog without the choices of its last use, unless another one is open.
func (d *RestoreDialog) open() bool {
	if !d.dialog.Open() {
		return false
	}
	d.request = computer.RestoreRequest{}
	d.places = recovery.Places{}
	d.encrypted = false
	d.linkedRelay = ""
	d.choices = nil
	return true
}

// Open starts with the backup at path, or asks for a source if path is empty.
func (d *RestoreDialog) Open(path string) {
	switch {
	case !d.open():
	case path == "":
		d.askSource(nil)
	default:
		d.useBackup(path)
	}
}

// OpenRemote is Open for a relay on another computer. It only shows the command to run there.
func (d *RestoreDialog) OpenRemote(path string) {
	request := computer.RestoreRequest{File: cmp.Or(path, "BACKUP-FILE")}
	if strings.HasSuffix(path, ".age") {
		request.RecoveryFile = "RECOVERY-FILE"
	}
	d.showRemoteCommand(request)
}

func (d *RestoreDialog) showRemoteCommand(request computer.RestoreRequest) {
	d.env.RunAsync(func(context.Context) (func(), error) {
		command, err := d.env.Restorer.RestoreCommand(request)
		return func() {
			if d.dialog.Open() {
				body, copyButton := explainCommand("Stop the relay, and run this in a terminal on its computer. Replace any words in capitals with the values there.", command, request.Bucket.URL != "")
				d.dialog.Show(widgets.Page(body, widgets.ButtonRow(widgets.NewButton("Close", d.dialog.Close), copyButton)), copyButton)
			}
		}, err
	}, func(err error) { widgets.ShowError(d.window, "Cannot prepare the restore", err) })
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
		d.showProblem(computer.ErrRecoveryFileNeeded)
	default:
		const intro = "The relay runs as a service, which must be stopped during a restore. Run this in a terminal (PowerShell on Windows):"
		body, copyButton := explainCommand(intro, command, d.request.Bucket.URL != "" || d.usesPlaces() && d.places.Bucket != "")
		d.showPage(d.request, body, copyButton)
	}
}

func (d *RestoreDialog) preview() {
	request := d.request
	p := preview{linkedRelay: d.linkedRelay, hasRecoveryFile: request.RecoveryFile != ""}
	runInDialog(d.env, d.dialog, "Verifying the backup…", func(ctx context.Context, progress func(done, total uint64)) error {
		return p.load(ctx, d.env.Restorer, request, progress)
	}, func(err error) {
		d.choices = p.Choices
		switch {
		case errors.Is(err, context.Canceled):
			d.dialog.Close()
		case err != nil && p.Alternative != nil:
			d.showPage(request, widgets.Page(errorText(err), d.alternative(*p.Alternative)), widgets.NewButton("Try again", d.check))
		case err != nil:
			d.showProblem(err)
		default:
			d.confirm(p)
		}
	})
}

// confirm shows a preview. Its button is red if the restore can cost data.
func (d *RestoreDialog) confirm(p preview) {
	request := d.pin(p.RestorePreview)
	button := widgets.PrimaryButton("Restore", func() { d.restore(request, p) })
	switch {
	case p.incomplete():
		button.Text = "Restore anyway"
		button.Importance = widget.DangerImportance
	case !p.Unused():
		button.Text = "Restore and restart"
		button.Importance = widget.DangerImportance
	}

	var offer fyne.CanvasObject
	if p.Alternative != nil {
		offer = d.alternative(*p.Alternative)
	}
	d.showPage(request, p.content(offer), button)
}

func (d *RestoreDialog) restore(request computer.RestoreRequest, p preview) {
	status := "Restoring… Devices cannot sync until this is finished."
	if p.Unused() {
		status = "Restoring… A large backup can take hours. If it is interrupted, restore it again."
	}

	d.onStart()
	runInDialog(d.env, d.dialog, status, func(ctx context.Context, progress func(done, total uint64)) error {
		return d.env.Restorer.Restore(ctx, request, progress)
	}, func(err error) {
		if err == nil {
			d.dialog.Close()
			d.onFinish(&Restored{File: request.File, RecoveryFile: request.RecoveryFile, Folders: p.folders, NewRelay: p.Unused()})
			return
		}

		var body fyne.CanvasObject = widgets.Page(text("The restore failed. No data was deleted."), errorText(err))
		if errors.Is(err, context.Canceled) {
			body = text("Restore cancelled. Your data is unchanged.")
		}
		d.showPage(request, body, widgets.PrimaryButton("Try again", d.check))
		d.onFinish(nil)
	})
}

// runInDialog shows the progress of work, and any outage of its bucket. Unlike a shell.ProgressTask, it waits
// for the outcome after Cancel, because a restore or repair may already be committed.
func runInDialog(env *shell.Env, dialog *widgets.PagedDialog, status string, work func(context.Context, func(done, total uint64)) error, onDone func(error)) {
	bar := widget.NewProgressBar()
	bar.TextFormatter = func() string { return "" }
	waiting := widgets.NewMessage(theme.ColorNameWarning)
	page := widgets.Page(text(status), widgets.NewContainer(widgets.FixedHeight(style.ProgressBarHeight), bar), waiting)

	var (
		percent atomic.Uint64
		outage  atomic.Pointer[string] // its note; nil unless the work waits for a bucket
		cancel  func()
		shown   *string // the note on the page
		ended   bool
	)
	show := func() {
		bar.SetValue(float64(percent.Load()) / 100)
		if note := outage.Load(); note != shown && !ended {
			shown = note
			waiting.SetOrHide(*cmp.Or(note, new("")))
			dialog.ShowCancellable(page, cancel) // fits the height
		}
	}
	update := func() {
		env.RunAsync(func(context.Context) (func(), error) { return show, nil }, func(error) {}) // a lost update is harmless
	}
	progress := func(done, total uint64) {
		now := 100 * done / max(total, 1)
		advanced := percent.Swap(now) != now
		resumed := outage.Swap(nil) != nil
		if advanced || resumed {
			update()
		}
	}
	onOutage := func(cause error) {
		note := "Waiting for the bucket, and retrying for some minutes. " + oneLine(format.Error(cause))
		if outage.CompareAndSwap(nil, &note) {
			update()
		}
	}
	end := func(err error) {
		ended = true
		onDone(err)
	}

	cancel = env.RunCancellable(func(ctx context.Context) (func(), error) {
		return func() { end(nil) }, work(bucket.OnOutage(ctx, onOutage), progress)
	}, end)
	dialog.ShowCancellable(page, cancel)
}

// showProblem explains why the chosen files cannot be used.
func (d *RestoreDialog) showProblem(err error) {
	offer, hasChoices := errors.AsType[*computer.ChoiceError](err)
	wrongFile := errors.Is(err, computer.ErrWrongRecoveryFile)
	switch {
	case hasChoices:
		d.offerBackups(offer)
		return
	case d.request.Bucket.URL != "":
		d.askBucket(err)
		return
	case d.usesPlaces() && d.places.Bucket != "" && !wrongFile:
		d.askKey(err)
		return
	}

	var message fyne.CanvasObject = errorText(err)
	if errors.Is(err, computer.ErrRecoveryFileNeeded) {
		d.encrypted = true
		message = text("This backup is encrypted. It needs the recovery file that you saved when you turned on encryption.")
	}

	action := widgets.PrimaryButton("Try again", d.check)
	switch {
	case d.usesPlaces() && d.places.Folder != "" && !wrongFile:
		// The backup disk may have another path on this computer.
		message = widgets.Page(message, widgets.HBoxLeft(widgets.NewButton("Try again", d.check)))
		action = widgets.PrimaryButton("Backup folder…", d.chooseFolder)
	case d.encrypted || wrongFile:
		action = widgets.PrimaryButton("Choose recovery file…", d.chooseRecoveryFile)
	}
	d.showPage(d.request, message, action)
}

func explainCommand(intro, command string, needsKey bool) (body fyne.CanvasObject, copyButton *widgets.Button) {
	key := text("The command needs the bucket key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, unless the relay has stored it.")
	key.Hidden = !needsKey
	return widgets.Page(
		text(intro),
		widgets.CommandCard(command),
		key,
		text("If entries or files would be lost, the command only lists them. Add --force to restore anyway. The replaced data is kept."),
		text(foldersNote),
	), widgets.NewCopyButton("Copy command", func() string { return command }).Button
}

// showPage shows body between the name of r's backup and the buttons.
func (d *RestoreDialog) showPage(r computer.RestoreRequest, body fyne.CanvasObject, action *widgets.Button) {
	source := cmp.Or(r.Bucket.URL, r.File, d.places.Bucket, d.places.Folder)
	name := widgets.Mono(format.ShortenMiddle(oneLine(source), format.MaxLineLen))
	name.Truncate, name.TruncateMiddle = true, true

	cancel := widgets.NewButton("Cancel", d.dialog.Close)
	focus := action
	if action.Importance == widget.DangerImportance {
		focus = cancel
	}

	d.dialog.Show(widgets.Page(name, widgets.ScrolledUpTo(bodyHeight(d.window), body), d.buttonRow(cancel, action)), focus)
}

// buttons returns the last row of a form.
func (d *RestoreDialog) buttons(action *widgets.Button) fyne.CanvasObject {
	return d.buttonRow(widgets.NewButton("Cancel", d.dialog.Close), action)
}

func (d *RestoreDialog) buttonRow(cancel, action *widgets.Button) fyne.CanvasObject {
	other := widgets.NewButton("Other backup…", func() { d.askSource(nil) })
	byDate := widgets.NewButton("Choose by date…", d.askDate)
	byDate.Hidden = len(d.choices) < 2
	return widgets.HBoxGrow(style.SmallGap, 1, widgets.HBox(style.SmallGap, other, byDate), widgets.ButtonRow(cancel, action))
}
