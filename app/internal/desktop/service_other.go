//go:build !headless && !linux

package desktop

import "context"

// startUserService returns false: Hearth ships a service only for Linux.
func startUserService(context.Context) bool { return false }
