package terminal

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
)

// redrawInterval is the minimum time between progress updates.
const redrawInterval = 100 * time.Millisecond

// ProgressBar shows progress on one terminal line. It is safe for concurrent use.
type ProgressBar struct {
	out io.Writer

	mu       sync.Mutex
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
func (b *ProgressBar) Show(done, total uint64) { b.draw(done, total, true) }

// ShowPercent is like Show for work that is not measured in bytes.
func (b *ProgressBar) ShowPercent(done, total uint64) { b.draw(done, total, false) }

func (b *ProgressBar) draw(done, total uint64, inBytes bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.out == nil || time.Since(b.lastDraw) < redrawInterval {
		return
	}
	b.lastDraw = time.Now()
	percent := 100.0
	if total > 0 {
		percent = 100 * float64(done) / float64(total)
	}

	line := fmt.Sprintf("\r%3.0f %%  ", percent)
	if inBytes {
		line += humanize.Bytes(done) + " of " + humanize.Bytes(total) + "  "
	}
	fmt.Fprint(b.out, line)
}

// Clear erases the line.
func (b *ProgressBar) Clear() {
	b.mu.Lock()
	defer b.mu.Unlock()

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
