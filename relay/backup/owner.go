package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/bucket"
)

// A backup folder belongs to one data folder. Another copy of the relay is a guest there: it may
// add backups by hand, but never writes the marker and deletes nothing. Pruning ignores its backups,
// because they are not listed, and keeps their blobs, because their blob lists name them.
//
// A guest creates its partial file and then looks for pruningName. The owner creates pruningName
// and then looks for partial files. So the owner deletes no blobs, or the guest relies on none.
const (
	// ownerName has the form of a bucket's marker. It is not a part of the list of backups,
	// because earlier versions would drop it.
	ownerName = "hearth-owner.json"
	ownerNote = "This file ties the backup folder to one data folder of a Hearth relay. Do not change or delete it."

	// maxOwnerSize is the read limit in bytes.
	maxOwnerSize = 4 << 10

	// guestPrefix starts the names of a guest's backups. The start of its folder ID follows.
	guestPrefix = "copy-"

	pruningName = ".hearth-pruning"

	// abandonedAfter is the time without a write after which a guest's partial file is removed.
	// If the guest is still at work, its backup fails.
	abandonedAfter = 24 * time.Hour
)

// checkOwner returns an otherCopyError, or whether the folder names this data folder. A maker
// without a folder ID owns every folder of its relay.
func (f folder) checkOwner() (claimed bool, err error) {
	if f.maker.FolderID == nil {
		return true, nil
	}

	data, err := readLimited(filepath.Join(f.path, ownerName), maxOwnerSize)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	var owner bucket.Owner
	_ = json.Unmarshal(data, &owner) // a takeover replaces a corrupt file
	id, err := f.maker.FolderID()
	switch {
	case err == nil && id == owner.Folder:
		return true, nil
	case f.insideData():
		return false, nil
	}
	return false, otherCopyError(f.path)
}

// insideData reports whether the folder is a part of the data folder, so that each copy of the
// relay has its own.
func (f folder) insideData() bool {
	info, err := os.Lstat(f.path)
	return f.inDataFolder && err == nil && info.IsDir() && !isMountPoint(f.path)
}

// claim makes this data folder the owner, unless the folder has one.
func (f folder) claim() error {
	claimed, err := f.checkOwner()
	if err != nil || claimed {
		return err
	}

	id, err := f.maker.FolderID()
	if err != nil {
		return nil //nolint:nilerr // a data folder on a full or read-only disk needs its backup most
	}
	return f.writeOwner(id)
}

func (f folder) writeOwner(id string) error {
	data, err := json.MarshalIndent(struct {
		Note string `json:"note"`
		bucket.Owner
	}{ownerNote, bucket.Owner{Purpose: bucket.Backups, Relay: f.maker.Relay, Folder: id}}, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(f.path, ownerName), append(data, '\n'))
}

// takeOver claims the folder unless it holds another relay's backups.
func (f folder) takeOver(ctx context.Context) error {
	m, err := f.readMarker(ctx)
	if err != nil && !errors.Is(err, bucket.ErrOtherCopy) {
		return err
	}

	if f.maker.FolderID != nil {
		id, err := f.maker.FolderID()
		if err != nil {
			return err
		}
		if err := f.writeOwner(id); err != nil {
			return f.wrapAccess(err)
		}
	}

	m.Relay = f.maker.Relay
	return f.wrapAccess(f.writeMarker(ctx, m))
}

// guestName returns the start of the names of this data folder's backups as a guest.
func (m Maker) guestName() string {
	return fmt.Sprintf("%s%.8s-", guestPrefix, m.ownerID())
}

func isGuestPart(name string) bool {
	return isPart(name) && strings.HasPrefix(name, partPrefix+guestPrefix)
}

// excludeGuests keeps guests from relying on the copies of blobs until release is called.
func (f folder) excludeGuests() (release func(), err error) {
	path := filepath.Join(f.path, pruningName)
	err = os.WriteFile(path, nil, 0o600)
	if err != nil && !durable.DiskFull(err) { // then no guest can start either
		return nil, err
	}
	return func() { _ = os.Remove(path) }, nil // the next pruning tries again
}

// beingPruned reports whether the owner may be deleting copies of blobs.
func (f folder) beingPruned() bool {
	_, err := os.Lstat(filepath.Join(f.path, pruningName))
	return !errors.Is(err, fs.ErrNotExist)
}

// TakeOver makes this data folder the owner of a bucket with the relay's backups.
func (mgr *Manager) TakeOver(ctx context.Context, c bucket.Config) error {
	return mgr.takeOver(ctx, Plan{Bucket: c})
}

// TakeOverFolder is like [Manager.TakeOver] for a backup folder.
func (mgr *Manager) TakeOverFolder(ctx context.Context, path string) error {
	return mgr.takeOver(ctx, Plan{Folder: path})
}

func (mgr *Manager) takeOver(ctx context.Context, p Plan) error {
	d, err := mgr.open(p)
	if err != nil {
		return err
	}
	defer d.close()

	w := &watchdog{mgr: mgr, plan: p}
	if err := w.run(ctx, d.takeOver); err != nil {
		return err
	}
	mgr.refresh(ctx)
	mgr.reschedule()
	return nil
}

// otherCopyError reports that another data folder owns a backup folder.
func otherCopyError(folder string) error {
	return cause.Reword(bucket.ErrOtherCopy, "folder "+folder+" belongs to another copy of this relay")
}
