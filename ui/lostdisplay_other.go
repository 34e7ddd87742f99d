//go:build !(x11 && linux)

package ui

// onDisplayLost does nothing: without Xlib, a lost display does not end the process without a signal.
func onDisplayLost(func()) {}
