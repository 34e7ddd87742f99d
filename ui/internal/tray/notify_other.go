//go:build !windows

package tray

import (
	"runtime"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/internal/base/escape"
)

// Notify shows a desktop notification with untrusted text. It can block. On Linux, a click on the
// notification calls onClick on the UI thread, unless onClick is nil.
func Notify(a fyne.App, title, body string, onClick func()) error {
	n := fyne.NewNotification(escape.Notification(runtime.GOOS, title, body))
	if _, onDesktop := a.(desktop.App); !onDesktop {
		a.SendNotification(n)
		return nil
	}
	return notifyDesktop(a, n, onClick)
}

// Alert shows a message that needs no OpenGL. It can block.
func Alert(a fyne.App, title, text string) error { return Notify(a, title, text, nil) }
