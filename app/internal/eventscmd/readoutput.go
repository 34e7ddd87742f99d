package eventscmd

import (
	"fmt"

	"hearth/app/internal/terminal"
)

// outputBuffer is the size of a write, in bytes. It holds about 100 events.
const outputBuffer = 64 << 10

// interruptedAt returns the error of a command that has printed all matches up to a position.
func interruptedAt(position uint64) error {
	if position == 0 {
		return fmt.Errorf("%w at the start; the output is incomplete", terminal.ErrInterrupted)
	}
	return fmt.Errorf("%w; the output is complete up to position %d", terminal.ErrInterrupted, position)
}
