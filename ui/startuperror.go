package ui

import (
	"context"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/style"
	"hearth/ui/internal/tray"
	"hearth/ui/internal/widgets"
)

// RunAfterError is like [Run] after a failed start. The window explains the problem and
// offers remedies. Once s has started, it continues with the results of started. The problem fills
// the main window, because a process can run only one Fyne app.
func RunAfterError(ctx context.Context, s computer.Startup, version string, started func() (admin.Owner, Options)) error {
	return runWindow(ctx, version, s.Problem().Theme, false, func(p *program) {
		quit := p.quit
		tray.Reserve(p.app, p.window, quit)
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
