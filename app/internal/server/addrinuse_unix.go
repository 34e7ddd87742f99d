//go:build !windows

package server

import "syscall"

// errAddrInUse is the platform's "address already in use" error.
const errAddrInUse = syscall.EADDRINUSE
