package sqlite

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"

	"zombiezen.com/go/sqlite"

	"hearth/relay/admin"
)

const (
	// headerPageCount is the offset of the file's size in pages. If it is 0, SQLite uses the real size.
	headerPageCount = 28

	// pageSize is the size in bytes that [initialize] sets.
	pageSize = 4096
)

// countPages returns the pages of a database as its header counts them, and as its size does.
func countPages(path string) (stored, actual int64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, 0, err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return 0, 0, err
	}

	// SQLite must not open an empty database, because it would delete the WAL.
	var header [headerSize]byte
	if _, err := io.ReadFull(f, header[:]); err != nil {
		return 0, 0, fmt.Errorf("%w: cannot read its header: %w", admin.ErrRestoreOnly, err)
	}

	actual = info.Size() / pageSize
	return cmp.Or(int64(binary.BigEndian.Uint32(header[headerPageCount:])), actual), actual, nil
}

// extent is what only grows in a database. A field is 0 if it is unreadable.
type extent struct {
	pages        int64
	heads, times float64 // sums over the streams
}

func readExtent(uri string) (e extent) {
	f := new(damagedFile)
	if f.connect(uri) != nil {
		return e
	}
	defer f.conn.Close()

	_, _ = f.query("PRAGMA page_count", func(row *sqlite.Stmt) error {
		e.pages = row.ColumnInt64(0)
		return nil
	})
	_, _ = f.query("SELECT total(head), total(written_at) FROM stream", func(row *sqlite.Stmt) error {
		e.heads = row.ColumnFloat(0)
		e.times = row.ColumnFloat(1)
		return nil
	})
	return e
}

// hasOutdatedWAL reports whether a database is ahead of its WAL, as after a file-by-file copy. Each
// sign needs two values that agree, so that one flipped bit cannot discard a valid WAL. sized reports
// whether the file has the size that its header states.
func hasOutdatedWAL(path string, sized bool) bool {
	alone := readExtent("file:" + url.PathEscape(path) + "?immutable=1")
	withWAL := readExtent(readOnlyURI(path))

	longer := sized && withWAL.pages > 0 && alone.pages > withWAL.pages
	later := withWAL.heads > 0 && alone.heads > withWAL.heads && alone.times > withWAL.times
	return longer || later
}

// switchToCopy makes f a copy at the path to, whose header has no page count.
func (f *damagedFile) switchToCopy(to string) error {
	from := f.path
	f.path = to
	f.isCopy = true

	removeCopy(to) // an interrupted repair may have left it
	err := copyPages(from, to)
	if err == nil && !f.skipsWAL {
		err = copyPages(from+walSuffix, to+walSuffix)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	file, err := os.OpenFile(to, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(make([]byte, 4), headerPageCount)
	return errors.Join(err, file.Close())
}

// copyPages copies a file. A page that the disk cannot read becomes zeros.
func copyPages(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()

	info, err := in.Stat()
	if err != nil {
		return err
	}
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}

	out := bufio.NewWriterSize(file, readChunkSize)
	buffer := make([]byte, pageSize)
	for offset := int64(0); offset < info.Size() && err == nil; offset += pageSize {
		page := buffer[:min(pageSize, info.Size()-offset)]
		if _, err := in.ReadAt(page, offset); err != nil {
			clear(page)
		}
		_, err = out.Write(page)
	}

	flushErr := out.Flush() // it repeats the error of a write
	return errors.Join(flushErr, file.Close())
}

func removeCopy(path string) {
	for _, suffix := range []string{"", walSuffix, "-shm"} {
		_ = os.Remove(path + suffix) // the caller deletes the folder, or the next repair tries again
	}
}
