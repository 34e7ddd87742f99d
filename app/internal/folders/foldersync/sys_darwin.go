package foldersync

import (
	"errors"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"hearth/internal/base/durable"
)

func changeTime(info fs.FileInfo) int64 { return info.Sys().(*syscall.Stat_t).Ctimespec.Nano() }

func fileSystemID(info fs.FileInfo) uint64 { return uint64(info.Sys().(*syscall.Stat_t).Dev) }

func syncFileSystem(*os.Root) bool { return false }

func startWriteback(*os.File, int64, int64) {}

func isMountRoot(string) bool { return false }

func isTrustedType(stat *unix.Statfs_t) bool {
	return unix.ByteSliceToString(stat.Fstypename[:]) == "apfs"
}

func renameAt(fromDir int, from string, toDir int, to string, mode renameMode) error {
	if mode == renameExchange {
		return unix.RenameatxNp(fromDir, from, toDir, to, unix.RENAME_SWAP)
	}
	return unix.RenameatxNp(fromDir, from, toDir, to, unix.RENAME_EXCL)
}

// newFlusher relies on F_FULLFSYNC, which also flushes what earlier calls of fsync have sent to the drive.
func newFlusher() *flusher { return &flusher{fsync: fsync, flushDrive: durable.SyncFolder} }

func fsync(file *os.File) error {
	for {
		if err := syscall.Fsync(int(file.Fd())); !errors.Is(err, syscall.EINTR) {
			return os.NewSyscallError("fsync", err)
		}
	}
}
