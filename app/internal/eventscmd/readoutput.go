package eventscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"hearth/app/internal/terminal"
)

const (
	// outputBuffer is the size of a write, in bytes. It holds about 100 events.
	outputBuffer = 64 << 10

	// closeTimeout limits the wait for the close handshake and pending output after an interrupt.
	closeTimeout = 2 * time.Second
)

// printUntilClosed calls write. A closed output is a normal way to exit, and no error. If write
// waits for entries, it is canceled as soon as the reader of out has gone. If ctx is canceled, a
// blocked write may outlast the call.
func printUntilClosed(ctx context.Context, out io.Writer, waits bool, write func(context.Context) error) error {
	signal.Ignore(syscall.SIGPIPE)
	writing, cancel := context.WithCancel(ctx)
	defer cancel()
	if file, ok := out.(*os.File); ok && waits {
		defer onReaderClosed(file, cancel)()
	}

	ended := make(chan error, 1)
	go func() { ended <- write(writing) }()

	var err error
	select {
	case err = <-ended:
	case <-ctx.Done():
		select {
		case err = <-ended:
		case <-time.After(closeTimeout):
			return ctx.Err()
		}
	}

	if isBrokenPipe(err) || errors.Is(err, context.Canceled) {
		return ctx.Err()
	}
	return err
}

// interruptedAt returns the error of a command that has printed all matches up to a position.
func interruptedAt(position uint64) error {
	if position == 0 {
		return fmt.Errorf("%w at the start; the output is incomplete", terminal.ErrInterrupted)
	}
	return fmt.Errorf("%w; the output is complete up to position %d", terminal.ErrInterrupted, position)
}
