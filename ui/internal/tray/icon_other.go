//go:build !windows

package tray

// keepTrayIcon does nothing: on these systems, a canceled logoff does not remove the icon.
func keepTrayIcon() {}
