package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"
)

// raiseTimeout limits the wait for a signal that the program has sent to itself. The signal has
// no effect if the parent process ignores it, as a script does for its background jobs.
const raiseTimeout = 250 * time.Millisecond

// signalError is the cause of a context that a signal has canceled.
type signalError struct{ signal syscall.Signal }

func (e signalError) Error() string { return e.signal.String() + " signal received" }
func (signalError) Unwrap() error   { return context.Canceled }

// notifyContext returns a context that the first signal cancels with a [signalError]. That signal
// also resets all handlers, including the GUI toolkit's, so that a second signal kills the process.
func notifyContext() (ctx context.Context, stop func()) {
	received := make(chan os.Signal, 1)
	signal.Notify(received, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // respect nohup
		signal.Notify(received, syscall.SIGHUP) // the terminal or session closed
	}

	ctx, cancel := context.WithCancelCause(context.Background())
	go func() {
		select {
		case s := <-received:
			cancel(signalError{s.(syscall.Signal)})
		case <-ctx.Done():
		}

		// SIGHUP stays handled, because an exiting shell and its terminal each send one.
		signal.Reset(os.Interrupt, syscall.SIGTERM)
	}()

	return ctx, func() {
		signal.Stop(received)
		cancel(nil)
	}
}

// interruptCode returns the exit code that stands for the signal that has canceled ctx.
func interruptCode(ctx context.Context) int {
	cause, ok := errors.AsType[signalError](context.Cause(ctx))
	if !ok || runtime.GOOS == "windows" {
		return exitError
	}
	return exitSignal + int(cause.signal)
}

// raise ends the process by a signal, if it can. After Ctrl+C, a shell stops its script only if
// the command ends this way; any exit code lets the script continue.
func raise(s syscall.Signal) {
	self, err := os.FindProcess(os.Getpid())
	if err != nil || self.Pid == 1 { // the first process of a container cannot kill itself
		return
	}

	signal.Reset(s)
	if err := self.Signal(s); err == nil {
		time.Sleep(raiseTimeout)
	}
}
