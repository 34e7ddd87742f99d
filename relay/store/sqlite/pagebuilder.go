package sqlite

import (
	"errors"
	"fmt"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
)

// pageBuilder adds entries to a page until it is full.
type pageBuilder struct {
	page     *store.Page
	entries  int // remaining number of entries
	bytes    int // remaining bytes of entry data
	full     bool
	lastSize int // encoded size of the last scanned entry
}

// newPageBuilder returns a builder for an empty page positioned at the reader's cursor.
func newPageBuilder(page *store.Page, req store.Read) *pageBuilder {
	return &pageBuilder{page: page, entries: req.Entries, bytes: req.Bytes, full: req.Entries <= 0}
}

// add copies as many entries as fit from body, the unread part of seg. final reports that
// no segment follows. An error describes corruption at page.Last+1.
func (b *pageBuilder) add(seg segmentRow, body []byte, final bool) error {
	for len(body) > 0 && !b.full {
		size, count, err := b.scan(body, b.available())
		if err != nil {
			b.page.Last += uint64(count) // locates the error; the page is discarded
			return err
		}
		if count > 0 {
			b.put(body[:size], final || b.full)
			b.advance(body[:size], count)
		}
		body = body[size:]
	}
	if len(body) == 0 && b.page.Last != seg.last() {
		return errors.New("segment does not match its recorded count")
	}
	return nil
}

// advance updates the page's count and cursor for the entries in body.
func (b *pageBuilder) advance(body []byte, entries int) {
	e, _, _ := protocol.DecodeEntry(body[len(body)-b.lastSize:]) // validated by scan
	b.page.Count += entries
	b.page.Last, b.page.Link = e.Seq, e.Link
}

// available returns the free bytes in the page's last chunk, or in a new one if that is
// full.
func (b *pageBuilder) available() int {
	if n := len(b.page.Wire); n > 0 {
		chunk := b.page.Wire[n-1]
		if free := cap(chunk) - len(chunk); free > 0 {
			return free
		}
	}
	return store.PieceSize
}

// scan measures the leading entries of body that fit the page's limits and maxSize bytes.
// The first entry may exceed maxSize.
func (b *pageBuilder) scan(body []byte, maxSize int) (size, count int, err error) {
	for size < len(body) {
		e, err := protocol.SkipEntry(body[size:])
		if err != nil {
			return size, count, err
		}
		if want := b.page.Last + uint64(count) + 1; e.Seq != want {
			return size, count, fmt.Errorf("entry has position %d, expected %d", e.Seq, want)
		}
		if e.Data > b.bytes && b.page.Count+count > 0 {
			b.full = true
			break
		}
		if size+e.Size > maxSize && count > 0 {
			break
		}
		size += e.Size
		b.lastSize = e.Size
		count++
		b.bytes -= e.Data
		b.entries--
		if b.entries == 0 {
			b.full = true
			break
		}
	}
	return size, count, nil
}

// put appends whole entries to the page. last reports that no more follow.
func (b *pageBuilder) put(entries []byte, last bool) {
	if n := len(b.page.Wire); n > 0 {
		if chunk := &b.page.Wire[n-1]; len(entries) <= cap(*chunk)-len(*chunk) {
			*chunk = append(*chunk, entries...)
			return
		}
	}
	var chunk []byte
	if len(entries) > store.PieceSize || last && len(entries) <= store.PieceSize/4 {
		chunk = slices.Clip(slices.Clone(entries)) // exact size, not pooled
	} else {
		chunk = append(store.NewPiece(), entries...)
	}
	b.page.Wire = append(b.page.Wire, chunk)
}

// skipTo returns the entry at seq and the bytes after it, without decoding earlier
// entries. An error describes corruption.
func (r segmentRow) skipTo(body []byte, seq uint64) (e protocol.Entry, rest []byte, err error) {
	for at := r.first; at < seq; at++ {
		info, err := protocol.SkipEntry(body)
		if err != nil {
			return e, nil, err
		}
		if info.Seq != at {
			return e, nil, fmt.Errorf("entry has position %d, expected %d", info.Seq, at)
		}
		body = body[info.Size:]
	}
	e, rest, err = protocol.DecodeEntry(body)
	if err == nil && e.Seq != seq {
		err = fmt.Errorf("entry has position %d, expected %d", e.Seq, seq)
	}
	return e, rest, err
}

// columnNoCopy returns a column's bytes in SQLite's memory. They are read-only and valid
// until the statement's next step.
func columnNoCopy(stmt *sqlite.Stmt, column int) []byte {
	return new(borrowedBytes).read(stmt, column)
}

// borrowedBytes is an io.Writer that retains its argument without copying.
type borrowedBytes []byte

// read is like columnNoCopy, but saves a loop one allocation for each row.
func (b *borrowedBytes) read(stmt *sqlite.Stmt, column int) []byte {
	*b = nil
	_, _ = stmt.ColumnReader(column).WriteTo(b) // makes a single Write call, or none for an empty column
	return *b
}

func (b *borrowedBytes) Write(p []byte) (int, error) {
	*b = p
	return len(p), nil
}
