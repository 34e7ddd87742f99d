package backups

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	startupPageWidth = 600

	// maxMessageLen keeps the buttons on screen if an error quotes a long setting or a server.
	maxMessageLen = 700
)

// startupPage explains a failed start and offers remedies.
type startupPage struct {
	env       *shell.Env
	window    fyne.Window
	startup   computer.Startup
	restore   *RestoreDialog
	restored  *Restored // nil until a restore succeeds
	onStarted func(*Restored)
	quit      func()
}

// ShowStartupProblem fills the window with the problem of s. It calls onStarted when a
// retry succeeds, with nil unless a backup was restored.
func ShowStartupProblem(env *shell.Env, w fyne.Window, s computer.Startup, onStarted func(*Restored), quit func()) {
	p := &startupPage{env: env, window: w, startup: s, onStarted: onStarted, quit: quit}
	env.Restorer = s
	p.restore = NewRestoreDialog(env, w, func() {}, func(restored *Restored) {
		if restored != nil {
			p.restored = restored
			p.retry(computer.Remedy{}, "The backup is restored, but Hearth still cannot start.")
		}
	})
	w.Canvas().SetOnTypedKey(widgets.GuardArg(func(e *fyne.KeyEvent) {
		if e.Name == fyne.KeyEscape {
			widgets.CloseTopDialog(w.Canvas())
		}
	}))
	p.show("")
}

// startupExplanation shows why Hearth cannot start. The hint may be empty.
func startupExplanation(message, hint string) fyne.CanvasObject {
	logo := canvas.NewImageFromResource(theme.NewErrorThemedResource(style.AppIcon))
	logo.FillMode = canvas.ImageFillContain
	logo.SetMinSize(fyne.NewSquareSize(32))
	title := widgets.Title("Hearth cannot start")
	advice := widgets.NewMessage(style.ColorMuted)
	advice.SetOrHide(wording.Sentence(hint))
	return widgets.Page(
		widgets.HBox(style.SmallGap, logo, title),
		widgets.NewParagraph(format.ShortenMiddle(wording.Sentence(message), maxMessageLen), theme.ColorNameForeground),
		advice,
	)
}

// show displays the current problem and the outcome of the last action, if any.
func (p *startupPage) show(outcome string) {
	problem := p.startup.Problem()
	status := widgets.NewMessage(theme.ColorNameError)
	status.SetOrHide(outcome)
	open := widgets.NewIconButton("Open data folder", theme.FolderOpenIcon(), func() { p.show(format.Error(platform.OpenFolder(problem.Folder))) })
	open.Hidden = problem.Folder == ""
	remedies, focus := p.remedies(problem)
	p.setContent(widgets.FixedWidth(startupPageWidth, widgets.VBox(style.Gap,
		widgets.Card(widgets.Padded(widgets.Page(startupExplanation(problem.Message, problem.Hint), remedies, status), 24, 24)),
		container.NewBorder(nil, nil, open, widgets.ButtonRow(
			widgets.NewButton("Try again", func() { p.apply(computer.Remedy{}) }),
			widgets.NewButton("Quit", p.quit),
		)),
	)))
	p.window.Canvas().Focus(focus)
}

func (p *startupPage) setContent(o fyne.CanvasObject) {
	p.window.Canvas().Unfocus()
	content := container.NewCenter(o)
	p.window.SetContent(content)
	content.Refresh() // the height of wrapped text is known only after a layout
}

// remedies returns the controls that address the problem, and the one to focus.
func (p *startupPage) remedies(problem computer.StartupProblem) (fyne.CanvasObject, fyne.Focusable) {
	openRestore := func() { p.restore.Open(problem.LatestBackup) }
	restore := widgets.PrimaryButton("Restore a backup…", openRestore)

	dialog := RepairDialog{Env: p.env, Window: p.window, Repairer: p.startup, Restore: openRestore, OnStart: func() {}, OnFinish: p.finishRepair}
	repair := widgets.NewButton("Repair…", func() { dialog.Open(problem.Cause == computer.CauseCorruptIdentity) })

	switch problem.Cause {
	case computer.CausePort:
		port := widgets.NewEntry()
		port.SetText(strconv.Itoa(problem.FreePort))
		port.CursorColumn = len(port.Text)
		port.OnSubmitted = widgets.GuardArg(p.usePort)
		return widgets.HBoxLeft(widgets.FixedWidth(90, port), widgets.PrimaryButton("Use another port", func() { p.usePort(port.Text) })), port
	case computer.CauseSettings:
		reset := widgets.PrimaryButton("Use default settings…", p.confirmation(computer.Remedy{ResetSettings: true}, "Use the default settings?", "Reset",
			"The file is kept under a new name. Sharing, automatic backups, encryption and key requirements are off until you set them again."))
		return widgets.HBoxLeft(reset), reset
	case computer.CauseMissingDatabase:
		return widgets.HBoxLeft(restore, widgets.NewButton("Start empty…", p.confirmation(computer.Remedy{StartEmpty: true}, "Start with an empty database?", "Start empty",
			"Hearth starts without data, rules or devices. The earlier backups stay until you restore or delete them."))), restore
	case computer.CauseCorruptDatabase, computer.CauseCorruptIdentity:
		repair.Importance = widget.HighImportance
		return widgets.HBoxLeft(repair, widgets.NewButton(restore.Text, openRestore)), repair
	default:
		if problem.Folder == "" {
			return layout.NewSpacer(), nil
		}
		return widgets.HBoxLeft(repair, widgets.NewButton(restore.Text, openRestore)), nil // the cause may be a read error
	}
}

// finishRepair starts a repaired relay behind the dialog with the report.
func (p *startupPage) finishRepair(repaired bool) {
	if repaired {
		p.retry(computer.Remedy{}, "The repair is finished, but Hearth still cannot start.")
	}
}

// confirmation returns a function that applies r if the user confirms it.
func (p *startupPage) confirmation(r computer.Remedy, title, action, text string) func() {
	return func() {
		shell.Confirm(p.window, title, text, action, func() { p.apply(r) })
	}
}

func (p *startupPage) usePort(typed string) {
	port, err := strconv.ParseUint(strings.TrimSpace(typed), 10, 16)
	if err != nil || port == 0 {
		p.show(fmt.Sprintf("Invalid port %q: enter a number from 1 to 65535.", format.Shorten(typed, format.MaxTitleLen)))
		return
	}
	p.apply(computer.Remedy{Port: uint16(port)})
}

func (p *startupPage) apply(r computer.Remedy) {
	p.retry(r, "Hearth still cannot start (last attempt: "+p.env.Now().Format("15:04:05")+").")
}

// retry removes the controls while it starts again, so that attempts cannot overlap.
func (p *startupPage) retry(r computer.Remedy, ifFailed string) {
	p.setContent(widgets.NewLabel("Starting…", style.ColorMuted))
	p.env.RunAsync(func(ctx context.Context) (func(), error) {
		started, err := p.startup.Retry(ctx, r)
		if started {
			return func() { p.onStarted(p.restored) }, nil
		}
		return func() { p.show(ifFailed) }, err
	}, func(err error) { p.show(format.Error(err)) })
}
