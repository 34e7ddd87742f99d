package foldersync

import (
	"os"
	"path"
)

// treeParent keeps the parent of the last path open, because a root opens every directory of a path
// for each call. It is only for temporary files: the user may move the directory meanwhile.
type treeParent struct {
	root     *os.Root
	dir      *os.Root // nil if none is open
	diskPath string   // dir as it is spelled on the disk
}

// resolve returns a root, and the name that a path on disk has in it.
func (p *treeParent) resolve(disk string) (root *os.Root, name string) {
	if p.dir == nil || p.diskPath != path.Dir(disk) {
		p.close()
		p.diskPath = path.Dir(disk)
		p.dir, _ = p.root.OpenRoot(p.diskPath) // the caller meets the same error
	}

	if p.dir == nil {
		return p.root, disk
	}
	return p.dir, path.Base(disk)
}

func (p *treeParent) close() {
	if p.dir != nil {
		_ = p.dir.Close() // nothing was written
		p.dir = nil
	}
}
