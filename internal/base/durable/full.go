package durable

import (
	"errors"
	"runtime"
	"syscall"
)

// Windows has its own codes for a full disk, which do not match ENOSPC.
const (
	windowsHandleDiskFull = syscall.Errno(39)
	windowsDiskFull       = syscall.Errno(112)
	windowsQuotaExceeded  = syscall.Errno(1295)
)

// DiskFull reports whether err comes from a full disk or an exhausted quota.
func DiskFull(err error) bool {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return true
	}
	return runtime.GOOS == "windows" && (errors.Is(err, windowsDiskFull) || errors.Is(err, windowsHandleDiskFull) || errors.Is(err, windowsQuotaExceeded))
}
