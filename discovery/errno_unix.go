//go:build !windows

package discovery

import "syscall"

// addressInUse is the platform's EADDRINUSE.
const addressInUse = syscall.EADDRINUSE
