package backup

import (
	"cmp"
	"encoding/json"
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

	"hearth/relay/durable"
)

const (
	// markerName is the file that marks a backup folder and lists its backups. It
	// distinguishes a mounted share from an empty mount point.
	markerName = "hearth-backups.json"

	// maxMarkerSize is the read limit in bytes. A thousand backups take about 200 kB.
	maxMarkerSize = 8 << 20

	// partPrefix and partSuffix enclose the name of a backup that is still being written, a
	// dot and a random number.
	partPrefix, partSuffix = ".hearth-backup-", ".part"

	// These match the temporary files that durable.WriteFile creates for the marker and
	// for blob lists.
	markerPattern = "." + markerName + ".*"
	listPattern   = "." + namePrefix + "*" + listSuffix + ".*"

	namePrefix, nameSuffix, encryptedSuffix = "hearth-", ".backup", ".age"

	// nameTimeLayout formats UTC times without colons, which some file systems reject.
	nameTimeLayout = "20060102T150405Z"
)

// markerNote explains the marker to users who open it.
const markerNote = "This file marks a Hearth backup folder. Do not delete it: without it, Hearth treats the folder as an unmounted share."

// folder is one relay's backup folder.
type folder struct {
	path  string
	relay string // relay ID
}

// marker is the content of the marker file: the relay ID and its verified backups, oldest
// first.
type marker struct {
	Note    string `json:"note"`
	Relay   string `json:"relay"`
	Backups []Kept `json:"backups"`

	// Runs counts the incremental backups. It selects the copies that the next one rechecks.
	Runs uint64 `json:"incremental_runs,omitzero"`
}

// wrapAccess wraps permission and read-only errors in an *AccessError.
func (f folder) wrapAccess(err error) error {
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
		return &AccessError{Folder: f.path, Err: err}
	}
	return err
}

// prepare writes the marker if it is missing, and creates the folder if own is set. The
// error is a *NoFolderError, *ForeignFolderError, *AccessError or an I/O error.
func (f folder) prepare(own bool) error { return f.wrapAccess(f.claim(own)) }

func (f folder) claim(own bool) error {
	info, err := os.Stat(f.path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && own:
		err = durable.MakeFolder(f.path)
	case errors.Is(err, fs.ErrNotExist):
		err = &NoFolderError{f.path}
	case err == nil && !info.IsDir():
		err = fmt.Errorf("%s is not a folder", f.path)
	}
	if err != nil {
		return err
	}

	m, err := f.readMarker()
	if _, missing := errors.AsType[*MissingError](err); missing {
		return f.writeMarker(m)
	}
	return err
}

// readMarker loads the marker. The error is a *MissingError, *ForeignFolderError, or an
// I/O or parse error.
func (f folder) readMarker() (marker, error) {
	m := marker{Relay: f.relay}
	path := filepath.Join(f.path, markerName)
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return m, &MissingError{f.path}
	}
	if err != nil {
		return m, err
	}
	defer file.Close()

	data, err := io.ReadAll(io.LimitReader(file, maxMarkerSize+1))
	if err != nil {
		return m, err
	}

	if len(data) > maxMarkerSize {
		err = fmt.Errorf("larger than %d bytes", maxMarkerSize)
	} else {
		err = json.Unmarshal(data, &m)
	}

	switch {
	case err != nil:
		return m, fmt.Errorf("%s is corrupt: %w; move it away and choose the folder again", path, err)
	case m.Relay != f.relay:
		return m, &ForeignFolderError{Folder: f.path, Relay: m.Relay}
	}

	// Drop backups whose files were deleted or replaced.
	m.Backups = slices.DeleteFunc(m.Backups, func(k Kept) bool {
		info, err := os.Lstat(filepath.Join(f.path, k.Name))
		return !isBackupName(k.Name) || err != nil || !info.Mode().IsRegular() || info.Size() != k.Bytes
	})
	return m, nil
}

func (f folder) writeMarker(m marker) error {
	m.Note = markerNote
	data, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(f.path, markerName), append(data, '\n'))
}

// isBackupName reports whether name has the form of a backup file name. Such a name
// cannot point outside the folder.
func isBackupName(name string) bool {
	middle, hasPrefix := strings.CutPrefix(name, namePrefix)
	middle = strings.TrimSuffix(middle, encryptedSuffix)
	middle, hasSuffix := strings.CutSuffix(middle, nameSuffix)
	stamp, number, numbered := strings.Cut(middle, "-")
	_, err := time.Parse(nameTimeLayout, stamp)
	return hasPrefix && hasSuffix && err == nil && (!numbered || strings.Trim(number, "0123456789") == "")
}

// unusedName returns a backup file name that does not exist yet.
func (f folder) unusedName(created time.Time, encrypted bool) (string, error) {
	for n := 1; ; n++ {
		name := namePrefix + created.UTC().Format(nameTimeLayout)
		if n > 1 { // same second, or the clock was set back
			name += fmt.Sprintf("-%d", n)
		}

		name += nameSuffix
		if encrypted {
			name += encryptedSuffix
		}

		_, err := os.Lstat(filepath.Join(f.path, name))
		if errors.Is(err, fs.ErrNotExist) {
			_, err = os.Lstat(filepath.Join(f.path, name+listSuffix)) // its backup was renamed
		}
		if errors.Is(err, fs.ErrNotExist) {
			return name, nil
		}
		if err != nil {
			return "", err
		}
	}
}

// commit installs a verified temporary file as the newest backup.
func (f folder) commit(part string, k Kept) error {
	m, err := f.readMarker()
	if err != nil {
		return err
	}

	if k.Incremental {
		m.Runs++
	}

	// Update the marker first. After a crash, a listed but missing file is ignored,
	// whereas an unlisted file would never be pruned.
	m.Backups = append(m.Backups, k)
	if err := f.writeMarker(m); err != nil {
		return err
	}

	if err := robustio.Rename(part, filepath.Join(f.path, k.Name)); err != nil {
		return err
	}

	return durable.SyncFolder(f.path)
}

// prune removes all but the newest keep backups. While those lack blobs, it spares the last
// backup before each loss.
func (f folder) prune(keep int) error {
	m, err := f.readMarker()
	if err != nil || len(m.Backups) <= max(keep, 1) {
		return err
	}

	excess := len(m.Backups) - max(keep, 1)
	lacking := m.Backups[len(m.Backups)-1].LostBlobs > 0
	var spared []Kept
	for i, old := range m.Backups[:excess] {
		if lacking && old.LostBlobs < m.Backups[i+1].LostBlobs {
			spared = append(spared, old)
			continue
		}

		// The list goes first, because one without a backup would keep its blobs for ever.
		path := filepath.Join(f.path, old.Name)
		removeErr := os.RemoveAll(path + listSuffix)
		if removeErr == nil {
			removeErr = os.Remove(path)
		}
		err = cmp.Or(err, removeErr)
	}
	if err != nil {
		return err // remaining files stay listed for the next attempt
	}

	m.Backups = append(spared, m.Backups[excess:]...)
	return f.writeMarker(m)
}

// removeTempFiles cleans up after an interrupted backup.
func (f folder) removeTempFiles() error {
	list, err := os.ReadDir(f.path)
	for _, entry := range list {
		marker, _ := filepath.Match(markerPattern, entry.Name()) // both patterns are valid
		blobList, _ := filepath.Match(listPattern, entry.Name())
		var removeErr error
		switch {
		case isPart(entry.Name()):
			removeErr = f.removePart(entry.Name())
		case marker || blobList:
			removeErr = os.Remove(filepath.Join(f.path, entry.Name()))
		}
		err = cmp.Or(err, removeErr)
	}
	return err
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
