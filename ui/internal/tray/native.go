//go:build !ci

package tray

import (
	"runtime"

	"fyne.io/fyne/v2"
	"fyne.io/systray"
)

// setTrayTooltip sets the icon's tooltip. Call it after the first menu, which creates the icon on Windows.
func setTrayTooltip(text string) { systray.SetTooltip(keepAmpersands(runtime.GOOS, text)) }

// OnClick calls f on the UI thread when the tray icon is clicked.
func OnClick(f func()) { systray.SetOnTapped(func() { fyne.Do(f) }) }
