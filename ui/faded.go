package ui

import "fyne.io/fyne/v2"

// staleThemes tracks screens that missed a theme change. Fyne applies a new theme only to objects
// on the canvas.
type staleThemes struct {
	screens    map[screen]bool
	reapplying bool
}

// mark records a theme change for all screens but the current one.
func (f *staleThemes) mark(screens []screen, current int) {
	if f.reapplying {
		return
	}
	f.screens = make(map[screen]bool)
	for i, s := range screens {
		f.screens[s] = i != current
	}
}

// reapply applies the theme again if s missed a change.
func (f *staleThemes) reapply(s screen) {
	if !f.screens[s] {
		return
	}
	delete(f.screens, s)
	f.reapplying = true
	settings := fyne.CurrentApp().Settings()
	settings.SetTheme(settings.Theme())
	f.reapplying = false
}
