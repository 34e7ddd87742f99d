package link

import (
	"io"
	"sync"
	"time"
)

const (
	// largeBody is the size in bytes above which a body counts as a transfer.
	largeBody = 32 << 10

	// bufferSize is the size of the buffer that copies a response.
	bufferSize = 256 << 10

	// maxFillDelay is the time after which a [fillingBody] starts no further read.
	maxFillDelay = 2 * time.Millisecond
)

var buffers = bufferPool{sync.Pool{New: func() any { return new([bufferSize]byte) }}}

// bufferPool implements [httputil.BufferPool].
type bufferPool struct{ pool sync.Pool }

func (p *bufferPool) Get() []byte  { return p.pool.Get().(*[bufferSize]byte)[:] }
func (p *bufferPool) Put(b []byte) { p.pool.Put((*[bufferSize]byte)(b)) }

// fillingBody joins the reads of a large response. A TLS connection returns 16 KiB at a time,
// and passing each on costs a system call here and another in the app.
type fillingBody struct{ io.ReadCloser }

func (b fillingBody) Read(p []byte) (int, error) {
	filled := 0
	start := time.Now()
	for {
		n, err := b.ReadCloser.Read(p[filled:])
		filled += n
		if err != nil || filled == len(p) || time.Since(start) > maxFillDelay {
			return filled, err
		}
	}
}
