package diskspace

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestBlockSize(t *testing.T) {
	for _, s := range []unix.Statfs_t{{Bsize: 1 << 20, Frsize: 4096}, {Bsize: 4096}} {
		if got := blockSize(&s); got != 4096 {
			t.Errorf("Bsize %d and Frsize %d: got %d, want 4096", s.Bsize, s.Frsize, got)
		}
	}
}
