//go:build ci

package tray

// setTrayTooltip does nothing, because Fyne's test driver has no tray.
func setTrayTooltip(string) {}

// OnClick does nothing, because Fyne's test driver has no tray.
func OnClick(func()) {}
