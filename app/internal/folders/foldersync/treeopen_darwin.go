package foldersync

import "syscall"

// isOpenForWriting reports whether a process of this account is known to have a file open for
// writing. The answer can be a second old. It misses a mapped file whose descriptor is closed.
func (t *tree) isOpenForWriting(at location) bool {
	stat := at.info.Sys().(*syscall.Stat_t)
	return t.writers.Has(uint32(stat.Dev), stat.Ino)
}

// hidesWriters reports whether a file belongs to another account, whose processes isOpenForWriting misses.
func (*tree) hidesWriters(at location) bool { return !isOwn(at.info) }
