package phones

import (
	"bytes"
	"os"
	"sync"

	"golang.org/x/sys/unix"

	"hearth/internal/base/wake"
)

// watchEdits signals changed when a process replaces phones.json, and reports whether it can. It
// does not use fsnotify, which would also wake up for each write to the database.
func watchEdits(data string, changed chan struct{}) (stop func(), ok bool) {
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		return func() {}, false
	}
	_, err = unix.InotifyAddWatch(fd, data, unix.IN_MOVED_TO)
	events := os.NewFile(uintptr(fd), "inotify")

	var reading sync.WaitGroup
	reading.Go(func() {
		buf := make([]byte, unix.SizeofInotifyEvent+unix.PathMax)
		for {
			n, err := events.Read(buf)
			if err != nil {
				return
			}
			if bytes.Contains(buf[:n], []byte(phonesFile)) {
				wake.Signal(changed)
			}
		}
	})

	stop = func() {
		_ = events.Close() // it was only read
		reading.Wait()
	}
	return stop, err == nil
}
