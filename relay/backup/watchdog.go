package backup

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"hearth/internal/base/testhook"
)

// A system call on a share whose server is off may never return, and cannot be canceled. So each
// access to a backup folder runs in its own goroutine, which the caller abandons after a time
// without an answer. Its context is then canceled, so it commits and prunes nothing if it wakes.
// Until it has ended, every other access to the folder fails at once.

const (
	// hangTimeout is how long a folder may go without answering.
	hangTimeout = time.Minute

	// watchdogTicks divides a timeout. Counting ticks leaves out the time that the computer sleeps.
	watchdogTicks = 6

	// probeName is the file that a probe writes and removes.
	probeName = ".hearth-probe" + partSuffix
)

// HangError reports that a folder does not answer.
type HangError struct {
	Folder string
}

func (e *HangError) Error() string {
	return fmt.Sprintf("backup folder %s is not responding: check that its share or disk is available", e.Folder)
}

// watchdog supervises one access to a plan's destination.
type watchdog struct {
	mgr     *Manager
	plan    Plan
	timeout time.Duration // 0 means hangTimeout

	// writes is set for work of any length. While that shows no progress, the watchdog probes the
	// folder, because the work may be waiting for the database or for one large write.
	writes bool

	answered, probing atomic.Bool
}

// watch returns the result of do, or a [*HangError]. A bucket's client has its own timeouts.
func watch[T any](ctx context.Context, w *watchdog, do func(context.Context) (T, error)) (T, error) {
	if w.plan.remote() {
		return do(ctx)
	}

	var zero T
	hung := &HangError{Folder: w.plan.Folder}
	if w.mgr.addAbandoned(hung.Folder, 0) > 0 {
		return zero, hung
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var result T
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		result, err = do(ctx)
	}()
	if w.wait(done) {
		return result, err
	}

	w.mgr.addAbandoned(hung.Folder, 1)
	go func() {
		<-done
		w.mgr.addAbandoned(hung.Folder, -1)
	}()
	return zero, hung
}

// run is [watch] for work without a result.
func (w *watchdog) run(ctx context.Context, do func(context.Context) error) error {
	_, err := watch(ctx, w, func(ctx context.Context) (struct{}, error) { return struct{}{}, do(ctx) })
	return err
}

// wait reports whether done is closed before the folder has been silent for the timeout.
func (w *watchdog) wait(done <-chan struct{}) bool {
	timeout := cmp.Or(w.timeout, time.Duration(testhook.HangTimeout.Load()), hangTimeout)
	for silent := 0; silent < watchdogTicks; {
		select {
		case <-done:
			return true
		case <-time.After(timeout / watchdogTicks):
		}

		if w.answered.Swap(false) {
			silent = 0
			continue
		}

		silent++
		if w.writes && w.probing.CompareAndSwap(false, true) {
			go w.probe()
		}
	}
	return false
}

// probe makes requests that no cache can answer. An error is an answer too.
func (w *watchdog) probe() {
	defer w.probing.Store(false)

	if free := w.mgr.maker.Free; free != nil {
		free(w.plan.Folder) // reaches the server of a read-only mount
		w.answered.Store(true)
	}

	path := filepath.Join(w.plan.Folder, probeName)
	defer func() { _ = os.Remove(path) }() // also the one that a crash has left

	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	w.answered.Store(true)
	if err != nil {
		return
	}
	defer file.Close()

	_, _ = file.Write([]byte{0})
	w.answered.Store(true)

	_ = file.Sync()
	w.answered.Store(true)
}

// addAbandoned adds n to the number of a folder's abandoned accesses, and returns the sum.
func (mgr *Manager) addAbandoned(folder string, n int) int {
	mgr.mu.Lock()
	defer mgr.mu.Unlock()

	n += mgr.abandoned[folder]
	mgr.abandoned[folder] = n
	if n == 0 {
		delete(mgr.abandoned, folder)
	}
	return n
}
