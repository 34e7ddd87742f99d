package diskspace

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// blockSize returns the unit of the block counts, in bytes. On Linux, Bsize is only the preferred
// size of a transfer, which is 256 times larger on virtiofs.
func blockSize(s *unix.Statfs_t) uint64 { return uint64(cmp.Or(s.Frsize, s.Bsize)) }
