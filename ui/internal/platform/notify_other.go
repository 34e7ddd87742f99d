//go:build !windows

package platform

import (
	"runtime"

	"fyne.io/fyne/v2"

	"hearth/internal/escape"
)

// Notify shows a desktop notification with untrusted text. It can block.
func Notify(a fyne.App, title, body string) {
	a.SendNotification(fyne.NewNotification(escape.Notification(runtime.GOOS, title, body)))
}
