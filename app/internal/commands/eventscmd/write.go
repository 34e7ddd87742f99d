package eventscmd

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
)

// confirmTimeout limits the wait for a write that is under way at an interrupt.
const confirmTimeout = 2 * time.Second

// writeExitHelp describes how append and publish end.
const writeExitHelp = `The exit code is 0 if all input is stored, 1 after a failure, and 2 for invalid arguments. ` +
	`An interrupted command says how far it got, and ends by the same signal, or with 1 on Windows. ` +
	`A closed output does not stop the command.`

// writeResult returns the error of a command whose work has ended with err, and adds the lines of
// progress to its hint. An interrupt counts even if the work is done, so that a script stops.
func writeResult(ctx context.Context, err error, progress []string) error {
	if ctx.Err() != nil {
		err = terminal.ErrInterrupted
	}
	if err == nil {
		return nil
	}

	if hint := cause.Hint(err); hint != "" && !errors.Is(err, errUnconfirmed) {
		progress = append(progress, hint)
	}
	return cause.ReplaceHint(err, strings.Join(progress, "\n        "))
}

// withGracePeriod returns a context that ends confirmTimeout after ctx. A write uses it, so that
// an interrupted command usually knows exactly what is stored.
func withGracePeriod(ctx context.Context) (context.Context, context.CancelFunc) {
	extended, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(confirmTimeout, cancel) })
	return extended, func() {
		stop()
		cancel()
	}
}

// interruptible calls do, which may block on standard input or output, and abandons it when ctx ends.
func interruptible[T any](ctx context.Context, do func() (T, error)) (T, error) {
	var result, zero T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = do()
		done <- err
	}()

	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return zero, ctx.Err()
	}
}

// positionOutput prints the positions of stored input. It discards them once its reader has
// closed the pipe, so that "| head" does not cut an import short.
type positionOutput struct {
	out    io.Writer
	closed bool
}

func newPositionOutput(out io.Writer) *positionOutput {
	signal.Ignore(syscall.SIGPIPE)
	return &positionOutput{out: out}
}

func (o *positionOutput) write(ctx context.Context, text []byte) error {
	if o.closed {
		return nil
	}

	ctx, cancel := withGracePeriod(ctx)
	defer cancel()
	_, err := interruptible(ctx, func() (int, error) { return o.out.Write(text) })
	if !terminal.IsBrokenPipe(err) {
		return err
	}

	o.closed = true
	terminal.PrintWarning(os.Stderr, "the output is closed; the rest of the input is still stored")
	return nil
}
