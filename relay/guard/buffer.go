package guard

import (
	"math/bits"
	"sync"
)

// Body buffers are pooled. Otherwise zeroing and garbage collection take a third of the
// time of a 100-entry append.
const (
	minSizeClass = 10 // 1 KiB; smaller allocations are cheap
	maxSizeClass = 21 // 2 MiB; larger bodies are too rare to retain memory for
)

// bufferPools is indexed by size class.
var bufferPools [maxSizeClass + 1]sync.Pool

// buffer is pooled memory for one body.
type buffer struct {
	memory []byte
	class  int // index in bufferPools
}

// sizeClass returns log2(n), rounded up, and whether that size is pooled.
func sizeClass(n int64) (p int, ok bool) {
	p = bits.Len64(uint64(n - 1))
	return p, n > 1<<minSizeClass && p <= maxSizeClass
}

// bufferSize returns how much memory a body of n bytes takes.
func bufferSize(n int64) int64 {
	if p, ok := sizeClass(n); ok {
		return 1 << p
	}
	return n
}

// newBuffer returns a pooled buffer for n bytes, or nil if n is negative or not a pooled
// size.
func newBuffer(n int64) *buffer {
	p, ok := sizeClass(n)
	if !ok {
		return nil
	}
	if b, ok := bufferPools[p].Get().(*buffer); ok {
		return b
	}
	return &buffer{memory: make([]byte, 1<<p), class: p}
}

// bytes returns an empty slice with capacity n. It allocates if b is nil.
func (b *buffer) bytes(n int64) []byte {
	if b == nil {
		return make([]byte, 0, max(n, 0))
	}
	return b.memory[:0:n]
}

// free returns the buffer to its pool.
func (b *buffer) free() {
	if b != nil {
		bufferPools[b.class].Put(b)
	}
}
