package ui

import (
	"context"

	"fyne.io/fyne/v2"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// RunAfterError is like [Run] after a failed start. The window explains the problem and
// offers remedies. Once s has started, it continues with the results of started.
func RunAfterError(ctx context.Context, s admin.Startup, version string, started func() (admin.Console, Options)) error {
	return runWindow(ctx, version, s.Problem().Theme, false, func(p *program) {
		quit := p.quit
		platform.ReserveTray(p.app, p.window, quit)
		p.window.SetCloseIntercept(widgets.Guard(quit))
		backups.ShowStartupProblem(newEnv(nil, p.runner), p.window, s, func(restored *backups.Restored) {
			c, o := started()
			values, err := loadSettings(ctx, c, o.Link)
			p.app.Settings().SetTheme(style.Theme{Variant: values.Theme.Value})
			modes := p.attach(c, values, o)
			if err != nil {
				widgets.ShowError(p.window, "Cannot load the settings", err)
			}
			modes.continueRestore(restored)
		}, quit)
	})
}

// ShowStartupError shows a startup error and a hint in a small window, for users who
// cannot see standard error. It returns when the window is closed or ctx is done. Call
// it from the main goroutine, instead of [Run].
func ShowStartupError(ctx context.Context, message, hint, version string) {
	a := newApp(version, style.Theme{})
	w := a.NewWindow("Hearth")
	w.SetContent(newStartupError(message, hint, w.Close))
	w.SetMaster()
	w.SetFixedSize(true)
	w.Resize(fyne.NewSize(480, 0))
	if err := newViewport(w).show(); err != nil {
		alertNoWindow(a, escape.Sentence(message))
		return
	}

	stop := context.AfterFunc(ctx, func() { fyne.Do(a.Driver().Quit) })
	defer stop()
	a.Run()
}

func newStartupError(message, hint string, quit func()) fyne.CanvasObject {
	buttons := widgets.ButtonRow(widgets.PrimaryButton("Quit", quit))
	return widgets.Padded(widgets.Page(backups.StartupExplanation(message, hint), buttons), style.Gap, style.Gap)
}
