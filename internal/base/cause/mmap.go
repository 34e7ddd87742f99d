package cause

import "errors"

// ErrNoMmap explains SQLITE_IOERR_SHMMAP, which SQLite calls a "disk I/O error". A database in WAL
// mode needs a shared memory mapping, and FUSE refuses that with direct I/O.
var ErrNoMmap = errors.New("the file system cannot map the database into memory (mmap): " +
	"keep the data on a plain local disk, not on a mergerfs pool or a network share")
