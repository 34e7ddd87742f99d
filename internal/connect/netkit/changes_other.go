//go:build !linux

package netkit

// Changes tells a poll whether it must read the network configuration again. Only Linux can rule that out.
type Changes struct{}

// Pending always reports true.
func (*Changes) Pending() bool { return true }

// Close does nothing.
func (*Changes) Close() {}
