package foldersync

import (
	"errors"

	"zombiezen.com/go/sqlite"
)

// pending visits each path whose head differs from its base.
func (x *index) pending(visit func(name string, f fileState)) error {
	return x.pendingExcept(func(string) bool { return false }, visit)
}

// pendingExcept is like pending, but saves decoding the paths that skip matches.
func (x *index) pendingExcept(skip func(name string) bool, visit func(name string, f fileState)) error {
	return x.pendingBelow(".", skip, visit)
}

// pendingBelow is like pendingExcept, for the paths below dir.
func (x *index) pendingBelow(dir string, skip func(name string) bool, visit func(name string, f fileState)) error {
	from, to := dir+"/", dir+"0" // '0' follows '/'
	if dir == "." {
		from, to = "", "\xff"
	}

	return x.query("SELECT path, head, base FROM files INDEXED BY pending WHERE head IS NOT base AND path >= ? AND path < ?", func(s *sqlite.Stmt) error {
		name := s.ColumnText(0)
		if skip(name) {
			return nil
		}

		var f fileState
		if err := errors.Join(readColumn(s, 1, &f.head), readColumn(s, 2, &f.base)); err != nil {
			return err
		}
		visit(name, f)
		return nil
	}, from, to)
}
