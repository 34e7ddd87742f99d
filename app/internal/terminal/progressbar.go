package terminal

import (
	"fmt"
	"io"
	"os"
	"time"
)

// redrawInterval is the minimum time between progress updates.
const redrawInterval = 100 * time.Millisecond

// ProgressBar shows progress on one terminal line.
type ProgressBar struct {
	out      io.Writer
	lastDraw time.Time
}

// NewProgressBar returns a bar that draws on f. It is silent unless f is a terminal.
func NewProgressBar(f *os.File) *ProgressBar {
	if info, err := f.Stat(); err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return &ProgressBar{}
	}
	return &ProgressBar{out: f}
}

// Show displays done out of total bytes.
func (b *ProgressBar) Show(done, total uint64) {
	if b.out == nil || time.Since(b.lastDraw) < redrawInterval {
		return
	}
	b.lastDraw = time.Now()
	percent := 100.0
	if total > 0 {
		percent = 100 * float64(done) / float64(total)
	}
	fmt.Fprintf(b.out, "\r%3.0f %%  %s of %s  ", percent, FormatSize(done), FormatSize(total))
}

// Clear erases the line.
func (b *ProgressBar) Clear() {
	if b.out != nil && !b.lastDraw.IsZero() {
		fmt.Fprint(b.out, "\r\x1b[K")
	}
}

// ProgressWriter reports the running total of bytes written.
type ProgressWriter struct {
	To   io.Writer
	n    uint64
	Show func(n uint64)
}

func (w *ProgressWriter) Write(p []byte) (int, error) {
	n, err := w.To.Write(p)
	w.n += uint64(n)
	w.Show(w.n)
	return n, err
}
