//go:build x11 && linux && !ci

package platform

/*
#cgo pkg-config: x11
#include <X11/Xatom.h>
#include <X11/Xlib.h>

// hearthRootNumber returns one number of a property of the root window, or 0.
static long hearthRootNumber(void *display, int workArea, long index) {
	Atom name = XInternAtom(display, workArea ? "_NET_WORKAREA" : "_NET_CURRENT_DESKTOP", False), type;
	unsigned long count = 0, rest;
	unsigned char *data = NULL;
	int format = 0;

	XGetWindowProperty(display, XDefaultRootWindow(display), name, 0, 1024, False, XA_CARDINAL, &type, &format, &count, &rest, &data);
	long number = format == 32 && (unsigned long)index < count ? ((long *)data)[index] : 0;
	XFree(data);
	return number;
}
*/
import "C"

import (
	"image"
	"unsafe"

	"github.com/go-gl/glfw/v3.4/glfw"
)

// sharedWorkArea returns X11's one work area for all monitors. It is empty without a window manager.
func sharedWorkArea() image.Rectangle {
	display := unsafe.Pointer(glfw.GetX11Display())
	desktop := C.hearthRootNumber(display, 0, 0)
	number := func(i C.long) int { return int(C.hearthRootNumber(display, 1, 4*desktop+i)) }
	return image.Rect(0, 0, number(2), number(3)).Add(image.Pt(number(0), number(1)))
}
