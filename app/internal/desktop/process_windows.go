//go:build !headless

package desktop

import (
	"log/slog"
	"os"
	"runtime"
	"unsafe"

	"golang.org/x/sys/windows"
)

var (
	user32           = windows.NewLazySystemDLL("user32.dll")
	createWindowEx   = user32.NewProc("CreateWindowExW")
	setWindowLongPtr = user32.NewProc("SetWindowLongPtrW")
	defWindowProc    = user32.NewProc("DefWindowProcW")
	getMessage       = user32.NewProc("GetMessageW")
	setDPIAwareness  = user32.NewProc("SetProcessDpiAwarenessContext")
)

// replaceProcess starts program as the successor of this process, which should then exit.
func replaceProcess(program string, env []string) error {
	next, err := os.StartProcess(program, os.Args, &os.ProcAttr{Env: env, Files: []*os.File{os.Stderr, os.Stderr, os.Stderr}})
	if err != nil {
		return err
	}
	return next.Release()
}

// closeAtLogoff calls quit when the user's session ends, and delays that end until closed is called.
// The query before it is no reason to quit, because another program can still cancel the logoff.
//
// Only a window gets these messages. It has a thread of its own, so that it works without the toolkit.
func closeAtLogoff(quit func()) (closed func()) {
	const endSession, windowProcIndex = 0x0016, ^uintptr(3) // WM_ENDSESSION, GWLP_WNDPROC

	// A process must choose its DPI awareness before its first window. GLFW makes the same choice later.
	const perMonitorV2 = ^uintptr(3)   // DPI_AWARENESS_CONTEXT_PER_MONITOR_AWARE_V2
	if setDPIAwareness.Find() == nil { // since Windows 10, version 1703
		_, _, _ = setDPIAwareness.Call(perMonitorV2) // fails if the user has overridden the choice
	}

	done := make(chan struct{})
	handle := windows.NewCallback(func(window, message, confirmed, reason uintptr) uintptr {
		if message == endSession && confirmed != 0 {
			quit()
			<-done
		}
		result, _, _ := defWindowProc.Call(window, message, confirmed, reason)
		return result
	})

	go func() {
		runtime.LockOSThread()
		window, _, err := createWindowEx.Call(0, uintptr(unsafe.Pointer(windows.StringToUTF16Ptr("STATIC"))), 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)
		if window == 0 {
			slog.Warn("logging off will not close the relay", "error", err)
			return
		}

		_, _, _ = setWindowLongPtr.Call(window, windowProcIndex, handle) // returns the previous procedure
		var message [6]uintptr                                           // a MSG; GetMessage itself delivers the messages that matter
		for {
			_, _, _ = getMessage.Call(uintptr(unsafe.Pointer(&message)), 0, 0, 0)
		}
	}()
	return func() { close(done) }
}
