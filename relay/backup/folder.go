package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/base/durable"
	"hearth/internal/bucket"
	"hearth/relay/store/blobstore"
)

const (
	// partPrefix and partSuffix enclose the name of a backup that is still being written, a
	// dot and a random number.
	partPrefix, partSuffix = ".hearth-backup-", ".part"

	// These match the temporary files that durable.WriteFile creates for the marker and
	// for blob lists.
	markerPattern = "." + markerName + ".*"
	listPattern   = "." + namePrefix + "*" + listSuffix + ".*"
)

// markerNote explains the marker to users who open it.
const markerNote = "This file marks a Hearth backup folder. It lists the backups, and has a checksum. Do not change or delete it."

// folder is one relay's backup folder.
type folder struct {
	path         string
	inDataFolder bool
	maker        *Maker
}

// wrapAccess wraps permission and read-only errors in an *AccessError.
func (f folder) wrapAccess(err error) error {
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
		return &AccessError{Folder: f.path, Err: err}
	}
	return err
}

// prepare writes the marker if it is missing, and creates the default folder. The error is a
// *NoFolderError, *MissingError, *ForeignFolderError, *AccessError, otherCopyError or an I/O error.
func (f folder) prepare(ctx context.Context) error { return f.wrapAccess(f.mark(ctx)) }

func (f folder) mark(ctx context.Context) error {
	info, err := os.Stat(f.path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && f.inDataFolder:
		err = durable.MakeFolder(f.path)
	case errors.Is(err, fs.ErrNotExist):
		err = cmp.Or[error](f.checkMounted(), &NoFolderError{f.path})
	case err == nil && !info.IsDir():
		err = fmt.Errorf("%s is not a folder", f.path)
	}
	if err != nil {
		return err
	}

	m, err := f.readMarker(ctx)
	if _, unmounted := errors.AsType[unmountedError](err); unmounted {
		return err
	}
	if _, missing := errors.AsType[*MissingError](err); missing {
		err = f.writeMarker(ctx, m)
	}
	if err != nil {
		return err
	}

	f.recordMount()
	return f.claim()
}

// readMarker loads the marker. The error is a *MissingError, *ForeignFolderError, otherCopyError,
// or an I/O error.
func (f folder) readMarker(ctx context.Context) (marker, error) {
	m, sizes, err := readFolderMarker(f.path)
	if errors.Is(err, fs.ErrNotExist) {
		return marker{Relay: f.maker.Relay}, cmp.Or[error](f.checkMounted(), &MissingError{f.path})
	}
	if err != nil {
		return m, err
	}

	if m.damaged {
		m = f.maker.cachedMarker(f.path)
	}
	m.reconcile(sizes)

	related, err := f.maker.classify(ctx, &m)
	if err != nil {
		return m, err
	}
	if !related {
		return m, &ForeignFolderError{Folder: f.path, Relay: m.Relay}
	}

	f.recordMount()
	claimed, err := f.checkOwner()
	if err == nil && m.Relay != f.maker.Relay && !claimed && !f.insideData() {
		err = otherCopyError(f.path)
	}
	m.Relay = f.maker.Relay
	return m, err
}

// readFolderMarker returns the marker of any relay, and the sizes of the files. A missing marker
// counts as damaged if the other files show that the folder's disk is mounted.
func readFolderMarker(dir string) (marker, map[string]int64, error) {
	data, readErr := readLimited(filepath.Join(dir, markerName), maxMarkerSize+1)
	if readErr != nil && !errors.Is(readErr, fs.ErrNotExist) {
		return marker{}, nil, readErr
	}

	sizes, err := fileSizes(dir, os.Lstat)
	if err != nil {
		return marker{}, nil, err
	}

	_, hasOwner := sizes[ownerName]
	mounted := hasOwner && hasBackups(sizes)
	if readErr != nil && !mounted {
		return marker{}, nil, readErr
	}
	return decodeMarker(data), sizes, nil
}

// fileSizes returns the sizes of Hearth's regular files in dir, by name.
func fileSizes(dir string, stat func(string) (fs.FileInfo, error)) (map[string]int64, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	sizes := make(map[string]int64)
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), namePrefix) && !HasBackupSuffix(e.Name()) {
			continue
		}

		info, err := stat(filepath.Join(dir, e.Name()))
		if err == nil && info.Mode().IsRegular() {
			sizes[e.Name()] = info.Size()
		}
	}
	return sizes, nil
}

// readLimited returns at most limit bytes of a file.
func readLimited(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	return io.ReadAll(io.LimitReader(file, limit))
}

func (f folder) writeMarker(ctx context.Context, m marker) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	data, err := m.encode(markerNote)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(f.path, markerName), data)
}

func (f folder) names(context.Context) (names []string, err error) {
	entries, err := os.ReadDir(f.path)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

func (f folder) readFile(_ context.Context, name string) ([]byte, error) {
	return os.ReadFile(filepath.Join(f.path, name))
}

func (f folder) openFile(_ context.Context, name string) (io.ReadCloser, error) {
	file, err := os.Open(filepath.Join(f.path, name))
	if err != nil {
		return nil, err
	}

	dropPageCache(file)
	return file, nil
}

func (f folder) writeFile(ctx context.Context, name string, data []byte) error {
	if err := f.remove(ctx, name); err != nil { // durable would follow a symbolic link
		return err
	}
	return durable.WriteFile(filepath.Join(f.path, name), data)
}

func (f folder) remove(ctx context.Context, name string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	return os.RemoveAll(filepath.Join(f.path, name))
}

func (f folder) copies() blobstore.Store {
	return blobstore.NewSharedDirectory(filepath.Join(f.path, BlobsFolder))
}

func (f folder) lockCopies(ctx context.Context) (release func(), err error) {
	release, err = f.excludeGuests()
	if err != nil {
		return nil, err
	}

	names, err := f.names(ctx)
	if err == nil && slices.ContainsFunc(names, isPart) {
		err = errors.New("another program is writing a backup to the folder")
	}
	if err != nil {
		release()
		return nil, err
	}
	return release, nil
}

func (f folder) workFolder() folder { return f }

func (folder) upload(_ context.Context, _ *blobstore.Listing, progress Progress) (uint64, Progress, error) {
	return 0, progress, nil
}

func (folder) advance(int) {}

func (folder) setLimit(int64) {}

func (folder) isFull(err error) bool {
	_, noSpace := errors.AsType[*NoSpaceError](err)
	return noSpace || durable.DiskFull(err)
}

func (folder) risk() bucket.Risk { return "" }

func (folder) note(context.Context) string { return "" }

func (folder) close() {}

func (f folder) commit(ctx context.Context, part string, e entry, list []byte, runs uint64) error {
	path := filepath.Join(f.path, e.Name)
	if e.Incremental {
		if err := durable.WriteFile(path+listSuffix, list); err != nil {
			return err
		}
	}

	if !e.Guest {
		if err := addToMarker(ctx, f, e, runs); err != nil {
			return err
		}
	}

	if err := robustio.Rename(part, path); err != nil {
		return err
	}

	return durable.SyncFolder(f.path)
}

// removeTempFiles spares the files of a guest that is at work.
func (f folder) removeTempFiles(ctx context.Context) error {
	list, err := os.ReadDir(f.path)
	var guestAtWork bool
	for _, file := range list {
		marker, _ := filepath.Match(markerPattern, file.Name()) // both patterns are valid
		blobList, _ := filepath.Match(listPattern, file.Name())
		var removeErr error
		switch {
		case isGuestPart(file.Name()) && !abandoned(file):
			guestAtWork = true
		case isPart(file.Name()):
			removeErr = f.removePart(file.Name())
		case marker || blobList:
			removeErr = os.Remove(filepath.Join(f.path, file.Name()))
		}
		err = cmp.Or(err, removeErr)
	}

	if !guestAtWork {
		_ = blobstore.NewDirectory(filepath.Join(f.path, BlobsFolder)).RemoveTemp(ctx) // it may not exist
	}
	return err
}

func abandoned(part fs.DirEntry) bool {
	info, err := part.Info()
	return err == nil && time.Since(info.ModTime()) > abandonedAfter
}

func isPart(name string) bool {
	return strings.HasPrefix(name, partPrefix) && strings.HasSuffix(name, partSuffix)
}

// removePart removes an unfinished backup and its blob list.
func (f folder) removePart(part string) error {
	name := strings.TrimSuffix(strings.TrimPrefix(part, partPrefix), partSuffix)
	path := filepath.Join(f.path, strings.TrimSuffix(name, filepath.Ext(name)))
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		if err := os.RemoveAll(path + listSuffix); err != nil {
			return err
		}
	}
	return os.Remove(filepath.Join(f.path, part))
}
