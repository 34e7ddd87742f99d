package ui

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/shell"
)

// staleThemes tracks screens that missed a theme change. Fyne applies a new theme only
// to objects on the canvas.
type staleThemes struct {
	screens    map[shell.Screen]bool
	reapplying bool
}

// mark records a theme change for all screens but the current one.
func (f *staleThemes) mark(screens []shell.Screen, current int) {
	if f.reapplying {
		return
	}
	f.screens = make(map[shell.Screen]bool)
	for i, s := range screens {
		f.screens[s] = i != current
	}
}

// reapply applies the theme again if s missed a change.
func (f *staleThemes) reapply(s shell.Screen) {
	if !f.screens[s] {
		return
	}
	delete(f.screens, s)
	f.reapplying = true
	settings := fyne.CurrentApp().Settings()
	settings.SetTheme(settings.Theme())
	f.reapplying = false
}
