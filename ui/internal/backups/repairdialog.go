package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/escape"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// maxSimilarLines is the number of a report's lines with one label that the dialog shows. It shows every loss.
const maxSimilarLines = 4

// RepairDialog repairs the database or the identity key. For a service, it shows the command.
type RepairDialog struct {
	Env      *shell.Env // must outlive the relay's [admin.Owner]
	Window   fyne.Window
	Repairer admin.DatabaseRepairer
	Restore  func() // opens the dialog that restores a backup

	// OnStart is called before the relay stops, and OnFinish after every attempt.
	OnStart  func()
	OnFinish func(repaired bool)
}

// repair is an open [RepairDialog].
type repair struct {
	RepairDialog
	dialog       *widgets.PagedDialog
	identity     bool
	recoveryFile string
}

// Open offers to repair the identity key if identity is set, and otherwise the database.
func (d RepairDialog) Open(identity bool) {
	title := "Repair the database"
	if identity {
		title = "Repair the identity key"
	}

	r := &repair{RepairDialog: d, identity: identity, dialog: widgets.NewPagedDialog(d.Window, title, dialogWidth, func() {})}
	d.Env.RunAsync(func(context.Context) (func(), error) {
		command, err := d.Repairer.RepairCommand(identity)
		return func() { r.introduce(command) }, err
	}, func(err error) { widgets.ShowError(d.Window, "Cannot prepare the repair", err) })
}

func (r *repair) introduce(command string) {
	switch {
	case !r.dialog.Open():
	case command != "":
		r.ask(widgets.Page(
			text("The relay must be stopped during a repair. Run this in a terminal on the relay's computer (PowerShell on Windows). It asks before it loses anything."),
			widgets.CommandCard(command),
		), widgets.NewCopyButton("Copy command", func() string { return command }).Button)
	case r.identity:
		r.ask(widgets.Page(
			text("Hearth takes the earlier identity key from an encrypted backup, so that your devices recognize the relay again. Your data does not change, and the replaced key is kept."),
			text("Do not continue if you replaced the key because it was stolen."),
		), r.recoveryButton())
	default:
		r.ask(widgets.Page(
			text("Hearth copies the readable data into a new database, and takes the damaged parts from your backups. Connect the backup disk first."),
			text("If anything would be lost, Hearth asks you first. The damaged database is kept."),
			databaseWarning(r.Repairer.LinkedDatabase()),
		), widgets.PrimaryButton("Start repair", r.start))
	}
}

func (r *repair) recoveryButton() *widgets.Button {
	return widgets.PrimaryButton("Choose recovery file…", func() {
		widgets.FileDialog{Title: "Choose the recovery file"}.Open(r.Window, func(path string) {
			r.recoveryFile = path
			r.start()
		})
	})
}

func (r *repair) start() { r.run(nil) }

// run makes an attempt that may lose only what the user has accepted.
func (r *repair) run(accepted admin.Report) {
	acceptLoss := func(found admin.DatabaseRepair) bool {
		return accepted != nil && slices.Equal(found.Losses(quoteStream), accepted)
	}

	var key admin.IdentityRepair
	var database admin.DatabaseRepair
	work := func(ctx context.Context, progress func(done, total uint64)) (err error) {
		if r.identity {
			key, err = r.Repairer.RestoreIdentity(ctx, r.recoveryFile)
			return err
		}
		database, err = r.Repairer.RepairDatabase(ctx, r.recoveryFile, admin.DatabaseRepairRequest{AcceptLoss: acceptLoss, Progress: progress})
		return err
	}

	r.OnStart()
	runInDialog(r.Env, r.dialog, "Repairing… Devices cannot sync until this is finished.", work, func(err error) {
		r.OnFinish(err == nil)
		if r.identity {
			r.showResult(key.Report(), err)
			return
		}
		r.showDatabase(database, err)
	})
}

func (r *repair) showDatabase(result admin.DatabaseRepair, err error) {
	encrypted := slices.ContainsFunc(result.Unread, func(b admin.UnreadBackup) bool { return errors.Is(b.Err, computer.ErrRecoveryFileNeeded) })
	switch {
	case err == nil && result.Intact:
		r.showResult(admin.Report{{Text: "The database is intact, so nothing was changed. If the problem returns, check the disk and the log."}}, nil)
	case errors.Is(err, admin.ErrRestoreOnly):
		r.ask(text("Too little of the database is readable for a repair, so nothing was changed. A backup brings your data back."),
			widgets.PrimaryButton("Restore a backup…", r.restore))
	case !errors.Is(err, admin.ErrRepairLoses):
		r.showResult(result.Report(quoteStream), err)
	case encrypted && r.recoveryFile == "":
		r.ask(text("Your backups are encrypted. To search them, the repair needs the recovery file that you saved when you turned on encryption."),
			r.recoveryButton(), widgets.NewButton("Continue without it", func() { r.confirmLoss(result, encrypted) }))
	default:
		r.confirmLoss(result, encrypted)
	}
}

// confirmLoss shows what a repair would lose, and the ways to lose less.
func (r *repair) confirmLoss(result admin.DatabaseRepair, encrypted bool) {
	accept := widgets.NewButton("Repair with this loss", func() { r.run(result.Losses(quoteStream)) })
	accept.Importance = widget.DangerImportance

	var others []fyne.CanvasObject
	if encrypted {
		others = append(others, r.recoveryButton())
	}
	if len(result.Unread) > 0 || result.Searched == 0 {
		others = append(others, widgets.NewButton("Try again", r.start))
	}
	if result.BetterBackup != "" {
		others = append(others, widgets.NewButton("Restore a backup…", r.restore))
	}
	r.ask(widgets.Page(text("The repair would lose data, so nothing was changed yet."), reportPage(result.Report(quoteStream))), accept, others...)
}

func (r *repair) restore() {
	r.dialog.Close()
	r.Restore()
}

func (r *repair) showResult(report admin.Report, err error) {
	retry := widgets.NewButton("Try again", r.start)
	switch {
	case err == nil:
		done := widgets.PrimaryButton("Close", r.dialog.Close)
		r.dialog.Show(widgets.Page(widgets.ScrolledUpTo(bodyHeight(r.Window), reportPage(report)), widgets.ButtonRow(done)), done)
	case errors.Is(err, context.Canceled):
		r.ask(text("Repair cancelled. Your data is unchanged."), retry)
	case r.recoveryFile != "":
		r.ask(widgets.Page(errorText(err), reportPage(report)), retry, r.recoveryButton())
	default:
		r.ask(widgets.Page(errorText(err), reportPage(report)), retry)
	}
}

// ask shows body above a row of other choices, Cancel and the action.
func (r *repair) ask(body fyne.CanvasObject, action *widgets.Button, others ...fyne.CanvasObject) {
	const rowHeight = 50 // of the other choices

	cancel := widgets.NewButton("Cancel", r.dialog.Close)
	focus := action
	if action.Importance == widget.DangerImportance {
		focus = cancel
	}

	page := widgets.Page(widgets.ScrolledUpTo(bodyHeight(r.Window)-rowHeight, body))
	if len(others) > 0 {
		page.Add(widgets.HBoxLeft(others...))
	}
	page.Add(widgets.ButtonRow(cancel, action))
	r.dialog.Show(page, focus)
}

func reportPage(report admin.Report) fyne.CanvasObject {
	page := widgets.Page()
	counts := make(map[string]int)
	for i, line := range report {
		sentence := wording.Sentence(escape.TerminalLine(line.Text))
		counts[line.Label]++
		more := counts[line.Label] - maxSimilarLines

		switch {
		case line.Label == admin.LossLabel:
			page.Add(widgets.NewParagraph(sentence, theme.ColorNameError))
		case line.Label == admin.CommandLabel:
			page.Add(widgets.CommandCard(line.Text))
			page.Add(widgets.HBoxLeft(widgets.NewCopyButton("Copy command", func() string { return line.Text }).Button))
		case more <= 0:
			page.Add(text(sentence))
		case i == len(report)-1 || report[i+1].Label != line.Label:
			page.Add(text(fmt.Sprintf("And %d more.", more)))
		}
	}
	return page
}

func quoteStream(ref admin.StreamRef) string { return "“" + format.FullName(ref) + "”" }
