//go:build !windows

package platform

import (
	"runtime"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/internal/escape"
)

// Notify shows a desktop notification with untrusted text. It can block.
func Notify(a fyne.App, title, body string) error {
	a.SendNotification(fyne.NewNotification(escape.Notification(runtime.GOOS, title, body)))
	if _, onDesktop := a.(desktop.App); !onDesktop {
		return nil
	}
	return checkNotifyService() // Fyne only logs a failure
}
