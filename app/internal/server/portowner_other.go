//go:build !linux

package server

// portOwner returns "": the lookup is implemented only on Linux.
func portOwner(uint16) string { return "" }
