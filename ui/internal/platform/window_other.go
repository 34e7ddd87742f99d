//go:build !windows

package platform

import "fyne.io/fyne/v2"

// Unminimize does nothing: these systems restore a window that requests the focus.
func Unminimize(fyne.Window) {}
