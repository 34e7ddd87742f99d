package procinfo

import (
	"encoding/binary"
	"time"
)

// files are described by a vnode_fdinfo.
var files = kind{descriptorType: 1, flavor: 1, size: 176}

// The offsets in a vnode_fdinfo.
const (
	openFlagsOffset = 0  // fi_openflags
	deviceOffset    = 24 // vst_dev
	inodeOffset     = 32 // vst_ino
)

const flagWrite = 2 // FWRITE

// snapshotLifetime is how long [Writers] can miss a file that has just been opened. A snapshot
// takes a system call for each open file of the account, which is too many to repeat for each file.
const snapshotLifetime = time.Second

type fileID struct {
	device uint32
	inode  uint64
}

// Writers reports which files this account's processes have open for writing. It takes a snapshot
// on first use, and again once that snapshot is a second old. The zero value is ready
// for use by one goroutine.
type Writers struct {
	files map[fileID]bool
	taken time.Time
}

// Has reports whether a file is known to be open for writing. If the system does not tell, no file is.
func (w *Writers) Has(device uint32, inode uint64) bool {
	if time.Since(w.taken) >= snapshotLifetime {
		w.files = writableFiles()
		w.taken = time.Now()
	}
	return w.files[fileID{device: device, inode: inode}]
}

// writableFiles returns the files that are known to be open for writing.
func writableFiles() map[fileID]bool {
	pids, err := processes()
	if err != nil {
		return nil
	}

	writable := make(map[fileID]bool)
	for _, pid := range pids {
		for file := range describe(pid, files) {
			if binary.LittleEndian.Uint32(file[openFlagsOffset:])&flagWrite == 0 {
				continue
			}
			device := binary.LittleEndian.Uint32(file[deviceOffset:])
			inode := binary.LittleEndian.Uint64(file[inodeOffset:])
			writable[fileID{device: device, inode: inode}] = true
		}
	}
	return writable
}
