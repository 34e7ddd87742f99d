package foldersync

import (
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"zombiezen.com/go/sqlite"
)

func (x *index) file(name string) (f fileState, err error) {
	const sql = "SELECT head, base, stamp, executable, modified, private, inode, taken, withheld, change, change_sent, head IS base FROM files WHERE path = ?"
	err = x.query(sql, func(s *sqlite.Stmt) error {
		err := readColumn(s, 0, &f.head)
		if s.ColumnBool(11) { // decoding takes half of the time, and most bases are their heads
			f.base = f.head
		} else {
			err = errors.Join(err, readColumn(s, 1, &f.base))
		}

		f.stamp = stamp(s.ColumnInt64(2))
		f.executable = s.ColumnBool(3)
		f.access = parseAccess(s.ColumnText(5))
		f.upgraded = s.ColumnIsNull(5)
		f.modified = s.ColumnInt64(4)
		f.inode = inodeID(s.ColumnInt64(6))
		f.taken = fs.FileMode(s.ColumnInt(7))
		f.withheld = fs.FileMode(s.ColumnInt(8))
		f.change = privacy(s.ColumnInt(9))
		f.isSent = s.ColumnBool(10)
		return err
	}, name)
	return f, err
}

// saveBases stores all fields but head in one transaction.
func (x *index) saveBases(files []fileState) error {
	if len(files) == 0 {
		return nil
	}

	const sql = `INSERT INTO files (path, base, stamp, executable, modified, private, inode, taken, withheld, change, change_sent)
		VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)
		ON CONFLICT DO UPDATE SET base = ?2, stamp = ?3, executable = ?4, modified = ?5, private = ?6,
			inode = ?7, taken = ?8, withheld = ?9, change = ?10, change_sent = ?11`
	return x.transaction(func() error {
		for _, f := range files {
			args := []any{f.base.Path, encode(f.base), nil, nil, f.modified, storedAccess[f.access], f.inode, f.taken, f.withheld, f.change, f.isSent}
			if f.base.Kind != kindNone {
				args[2], args[3] = f.stamp, f.executable
			}
			if f.upgraded && f.access == privacyUnknown {
				args[5] = nil
			}
			if err := x.exec(sql, args...); err != nil {
				return err
			}
		}
		return nil
	})
}

// listBases returns the sorted paths that have a base, and the total size of the bases in bytes.
func (x *index) listBases() (names []string, size int64, err error) {
	err = x.queryRecords("SELECT base FROM files WHERE base IS NOT NULL ORDER BY path", func(base record, _ *sqlite.Stmt) error {
		names = append(names, base.Path)
		size += base.size()
		return nil
	})
	return names, size, err
}

// dropBases forgets that the paths existed locally.
func (x *index) dropBases(names []string) error {
	return x.transaction(func() error {
		for _, name := range names {
			if err := x.exec("UPDATE files SET base = NULL, stamp = NULL, executable = NULL, taken = 0, change = 0 WHERE path = ?", name); err != nil {
				return err
			}
		}
		return nil
	})
}

// stamps returns the stamps of the paths within dir that existed at the last sync.
func (x *index) stamps(dir string) (map[string]stamp, error) {
	from, to := dir, dir+"0" // '0' follows '/'
	if dir == "." {
		from, to = "", "\xff"
	}
	stamps := make(map[string]stamp)
	err := x.query("SELECT path, stamp FROM files WHERE path >= ? AND path < ? AND stamp IS NOT NULL", func(s *sqlite.Stmt) error {
		if name := s.ColumnText(0); within(name, dir) {
			stamps[name] = stamp(s.ColumnInt64(1))
		}
		return nil
	}, from, to)
	return stamps, err
}

// unseen returns the sorted paths that exist here and have [inodeUnseen].
func (x *index) unseen() (names []string, err error) {
	err = x.query("SELECT path FROM files INDEXED BY unseen WHERE inode = 0 AND stamp IS NOT NULL ORDER BY path",
		func(s *sqlite.Stmt) error { names = append(names, s.ColumnText(0)); return nil })
	return names, err
}

func (x *index) conflicts() (names []string, err error) {
	err = x.query("SELECT path FROM files INDEXED BY conflicts WHERE stamp IS NOT NULL AND instr(path, '"+conflictTag+"') ORDER BY path",
		func(s *sqlite.Stmt) error { names = append(names, s.ColumnText(0)); return nil })

	// A directory that is a conflict copy counts once.
	return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(path.Base(name), conflictTag) }), err
}
