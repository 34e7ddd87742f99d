//go:build !linux

package platform

import "context"

// MayHaveTray reports whether a tray is possible.
func MayHaveTray() bool { return true }

// setTrayTitle does nothing: these systems would display the title next to the icon.
func setTrayTitle(string) {}

// DisableBusAutostart does nothing: these systems have no session bus.
func DisableBusAutostart() {}

// WatchTrayHost reports that the desktop has a tray, as these systems always do.
func WatchTrayHost(_ context.Context, report func(hasTray bool)) { report(true) }
