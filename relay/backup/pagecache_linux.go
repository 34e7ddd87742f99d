package backup

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropPageCache asks the kernel to evict f from the page cache.
func dropPageCache(f *os.File) {
	// Best effort: on failure, reads are served from the cache.
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
}
