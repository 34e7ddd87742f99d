//go:build !linux

package tray

import (
	"context"

	"fyne.io/fyne/v2/driver/desktop"
)

// Possible reports whether a tray is possible.
func Possible() bool { return true }

// setTrayTitle does nothing: these systems would display the title next to the icon.
func setTrayTitle(string) {}

// DisableBusAutostart does nothing: these systems have no session bus.
func DisableBusAutostart() {}

// WatchHost reports that the desktop has a tray, as these systems always do.
func WatchHost(_ context.Context, report func(hasTray bool)) { report(true) }

// SurviveBusLoss returns desk: these systems have no session bus.
func SurviveBusLoss(desk desktop.App) desktop.App { return desk }
