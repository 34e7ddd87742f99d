package foldersync

import (
	"path"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fsnotify/fsnotify"
	"golang.org/x/text/unicode/norm"
)

const (
	// Full scans find changes that raise no event, and retry problems. They are more
	// frequent if not all directories are watched.
	scanInterval = time.Minute
	pollInterval = 2 * time.Second

	// pollShare keeps frequent scans of a large folder below 1/20 of the time.
	pollShare = 20

	// Changes are reported after a pause, so that a save in several steps is one version.
	writePause    = 100 * time.Millisecond
	maxWriteDelay = 2 * time.Second

	// Removals wait longer, so that deleting the whole folder reaches the marker first.
	removePause    = 400 * time.Millisecond
	maxRemoveDelay = time.Minute

	// maxDirty is the number of changed paths above which the whole folder is scanned.
	maxDirty = 1000
)

// watcher reports the paths in a folder that have changed.
type watcher struct {
	dir     string
	notify  *fsnotify.Watcher // nil on Windows, and if the system has none left
	stop    func()
	changes chan map[string]bool
	partial atomic.Bool // some directories are not watched
	watched sync.Map    // set of directories
	done    sync.WaitGroup
}

func newWatcher(dir string) *watcher {
	w := &watcher{dir: dir, stop: func() {}, changes: make(chan map[string]bool)}
	if w.start() != nil {
		w.partial.Store(true)
	}
	return w
}

func (w *watcher) close() {
	w.stop()
	w.done.Wait()
}

// add watches a directory. It leaves out subdirectories on macOS, which needs a descriptor
// for every file.
func (w *watcher) add(dir string) {
	if w.notify == nil {
		return
	}

	name := filepath.Join(w.dir, dir)
	if dir != "." && runtime.GOOS != "linux" || w.notify.Add(name) != nil {
		w.partial.Store(true)
		return
	}
	w.watched.Store(name, nil)
}

// scanDelay returns the time until the next full scan, given the duration of the last.
func (w *watcher) scanDelay(last time.Duration) time.Duration {
	if w.partial.Load() {
		return min(max(pollInterval, pollShare*last), scanInterval)
	}
	return scanInterval
}

// forget removes the watches within a directory that is gone. After a rename, they would
// keep reporting the old paths.
func (w *watcher) forget(event fsnotify.Event) {
	if _, ok := w.watched.LoadAndDelete(event.Name); !ok || !event.Has(fsnotify.Rename) {
		return
	}
	for _, name := range w.notify.WatchList() {
		if within(name, event.Name) {
			w.watched.Delete(name)
			_ = w.notify.Remove(name) // it may be gone already
		}
	}
}

// collect gathers events and offers them on w.changes once they pause.
func (w *watcher) collect(events <-chan fsnotify.Event, lost <-chan error) {
	var (
		dirty    = make(map[string]bool)
		first    time.Time // of the oldest event in dirty
		removing time.Time // end of the pause after the last removal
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
		} else if len(dirty) >= maxDirty {
			name = "."
		}
		dirty[name] = true
		age := time.Since(first)
		writeDelay := min(writePause, maxWriteDelay-age)
		removeDelay := min(time.Until(removing), maxRemoveDelay-age)
		out = nil
		settled = time.After(max(writeDelay, removeDelay))
	}
}

// pathOf returns the path to scan after an event, if any.
func (w *watcher) pathOf(event fsnotify.Event) (string, bool) {
	if _, isDir := w.watched.Load(event.Name); isDir && event.Op == fsnotify.Chmod {
		return "", false // the sync dates directories, which must not cause a scan of their contents
	}

	name, err := filepath.Rel(w.dir, event.Name)
	if err != nil || name == markerName {
		return ".", true
	}
	name = filepath.ToSlash(name)
	return norm.NFC.String(name), !isReserved(path.Base(name))
}
