package reflex

import (
	"bytes"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Page is a page of events. The caller must Release it after use.
type Page struct {
	// Pieces holds a JSON array of envelopes, oldest first, in chunks sized for one write
	// each.
	Pieces [][]byte
	Count  int // number of envelopes

	// Next is the position after which more events may follow; 0 on the last page.
	Next uint64

	// Earlier is the position before which more events may exist; 0 if none. It is set
	// only for Query.Last.
	Earlier uint64

	Cursor *protocol.Cursor // the last scanned position; nil if the stream does not exist
	Reset  string           // why reading restarted at the beginning, if it did
}

// Release returns the page's memory to the pool.
func (p *Page) Release() {
	wire := store.Page{Wire: p.Pieces}
	wire.Release()
	p.Pieces = nil
}

// MaxPage is the peak memory needed to build a page, in bytes, including read buffers. A
// single larger event exceeds it.
const MaxPage = maxPage + 2*store.PieceSize

// pageBuilder builds a JSON array of envelopes, copying each only once.
type pageBuilder struct {
	pieces [][]byte
	count  int
	bytes  int
}

// full reports whether e would exceed the page size. The first envelope always fits.
func (b *pageBuilder) full(e renderedEntry) bool { return b.count > 0 && b.bytes+e.size() > maxPage }

func (b *pageBuilder) add(e renderedEntry) {
	size := len("[") + e.size() + len("]")
	n := len(b.pieces) - 1
	if n < 0 || cap(b.pieces[n])-len(b.pieces[n]) < size {
		var piece []byte
		if size > store.PieceSize {
			piece = make([]byte, 0, size)
		} else {
			piece = store.NewPiece()
		}
		b.pieces = append(b.pieces, piece)
		n++
	}
	separator := byte(',')
	if b.count == 0 {
		separator = '['
	}
	b.pieces[n] = e.append(append(b.pieces[n], separator))
	b.count++
	b.bytes += e.size()
}

// finish closes the array and returns its chunks. It copies a mostly empty last chunk out
// of the pool, because a slow client may hold it for a long time.
func (b *pageBuilder) finish() [][]byte {
	if b.count == 0 {
		return [][]byte{[]byte("[]")}
	}
	n := len(b.pieces) - 1
	b.pieces[n] = append(b.pieces[n], ']')
	if len(b.pieces[n]) <= store.PieceSize/4 {
		large := store.Page{Wire: [][]byte{b.pieces[n]}}
		b.pieces[n] = bytes.Clone(b.pieces[n])
		large.Release()
	}
	return b.pieces
}
