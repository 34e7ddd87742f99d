//go:build unix

package guard

import (
	"math"
	"syscall"
)

// descriptorLimit returns the number of file descriptors that the process may open. Go
// raises the soft limit to the hard limit at startup.
func descriptorLimit() uint64 {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return math.MaxUint64
	}
	return uint64(limit.Cur)
}
