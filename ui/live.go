package ui

import (
	"fyne.io/fyne/v2"

	"hearth/relay/console"
)

// attachDesktop connects the window to the tray, notifications and theme changes.
func (v *mainWindow) attachDesktop(l *desktopIntegration) {
	v.desktop = l
	l.onShow = v.reload
	v.env.onSettingsChanged = l.applySettings
	v.settings.hasTray = func() bool { return l.hasTray }
	l.app.Settings().AddListener(guardArg(func(fyne.Settings) { v.staleThemes.mark(v.screens, int(v.current.Load())) }))
}

// hidden reports whether the window is hidden in the tray.
func (v *mainWindow) hidden() bool { return v.desktop != nil && v.desktop.hidden.Load() }

// updateDesktop passes the relay's status to the tray and notifications.
func (v *mainWindow) updateDesktop(o console.Overview, err error) {
	switch {
	case v.desktop == nil:
	case err != nil:
		v.desktop.showUnreachable()
	default:
		v.desktop.onOverview(o, v.refusals.all)
	}
}
