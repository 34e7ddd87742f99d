package backup

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"

	"hearth/internal/base/durable"
)

// Windows reports the limit of FAT32 as a full disk.
func TestLimitOfFAT32(t *testing.T) {
	for _, c := range []struct {
		size  uint64
		cause error
		want  error
	}{
		{maxFAT32, syscall.EFBIG, syscall.EFBIG},
		{maxFAT32 - 99, syscall.ENOSPC, syscall.EFBIG},
		{maxFAT32 - 100, syscall.ENOSPC, syscall.ENOSPC},
		{maxFAT32 + 1, syscall.ENOSPC, syscall.ENOSPC},
		{maxFAT32, syscall.EIO, syscall.EIO},
	} {
		f := partFile{file: os.Stdin, size: c.size}
		err := f.explain(c.cause, 100)
		named := strings.Contains(err.Error(), "4 GiB, as on FAT32") && !durable.DiskFull(err)
		if !errors.Is(err, c.want) || named != errors.Is(c.want, syscall.EFBIG) {
			t.Errorf("%v after %d bytes: got %v", c.cause, c.size, err)
		}
	}
}
