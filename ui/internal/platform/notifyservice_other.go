//go:build !linux && !windows

package platform

// checkNotifyService is implemented only on Linux.
func checkNotifyService() error { return nil }
