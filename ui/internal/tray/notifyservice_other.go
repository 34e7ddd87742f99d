//go:build !linux && !windows

package tray

import "fyne.io/fyne/v2"

// notifyDesktop sends n through Fyne, which reports neither a failure nor a click.
func notifyDesktop(a fyne.App, n *fyne.Notification, _ func()) error {
	a.SendNotification(n)
	return nil
}
