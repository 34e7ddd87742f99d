package tray

import (
	"sync"

	"golang.org/x/sys/windows"
)

// keepTrayIcon hides a canceled logoff from the tray library, which would remove the icon for good.
// Call it on the UI thread after the first menu, which creates the library's window.
var keepTrayIcon = sync.OnceFunc(func() {
	const endSession, windowProcIndex = 0x0016, ^uintptr(3) // WM_ENDSESSION, GWLP_WNDPROC

	user32 := windows.NewLazySystemDLL("user32.dll")
	enumThreadWindows := user32.NewProc("EnumThreadWindows")
	setWindowLongPtr := user32.NewProc("SetWindowLongPtrW")
	callWindowProc := user32.NewProc("CallWindowProcW")

	var next uintptr
	filter := windows.NewCallback(func(window, message, wParam, lParam uintptr) uintptr {
		if message == endSession && wParam == 0 {
			return 0
		}
		result, _, _ := callWindowProc.Call(next, window, message, wParam, lParam)
		return result
	})

	visit := windows.NewCallback(func(window, _ uintptr) (proceed uintptr) {
		var class [32]uint16
		_, _ = windows.GetClassName(windows.HWND(window), &class[0], int32(len(class))) // a failure leaves it empty
		if windows.UTF16ToString(class[:]) == "SystrayClass" {
			next, _, _ = setWindowLongPtr.Call(window, windowProcIndex, filter)
		}
		return 1
	})
	_, _, _ = enumThreadWindows.Call(uintptr(windows.GetCurrentThreadId()), visit, 0) // fails only without windows
})
