package eventscmd

import (
	"fmt"
	"io/fs"

	"hearth/app/internal/terminal"
)

// outputBuffer is the size of a write, in bytes. It holds about 100 events.
const outputBuffer = 64 << 10

// checkOutput warns if the flags do not suit the pipe or file that p writes to.
func (c Read) checkOutput(p *printer) {
	if p.file == nil {
		return
	}
	info, err := p.file.Stat()
	if err != nil {
		return // the first write reports a broken output
	}

	isPipe := info.Mode()&fs.ModeNamedPipe != 0
	if isPipe && c.Follow && c.CursorFile != nil {
		p.warnf("if the program after the pipe stops, the next run skips the entries that it had not processed; " +
			`the manual's page "Use streams from scripts" shows a live job that skips nothing`)
	}

	hasContent := info.Mode().IsRegular() && info.Size() > 0
	if hasContent && c.CSV {
		p.warnf("the output file is not empty, and --csv adds another header, whose columns can differ; give each run its own file, or append with --json")
	}
}

// interruptedAt returns the error of a command that has printed all matches up to a position.
func interruptedAt(position uint64) error {
	if position == 0 {
		return fmt.Errorf("%w at the start; the output is incomplete", terminal.ErrInterrupted)
	}
	return fmt.Errorf("%w; the output is complete up to position %d", terminal.ErrInterrupted, position)
}
