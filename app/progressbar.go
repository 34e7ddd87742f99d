package main

import (
	"fmt"
	"io"
	"os"
	"time"
)

// redrawInterval is the minimum time between progress updates.
const redrawInterval = 100 * time.Millisecond

// progressBar shows progress on one terminal line.
type progressBar struct {
	out      io.Writer
	lastDraw time.Time
}

func newProgressBar(f *os.File) *progressBar {
	if info, err := f.Stat(); err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return &progressBar{}
	}
	return &progressBar{out: f}
}

// show displays done out of total bytes.
func (b *progressBar) show(done, total uint64) {
	if b.out == nil || time.Since(b.lastDraw) < redrawInterval {
		return
	}
	b.lastDraw = time.Now()
	percent := 100.0
	if total > 0 {
		percent = 100 * float64(done) / float64(total)
	}
	fmt.Fprintf(b.out, "\r%3.0f %%  %s of %s  ", percent, formatSize(done), formatSize(total))
}

// clear erases the line.
func (b *progressBar) clear() {
	if b.out != nil && !b.lastDraw.IsZero() {
		fmt.Fprint(b.out, "\r\x1b[K")
	}
}
