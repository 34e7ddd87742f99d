//go:build !ci

package platform

import (
	"runtime"

	"fyne.io/systray"
)

// setTrayTooltip sets the icon's tooltip. Call it after the first menu, which creates the icon on Windows.
func setTrayTooltip(text string) { systray.SetTooltip(keepAmpersands(runtime.GOOS, text)) }
