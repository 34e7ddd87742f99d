//go:build x11 && linux

package platform

/*
#cgo pkg-config: x11
#include <X11/Xlib.h>

extern void hearthDisplayLost(void);

static int hearthOnIOError(Display *display) {
	hearthDisplayLost();
	return 0; // Xlib ends the program now
}

static void hearthWatchDisplay(void) { XSetIOErrorHandler(hearthOnIOError); }
*/
import "C"

import "sync/atomic"

var displayLost atomic.Pointer[func()]

// OnDisplayLost registers a function to run before Xlib exits the process on a lost display
// connection, such as at logout. No other cleanup runs in that case.
func OnDisplayLost(do func()) {
	displayLost.Store(&do)
	C.hearthWatchDisplay()
}

//export hearthDisplayLost
func hearthDisplayLost() { (*displayLost.Load())() }
