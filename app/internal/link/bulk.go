package link

import (
	"io"
	"time"
)

// maxFillDelay is the time after which a [fillingBody] stops waiting for further records.
const maxFillDelay = 2 * time.Millisecond

// fillingBody joins the reads of a large response. A TLS connection returns 16 KiB at a time,
// and passing each on costs a system call here and another in the app.
type fillingBody struct{ io.ReadCloser }

func (b fillingBody) Read(p []byte) (filled int, err error) {
	start := time.Now()
	for {
		n, err := b.ReadCloser.Read(p[filled:])
		filled += n
		if err != nil || filled == len(p) || time.Since(start) > maxFillDelay {
			return filled, err
		}
	}
}
