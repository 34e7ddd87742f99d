// Package rottest damages the database of a stopped relay, as a worn disk does.
package rottest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"slices"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"
)

// FlipSegment flips a bit in the segment that holds a position of a stream, or in its last segment
// if the position is beyond the head.
func FlipSegment(path, stream string, position int) (err error) {
	conn, err := sqlite.OpenConn(path, sqlite.OpenReadWrite)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()

	find := conn.Prep("SELECT max(run.id) FROM run, stream WHERE stream.name = ? AND run.id BETWEEN key << 38 AND (key << 38) + ?")
	find.BindText(1, stream)
	find.BindInt64(2, int64(position))
	id, err := sqlitex.ResultInt64(find)
	if err != nil {
		return err
	}

	body, err := conn.OpenBlob("", "run", "body", id, true) // it runs no triggers
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, body.Close()) }()

	data, err := io.ReadAll(body)
	if err != nil {
		return err
	}
	data[len(data)/2] ^= 1

	if _, err := body.Seek(0, io.SeekStart); err != nil {
		return err
	}
	_, err = body.Write(data)
	return err
}

// ZeroRoot fills the root page of a table or an index with zeros.
func ZeroRoot(path, name string) error {
	conn, err := sqlite.OpenConn(path, sqlite.OpenReadWrite)
	if err != nil {
		return err
	}

	find := conn.Prep("SELECT rootpage FROM sqlite_schema WHERE name = ?")
	find.BindText(1, name)
	page, pageErr := sqlitex.ResultInt64(find)
	size, sizeErr := sqlitex.ResultInt64(conn.Prep("PRAGMA page_size"))
	closeErr := conn.Close()
	if err := errors.Join(pageErr, sizeErr, closeErr); err != nil {
		return err
	}

	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(make([]byte, size), (page-1)*size)
	return errors.Join(err, f.Close())
}

// ZeroPage fills each page that holds mark with zeros.
func ZeroPage(path, mark string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	size := int(binary.BigEndian.Uint16(data[16:])) // from SQLite's header
	for page := range slices.Chunk(data, size) {
		if bytes.Contains(page, []byte(mark)) {
			clear(page)
		}
	}
	return os.WriteFile(path, data, 0o600)
}
