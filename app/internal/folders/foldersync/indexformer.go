package foldersync

import "zombiezen.com/go/sqlite"

// This file holds the part of the index that remembers what a restore of the relay may have undone.

// namesakeID is the id, in SQL, of the rows of former_heads that hold a [keptNamesake].
const namesakeID = "x'00'"

func (x *index) addFormerHeads(heads []formerHead) error {
	return x.transaction(func() error {
		for _, h := range heads {
			id := h.head().id()
			if err := x.exec("INSERT OR IGNORE INTO former_heads VALUES (?, ?, ?)", h.head().Path, id[:], encode(h)); err != nil {
				return err
			}
		}
		return nil
	})
}

// missingHeads returns the former heads that the log lacks, and forgets the others. Deletions
// come last, as in a rename.
func (x *index) missingHeads() (missing []formerHead, err error) {
	var logged []int64
	var deletions []formerHead
	err = x.query("SELECT records, rowid FROM former_heads WHERE id != "+namesakeID+" ORDER BY path", func(s *sqlite.Stmt) error {
		var h formerHead
		if err := readColumn(s, 0, &h); err != nil {
			return err
		}

		f, err := x.file(h.head().Path)
		switch {
		case f.head.Vector.includes(h.head().Vector):
			logged = append(logged, s.ColumnInt64(1))
		case h.head().Kind == kindNone:
			deletions = append(deletions, h)
		default:
			missing = append(missing, h)
		}
		return err
	})

	missing = append(missing, deletions...)
	if err != nil || len(logged) == 0 {
		return missing, err
	}

	return missing, x.transaction(func() error {
		for _, row := range logged {
			if err := x.exec("DELETE FROM former_heads WHERE rowid = ?", row); err != nil {
				return err
			}
		}
		return nil
	})
}

// dropSettledHeads forgets the former heads that have lost against another version, and need no conflict
// copy any more. In an emptied log, they would win.
func (x *index) dropSettledHeads() error {
	heads, err := x.missingHeads()
	if err != nil {
		return err
	}

	return x.transaction(func() error {
		for _, h := range heads {
			versions, err := h.candidates(x)
			if id := h.head().id(); err == nil && len(versions) == 0 {
				err = x.exec("DELETE FROM former_heads WHERE path = ? AND id = ?", h.head().Path, id[:])
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// keptNamesakes returns the kept namesakes by path.
func (x *index) keptNamesakes() (map[string]*keptNamesake, error) {
	kept := make(map[string]*keptNamesake)
	err := x.query("SELECT path, records FROM former_heads WHERE id = "+namesakeID, func(s *sqlite.Stmt) error {
		k := new(keptNamesake)
		kept[s.ColumnText(0)] = k
		return readColumn(s, 1, k)
	})
	return kept, err
}

// setKeptNamesakes replaces all kept namesakes.
func (x *index) setKeptNamesakes(kept map[string]*keptNamesake) error {
	return x.transaction(func() error {
		if err := x.exec("DELETE FROM former_heads WHERE id = " + namesakeID); err != nil {
			return err
		}
		for name, k := range kept {
			if err := x.exec("INSERT INTO former_heads VALUES (?, "+namesakeID+", ?)", name, encode(*k)); err != nil {
				return err
			}
		}
		return nil
	})
}

// isEmptyWithout reports whether each current path below dir is among deleted.
func (x *index) isEmptyWithout(dir string, deleted map[string]bool) (bool, error) {
	empty := true
	err := x.queryRecords("SELECT head FROM files WHERE path > ? AND path < ? AND head IS NOT NULL", func(r record, _ *sqlite.Stmt) error {
		empty = empty && (r.Kind == kindNone || deleted[r.Path])
		return nil
	}, dir+"/", dir+"0") // '0' follows '/'
	return empty, err
}

// setRestored records whether a restore may have undone a move.
func (x *index) setRestored(restored bool) error {
	if err := x.exec("UPDATE folder SET restored = ?", restored); err != nil {
		return err
	}
	x.moveMayBeUndone = restored
	return nil
}

// earlierNames returns the streams from which the folder has moved, newest first.
func (x *index) earlierNames() []string {
	if x.start == nil {
		return nil
	}
	return x.start.From
}

// hasHeads reports whether the log holds any path.
func (x *index) hasHeads() (found bool, err error) {
	err = x.query("SELECT 1 FROM files WHERE head IS NOT NULL LIMIT 1", func(*sqlite.Stmt) error { found = true; return nil })
	return found, err
}

// isLogged reports whether the history holds exactly this version.
func (x *index) isLogged(r record) (bool, error) { return x.hasVersionID(r.Path, r.id()) }

func (x *index) hasVersionID(name string, id hash) (found bool, err error) {
	err = x.query("SELECT 1 FROM versions WHERE path = ? AND id = ?", func(*sqlite.Stmt) error { found = true; return nil }, name, id[:])
	return found, err
}
