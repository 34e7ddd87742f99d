//go:build unix

package terminal

import (
	"errors"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// IsBrokenPipe reports whether a write failed because the pipe has no reader.
func IsBrokenPipe(err error) bool { return errors.Is(err, unix.EPIPE) }

// onReaderClosed calls fn when f is a pipe and its last reader closes it. Otherwise an
// idle writer would notice only on its next write. The caller must call stop.
func onReaderClosed(f *os.File, fn func()) (stop func()) {
	stopped, stopping, err := os.Pipe()
	if err != nil {
		return func() {} // the next write still detects it
	}
	var watching sync.WaitGroup
	watching.Go(func() {
		defer stopped.Close()
		// With no events requested, poll reports only errors and hangups.
		fds := []unix.PollFd{{Fd: int32(f.Fd())}, {Fd: int32(stopped.Fd())}}
		for {
			_, err := unix.Poll(fds, -1)
			if errors.Is(err, unix.EINTR) {
				continue
			}
			if fds[0].Revents != 0 {
				fn()
			}
			return
		}
	})
	return sync.OnceFunc(func() {
		_ = stopping.Close() // wakes the poll
		watching.Wait()
	})
}
