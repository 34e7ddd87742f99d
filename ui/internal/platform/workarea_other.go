//go:build !(x11 && linux) && !ci

package platform

import "image"

// sharedWorkArea returns an empty rectangle: only the build for X11 links Xlib.
func sharedWorkArea() image.Rectangle { return image.Rectangle{} }
