package store

import "sync"

// PieceSize is the capacity in bytes of a pooled chunk of Page.Wire. A few chunks fill a
// page, and package guard lets each be sent in one system call.
const PieceSize = 224 << 10

var chunkPool = sync.Pool{New: func() any { return new([PieceSize]byte) }}

// NewPiece returns an empty pooled chunk with capacity PieceSize.
func NewPiece() []byte { return chunkPool.Get().(*[PieceSize]byte)[:0] }

// Release returns the page's chunks to the pool; garbage collecting them would cost as
// much as reading the page. Call it at most once, and do not use Wire afterwards.
func (p *Page) Release() {
	for _, chunk := range p.Wire {
		if cap(chunk) == PieceSize {
			chunkPool.Put((*[PieceSize]byte)(chunk[:PieceSize]))
		}
	}
	p.Wire = nil
}
