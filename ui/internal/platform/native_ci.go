//go:build ci

package platform

import "fyne.io/fyne/v2"

// HandleDialogKeys does nothing, because Fyne's test driver has no native window.
func HandleDialogKeys(fyne.Window) {}

// IsMaximized returns false, because Fyne's test driver has no native window.
func IsMaximized(fyne.Window) bool { return false }

// Maximize does nothing, because Fyne's test driver has no native window.
func Maximize(fyne.Window) {}

// Monitors returns nil, because Fyne's test driver has no monitor.
func Monitors() []Monitor { return nil }

// PlacementOf returns false, because Fyne's test driver has no native window.
func PlacementOf(fyne.Window) (Placement, bool) { return Placement{}, false }

// ProbeOpenGL returns nil, because Fyne's test driver needs no OpenGL.
func ProbeOpenGL() error { return nil }

// CreateHidden does nothing, because Fyne's test driver has no native window.
func CreateHidden(fyne.Window) {}

// Watch does nothing, because Fyne's test driver has no native window.
func Watch(fyne.Window, func(func()), func()) {}
