package platform

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver"
	"golang.org/x/sys/windows"
)

var (
	user32     = windows.NewLazySystemDLL("user32.dll")
	isIconic   = user32.NewProc("IsIconic")
	showWindow = user32.NewProc("ShowWindow")
)

// Unminimize restores a minimized window, which neither Show nor RequestFocus does on
// Windows.
func Unminimize(w fyne.Window) {
	native, ok := w.(driver.NativeWindow)
	if !ok {
		return
	}
	native.RunNative(func(context any) {
		window, _ := context.(driver.WindowsWindowContext)
		if minimized, _, _ := isIconic.Call(window.HWND); minimized != 0 {
			_, _, _ = showWindow.Call(window.HWND, windows.SW_RESTORE) // returns the previous state
		}
	})
}
