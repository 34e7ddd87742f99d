//go:build unix && !linux

package diskspace

import "golang.org/x/sys/unix"

// blockSize returns the unit of the block counts, in bytes.
func blockSize(s *unix.Statfs_t) uint64 { return uint64(s.Bsize) }
