package folderwatch

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"unsafe"

	"github.com/fsnotify/fsnotify"
	"golang.org/x/sys/windows"
)

// shortName matches a path from its first 8.3 name on. Windows may report either name of a file.
var shortName = regexp.MustCompile(`[^\\]*~\d.*`)

// treeWatch is a request for the changes below a directory. fsnotify has no such request,
// and its handle for each directory would prevent renaming the parents.
type treeWatch struct {
	mu         sync.Mutex // orders read and close
	dir        windows.Handle
	overlapped windows.Overlapped
	buffer     [64 << 10]byte // the most that a share accepts
}

// start watches the whole folder.
func (w *Watcher) start() error {
	name, err := windows.UTF16PtrFromString(w.dir)
	if err != nil {
		return err
	}

	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
	const flags = windows.FILE_FLAG_BACKUP_SEMANTICS | windows.FILE_FLAG_OVERLAPPED
	t := new(treeWatch)
	if t.dir, err = windows.CreateFile(name, windows.FILE_LIST_DIRECTORY, share, nil, windows.OPEN_EXISTING, flags, 0); err != nil {
		return err
	}
	w.stop = t.close

	port, err := windows.CreateIoCompletionPort(t.dir, 0, 0, 1)
	if err != nil {
		return err
	}

	err = t.read() // before the first scan
	events := make(chan fsnotify.Event)
	w.done.Go(func() { w.collect(events, nil) })
	w.done.Go(func() {
		defer close(events)
		defer windows.CloseHandle(port)
		for err == nil {
			err = t.report(port, w.dir, events)
		}
		w.partial.Store(true)
		events <- fsnotify.Event{Name: w.dir}
	})
	return nil
}

// read asks for the next changes.
func (t *treeWatch) read() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	const filter = windows.FILE_NOTIFY_CHANGE_FILE_NAME | windows.FILE_NOTIFY_CHANGE_DIR_NAME | windows.FILE_NOTIFY_CHANGE_SIZE | windows.FILE_NOTIFY_CHANGE_LAST_WRITE
	return windows.ReadDirectoryChanges(t.dir, &t.buffer[0], uint32(len(t.buffer)), true, filter, nil, &t.overlapped, 0)
}

// close completes the pending read, and makes the next one fail.
func (t *treeWatch) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	_ = windows.CancelIoEx(t.dir, nil) // there may be none
	_ = windows.CloseHandle(t.dir)     // nothing was written
	t.dir = windows.InvalidHandle
}

// report waits for the pending read, sends its events, and reads again.
func (t *treeWatch) report(port windows.Handle, dir string, events chan<- fsnotify.Event) error {
	var size uint32
	err := windows.GetQueuedCompletionStatus(port, &size, new(uintptr), new(*windows.Overlapped), windows.INFINITE)
	if err != nil && !errors.Is(err, windows.ERROR_NOTIFY_ENUM_DIR) {
		return err
	}
	if size == 0 { // the buffer has overflowed
		events <- fsnotify.Event{Name: dir}
	}

	for offset, more := uint32(0), size > 0; more; {
		change := (*windows.FileNotifyInformation)(unsafe.Pointer(&t.buffer[offset]))
		offset += change.NextEntryOffset
		more = change.NextEntryOffset != 0

		name := windows.UTF16ToString(unsafe.Slice(&change.FileName, change.FileNameLength/2))
		event := fsnotify.Event{Name: filepath.Join(dir, shortName.ReplaceAllString(name, ""))}
		switch change.Action {
		case windows.FILE_ACTION_REMOVED:
			event.Op = fsnotify.Remove
		case windows.FILE_ACTION_MODIFIED:
			if info, err := os.Lstat(filepath.Join(dir, name)); err == nil && info.IsDir() {
				continue // its changed child has an event of its own
			}
		}
		events <- event
	}
	return t.read()
}

// isLocalDisk reports whether dir is on a disk of this computer. Cloud drives pose as fixed
// disks, most of them with FAT32 or a file system of their own.
func isLocalDisk(dir string) bool {
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return false
	}

	var volume, system [windows.MAX_PATH + 1]uint16
	if windows.GetVolumePathName(name, &volume[0], uint32(len(volume))) != nil {
		return false
	}
	if windows.GetVolumeInformation(&volume[0], nil, 0, nil, nil, nil, &system[0], uint32(len(system))) != nil {
		return false
	}

	drive := windows.GetDriveType(&volume[0])
	attached := drive == windows.DRIVE_FIXED || drive == windows.DRIVE_REMOVABLE
	return attached && slices.Contains([]string{"NTFS", "ReFS", "exFAT"}, windows.UTF16ToString(system[:]))
}
