//go:build !linux

package ui

import "context"

// mayHaveTray reports whether a tray is possible.
func mayHaveTray() bool { return true }

// setTrayTitle does nothing: these systems would display the title next to the icon.
func setTrayTitle(string) {}

// disableBusAutostart does nothing: these systems have no session bus.
func disableBusAutostart() {}

// watchTrayHost reports that the desktop has a tray, as these systems always do.
func watchTrayHost(_ context.Context, report func(hasTray bool)) { report(true) }
