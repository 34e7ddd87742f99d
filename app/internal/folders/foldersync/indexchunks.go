package foldersync

import (
	"crypto/sha256"
	"slices"

	"zombiezen.com/go/sqlite"

	"hearth/relay/client"
)

// This file holds the part of the index that knows where chunks are stored.

// place is where the relay stores a chunk: an entry in format 1, and a range of a blob in format 2.
type place struct {
	seq            uint64
	blob           client.BlobID
	offset, length int64
}

// places returns the places of a chunk, oldest first.
func (x *index) places(h hash) (places []place, err error) {
	// The plus keeps SQLite from planning the query again for each value.
	sql := "SELECT 0, id, offset, length FROM pieces JOIN blobs ON number = blob WHERE hash = +? ORDER BY blob"
	if x.format() == format1 {
		sql = "SELECT seq, NULL, 0, 0 FROM chunks WHERE hash = ?"
	}
	err = x.query(sql, func(s *sqlite.Stmt) error {
		p := place{seq: uint64(s.ColumnInt64(0)), offset: s.ColumnInt64(2), length: s.ColumnInt64(3)}
		s.ColumnBytes(1, p.blob[:])
		places = append(places, p)
		return nil
	}, h[:])
	return places, err
}

// hasChunks reports whether all chunks of r exist. Those in known are taken to.
func (x *index) hasChunks(r record, known map[hash]bool) (bool, error) {
	for _, c := range r.Chunks {
		if known[c.Hash] {
			continue
		}
		places, err := x.places(c.Hash)
		if err != nil || len(places) == 0 {
			return false, err
		}
	}
	return true, nil
}

func (x *index) addChunk(h hash, seq uint64) error {
	return x.exec("INSERT OR IGNORE INTO chunks VALUES (?, ?)", h[:], seq)
}

// announce adds a blob, and reports whether it did. It ignores a known or retired one.
func (x *index) announce(a announcement) (bool, error) {
	err := x.exec("INSERT OR IGNORE INTO blobs (id, retired, announcement) VALUES (?, 0, ?)", a.ID[:], encode(a))
	if err != nil || x.conn.Changes() == 0 {
		return false, err
	}

	number := x.conn.LastInsertRowID()
	var offset int64
	for _, p := range a.Pieces {
		if err := x.exec("INSERT OR IGNORE INTO pieces VALUES (?, ?, ?, ?)", p.Hash[:], number, offset, p.Length); err != nil {
			return false, err
		}
		offset += int64(p.Length)
	}
	return true, nil
}

// blob returns the announcement of a blob, which has no pieces if the log lacks it.
func (x *index) blob(id client.BlobID) (a announcement, retired bool, err error) {
	a.ID = id
	err = x.query("SELECT announcement, retired FROM blobs WHERE id = ?", func(s *sqlite.Stmt) error {
		retired = s.ColumnBool(1)
		return readColumn(s, 0, &a)
	}, id[:])
	return a, retired, err
}

// liveBlobs returns the blobs that are announced and not retired, oldest first.
func (x *index) liveBlobs() (ids []client.BlobID, err error) {
	err = x.query("SELECT id FROM blobs WHERE NOT retired ORDER BY number", func(s *sqlite.Stmt) error {
		ids = append(ids, client.BlobID(columnBytes(s, 0)))
		return nil
	})
	return ids, err
}

// retire applies a retirement, unless a head would lose a chunk.
func (x *index) retire(ids []client.BlobID) error {
	if err := x.exec("SAVEPOINT retire"); err != nil {
		return err
	}

	var pieces []piece
	for _, id := range ids {
		a, _, err := x.blob(id)
		if err == nil {
			err = x.dropBlob(a)
		}
		if err != nil {
			return err
		}
		pieces = append(pieces, a.Pieces...)
	}

	gone := make(map[hash]bool)
	for _, p := range pieces {
		places, err := x.places(p.Hash)
		if err != nil {
			return err
		}
		if len(places) == 0 {
			gone[p.Hash] = true
		}
	}

	paths, err := x.filesNeeding(gone)
	if err != nil {
		return err
	}
	if len(paths) > 0 {
		return x.exec("ROLLBACK TO retire")
	}
	return x.exec("RELEASE retire")
}

func (x *index) dropBlob(a announcement) error {
	for _, p := range a.Pieces {
		if err := x.exec("DELETE FROM pieces WHERE hash = ? AND blob = (SELECT number FROM blobs WHERE id = ?)", p.Hash[:], a.ID[:]); err != nil {
			return err
		}
	}
	return x.exec("INSERT INTO blobs (id, retired) VALUES (?, 1) ON CONFLICT DO UPDATE SET retired = 1", a.ID[:])
}

// addUses records that a path has a version with the chunks of r.
func (x *index) addUses(r record) error {
	for _, c := range r.Chunks {
		if err := x.exec("INSERT OR IGNORE INTO uses VALUES (?, ?)", prefix(c.Hash), r.Path); err != nil {
			return err
		}
	}
	if x.format() == format2 && r.hasOldChunks() {
		return x.exec("INSERT OR IGNORE INTO old_sizes VALUES (?)", r.size())
	}
	return nil
}

// pathsUsing returns the paths that may have a version with a chunk. A negative limit returns all.
func (x *index) pathsUsing(h hash, limit int) (paths []string, err error) {
	err = x.query("SELECT path FROM uses WHERE prefix = +? LIMIT +?", func(s *sqlite.Stmt) error {
		paths = append(paths, s.ColumnText(0))
		return nil
	}, prefix(h), limit)
	return paths, err
}

// filesNeeding returns the paths whose heads have any of the chunks.
func (x *index) filesNeeding(chunks map[hash]bool) (paths []string, err error) {
	seen := make(map[string]bool)
	for h := range chunks {
		names, err := x.pathsUsing(h, -1)
		if err != nil {
			return nil, err
		}

		for _, name := range names {
			if seen[name] {
				continue
			}
			seen[name] = true

			f, err := x.file(name)
			if err != nil {
				return nil, err
			}
			if slices.ContainsFunc(f.head.Chunks, func(c chunk) bool { return chunks[c.Hash] }) {
				paths = append(paths, name)
			}
		}
	}
	return paths, nil
}

// chunking returns the format whose chunker splits files of a size. The versions that a move
// has copied keep their chunks, and a file must compare equal to its version.
func (x *index) chunking(size int64) (format, error) {
	f := x.format()
	if f == format1 || size <= minChunk1 {
		return f, nil
	}
	err := x.query("SELECT 1 FROM old_sizes WHERE size = ?", func(*sqlite.Stmt) error { f = format1; return nil }, size)
	return f, err
}

func (x *index) addList(chunks []chunk) error {
	data := encode(chunks)
	id := sha256.Sum256(data)
	return x.exec("INSERT OR IGNORE INTO lists VALUES (?, ?)", id[:], data)
}

func (x *index) list(id hash) (chunks []chunk, err error) {
	err = x.query("SELECT chunks FROM lists WHERE id = ?", func(s *sqlite.Stmt) error { return readColumn(s, 0, &chunks) }, id[:])
	return chunks, err
}

// isCurrent reports whether a head has the content of r, which is not empty.
func (x *index) isCurrent(r record) (bool, error) {
	paths, err := x.pathsUsing(r.Chunks[0].Hash, -1)
	for _, name := range paths {
		if f, err := x.file(name); err != nil || f.head.sameContent(r) {
			return err == nil, err
		}
	}
	return false, err
}
