package terminal

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// closeTimeout limits the wait for a close handshake and pending output after an interrupt.
const closeTimeout = 2 * time.Second

// PrintUntilClosed calls write. A closed output is a normal way to exit, and no error. If write
// waits for more to print, it is canceled as soon as the reader of out has gone. If ctx is canceled, a
// blocked write may outlast the call.
func PrintUntilClosed(ctx context.Context, out io.Writer, waits bool, write func(context.Context) error) error {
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

	if IsBrokenPipe(err) || errors.Is(err, context.Canceled) {
		return ctx.Err()
	}
	return err
}
