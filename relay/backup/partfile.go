package backup

import (
	"errors"
	"fmt"
	"hash"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
)

const (
	// syncBytes is the amount written between syncs. It is small because other syncs on
	// the same disk wait for this data.
	syncBytes = 1 << 20

	// maxFAT32 is the size of the largest file on FAT32, in bytes.
	maxFAT32 = 1<<32 - 1

	windowsFileTooLarge = syscall.Errno(223)
)

// partFile is the file of a backup in progress. It syncs incrementally and keeps its data out of
// the page cache, which other files need more.
type partFile struct {
	file        *os.File
	budget      *budget
	hash        hash.Hash // of the written bytes
	incremental bool
	size        uint64
	dirty       int // bytes since the last sync
}

func (f *partFile) Write(p []byte) (int, error) {
	if err := f.budget.take(len(p)); err != nil {
		return 0, err
	}

	n, err := f.file.Write(p)
	f.hash.Write(p[:n])
	f.size += uint64(n)
	f.dirty += n
	if err != nil {
		return n, f.explain(err, len(p)-n)
	}

	if f.dirty >= syncBytes {
		err = f.flush()
	}
	return n, err
}

// flush syncs the file and evicts it from the page cache.
func (f *partFile) flush() error {
	f.dirty = 0
	if err := f.file.Sync(); err != nil {
		return err
	}
	dropPageCache(f.file)
	return nil
}

// explain replaces the error of a write if a limit on the file's size has caused it. Windows
// reports the limit of FAT32 as a full disk, but deleting backups would not help.
func (f *partFile) explain(err error, unwritten int) error {
	tooLarge := errors.Is(err, syscall.EFBIG) || runtime.GOOS == "windows" && errors.Is(err, windowsFileTooLarge)
	atFAT32 := f.size <= maxFAT32 && f.size+uint64(unwritten) > maxFAT32

	var limit string
	switch {
	case atFAT32 && (tooLarge || durable.DiskFull(err)):
		limit = "4 GiB, as on FAT32"
	case tooLarge:
		limit = humanize.IBytes(f.size)
	default:
		return err
	}

	advice := "back up with --incremental, which writes smaller files, or to a disk without that limit"
	if f.incremental {
		advice = "even with --incremental, this one needs a disk without that limit"
	}
	message := fmt.Sprintf("the backup is too large for %s, where a file can have at most %s: %s", filepath.Dir(f.file.Name()), limit, advice)
	return cause.Reword(syscall.EFBIG, message) // the same cause on every system
}
