//go:build !(x11 && linux)

package platform

// OnDisplayLost does nothing: without Xlib, a lost display does not end the process
// without a signal.
func OnDisplayLost(func()) {}
