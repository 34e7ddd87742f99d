// Package folderwatch reports the paths in a folder that have changed, and says when a full scan is due.
package folderwatch

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fsnotify/fsnotify"
	"golang.org/x/text/unicode/norm"
)

const (
	// Full scans find changes that raise no event: those from another computer on a share, and
	// writes through a memory map or a hard link. They are more frequent if not all directories
	// are watched.
	scanInterval = time.Minute
	pollInterval = 2 * time.Second

	// On a local disk, full scans take about scanBudget in each maxScanInterval.
	maxScanInterval = time.Hour
	scanBudget      = 500 * time.Millisecond

	// pollShare keeps frequent scans of a large folder below 1/20 of the time.
	pollShare = 20

	// While nothing changes, the delay between those scans grows to a tenth of the idle time, until
	// they take 1/1000 of the time. So a small folder keeps pollInterval.
	idleDivisor = 10
	idleShare   = 1000

	// Changes are reported after a pause, so that a save in several steps is one version. The pause
	// after a removal is longer, so that the sync sees the first removals of a series together.
	writePause  = 100 * time.Millisecond
	removePause = 400 * time.Millisecond
	maxDelay    = 2 * time.Second

	// MaxPaths is the number of changed paths above which the whole folder is scanned.
	MaxPaths = 1000
)

// A Filter returns the path to report for a changed path, or false to report nothing.
type Filter func(name string) (string, bool)

// Watcher reports the paths in a folder that have changed.
type Watcher struct {
	dir     string
	filter  Filter
	root    fs.FileInfo       // of dir, when watching began
	notify  *fsnotify.Watcher // only on Linux, and nil if the system has none left
	checks  <-chan time.Time  // ticks when it is time to look for missed changes
	stop    func()
	changes chan map[string]bool
	flushes chan struct{}
	partial atomic.Bool // some directories are not watched
	trusted atomic.Bool // the disk is local, and no check has failed
	watched sync.Map    // the mode of each directory
	done    sync.WaitGroup
}

// New starts to watch the folder dir. The caller must call [Watcher.Add] for each directory
// below it, and [Watcher.Close] at the end.
func New(dir string, filter Filter) *Watcher {
	return startWatcher(dir, filter, runtime.GOOS, time.Tick(scanInterval))
}

// startWatcher watches nothing on systems such as macOS, where fsnotify needs a descriptor for
// every file.
func startWatcher(dir string, filter Filter, system string, checks <-chan time.Time) *Watcher {
	w := &Watcher{
		dir: dir, filter: filter, checks: checks, stop: func() {},
		changes: make(chan map[string]bool), flushes: make(chan struct{}),
	}
	w.root, _ = statDir(dir) // the first pass reports the error

	canWatch := system == "linux" || system == "windows"
	if !canWatch || w.start() != nil {
		w.partial.Store(true)
		return w
	}

	w.Add(".")
	w.trusted.Store(isLocalDisk(dir))
	return w
}

// statDir is like [os.Stat], whose result on Windows identifies the file only at its first use.
func statDir(name string) (fs.FileInfo, error) {
	dir, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return dir.Stat()
}

// Changes delivers sets of changed paths. The paths are relative, with slashes and in NFC;
// "." asks for a full scan.
func (w *Watcher) Changes() <-chan map[string]bool { return w.changes }

// Flush returns the changes that [Watcher.Changes] has not delivered yet, which may be none. It asks
// for a full scan if events may be missing. Like Changes, it waits until the events pause.
func (w *Watcher) Flush() map[string]bool {
	everything := map[string]bool{".": true}
	if !w.Trusted() {
		return everything
	}

	failed := time.After(2 * maxDelay) // on Windows, the watch can end at any time
	select {
	case w.flushes <- struct{}{}:
	case <-failed:
		return everything
	}

	select {
	case dirty := <-w.changes:
		return dirty
	case <-failed:
		return everything
	}
}

// Close stops watching.
func (w *Watcher) Close() {
	w.stop()
	w.done.Wait()
}

// Add watches a directory.
func (w *Watcher) Add(dir string) {
	if w.notify == nil {
		return
	}

	name := filepath.Join(w.dir, dir)
	info, err := os.Lstat(name)
	if err == nil {
		err = w.notify.Add(name)
	}

	switch {
	case err == nil:
		w.watched.Store(name, info.Mode())
	case dir != "." && (errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)): // its parent reports when that changes
	default:
		w.partial.Store(true)
	}
}

// Partial reports whether some or all directories are not watched.
func (w *Watcher) Partial() bool { return w.partial.Load() }

// Trusted reports whether the disk is local and all directories are watched, so that each removal raises an event.
func (w *Watcher) Trusted() bool { return w.trusted.Load() && !w.partial.Load() }

// ScanDelay returns the time until the next full scan, given the duration of the last, and how long
// the folder had been idle at its end.
func (w *Watcher) ScanDelay(last, idle time.Duration) time.Duration {
	if w.partial.Load() {
		backoff := min(idle/idleDivisor, idleShare*last)
		return min(max(pollInterval, pollShare*last, backoff), scanInterval)
	}
	if !w.trusted.Load() {
		return scanInterval
	}

	// A whole number of scans fills the hour, because the sync rehashes files in one scan per hour.
	scans := max(scanBudget/max(last, 1), 1)
	return max(maxScanInterval/scans, scanInterval)
}

// missedChanges reports whether a full scan cannot wait for [Watcher.ScanDelay]. elapsed is the
// time since the last check by the wall clock. Timers stop during sleep, and another system may
// write to the disk meanwhile.
func (w *Watcher) missedChanges(elapsed time.Duration) bool {
	if !w.trusted.Load() {
		return false
	}

	// No event reports an unmount, which ends all watches, or that dir names another directory.
	info, err := os.Stat(w.dir)
	replaced := err != nil || !os.SameFile(info, w.root)
	unwatched := w.notify != nil && !slices.Contains(w.notify.WatchList(), w.dir)
	if replaced || unwatched || w.partial.Load() {
		w.trusted.Store(false)
		return true
	}
	return elapsed > 2*scanInterval
}

// forget removes the watches within a directory that is gone. After a rename, they would
// keep reporting the old paths.
func (w *Watcher) forget(event fsnotify.Event) {
	if _, ok := w.watched.LoadAndDelete(event.Name); !ok || !event.Has(fsnotify.Rename) {
		return
	}
	for _, name := range w.notify.WatchList() {
		if strings.HasPrefix(name+"/", event.Name+"/") {
			w.watched.Delete(name)
			_ = w.notify.Remove(name) // it may be gone already
		}
	}
}

// collect gathers events and offers them on w.changes once they pause.
func (w *Watcher) collect(events <-chan fsnotify.Event, lost <-chan error) {
	var (
		dirty    = make(map[string]bool)
		first    time.Time // of the oldest event in dirty
		removing time.Time // end of the pause after the last removal
		checked  = time.Now()
		settled  <-chan time.Time
		out      chan map[string]bool
	)
	for {
		name := "." // an error means that events were lost
		select {
		case out <- dirty:
			dirty = make(map[string]bool)
			out = nil
			continue
		case <-settled:
			out = w.changes
			continue
		case now := <-w.checks:
			elapsed := now.Round(0).Sub(checked)
			checked = now
			if !w.missedChanges(elapsed) {
				continue
			}
		case <-w.flushes:
			if !w.missedChanges(time.Now().Round(0).Sub(checked)) {
				out = nil
				settled = time.After(writePause) // the system may still hold events
				continue
			}
		case _, ok := <-lost:
			if !ok {
				return
			}
		case event, ok := <-events:
			if !ok {
				return
			}
			if name, ok = w.pathOf(event); !ok {
				continue
			}
			if event.Has(fsnotify.Remove | fsnotify.Rename) {
				w.forget(event)
			}
			if event.Has(fsnotify.Remove) {
				removing = time.Now().Add(removePause)
			}
		}
		if len(dirty) == 0 {
			first = time.Now()
		} else if len(dirty) >= MaxPaths {
			name = "."
		}
		dirty[name] = true
		pause := max(writePause, time.Until(removing))
		out = nil
		settled = time.After(min(pause, maxDelay-time.Since(first)))
	}
}

// pathOf returns the path to scan after an event, if any.
func (w *Watcher) pathOf(event fsnotify.Event) (string, bool) {
	// The sync dates directories, which must not cause a scan of their contents.
	if mode, isDir := w.watched.Load(event.Name); isDir && event.Op == fsnotify.Chmod {
		info, err := os.Lstat(event.Name)
		if err == nil && info.Mode() == mode {
			return "", false
		}
	}

	name, err := filepath.Rel(w.dir, event.Name)
	if err != nil {
		return ".", true
	}
	name = filepath.ToSlash(name)
	return w.filter(norm.NFC.String(name))
}
