//go:build !linux

package platform

import (
	"context"

	"fyne.io/fyne/v2/driver/desktop"
)

// MayHaveTray reports whether a tray is possible.
func MayHaveTray() bool { return true }

// setTrayTitle does nothing: these systems would display the title next to the icon.
func setTrayTitle(string) {}

// DisableBusAutostart does nothing: these systems have no session bus.
func DisableBusAutostart() {}

// WatchTrayHost reports that the desktop has a tray, as these systems always do.
func WatchTrayHost(_ context.Context, report func(hasTray bool)) { report(true) }

// SurviveBusLoss returns desk: these systems have no session bus.
func SurviveBusLoss(desk desktop.App) desktop.App { return desk }
