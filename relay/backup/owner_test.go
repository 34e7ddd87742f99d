package backup_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/bucket"
	"hearth/relay/backup"
)

// as returns the manager of a data folder that has the library's data and plan.
func (l *library) as(folderID string) *backup.Manager {
	m := backup.Maker{Source: l.db, Relay: relayID, Blobs: l.blobs.Store, FolderID: func() (string, error) { return folderID, nil }}
	return backup.NewManager(m, l.mgr.State().Plan, discard(), nil)
}

// newOwnedLibrary returns a library whose folder has an owner, and the manager of another copy.
func newOwnedLibrary(t *testing.T) (l *library, guest *backup.Manager) {
	l = newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	l.mgr = l.as("owner")
	prepareFolder(t, l.mgr)
	guest = l.as("guest")
	return l, guest
}

// backUpDuring makes a backup, and calls do once it has its partial file.
func (l *library) backUpDuring(mgr *backup.Manager, do func()) (backup.Kept, error) {
	var once sync.Once
	return mgr.BackUp(l.Context(), "", func(_, _ uint64) { once.Do(do) })
}

func TestGuestDeletesNothing(t *testing.T) {
	l, guest := newOwnedLibrary(t)
	old := l.put(10)
	owned := l.backUp()
	for _, name := range []string{".hearth-backup-123.part", filepath.Join(backup.BlobsFolder, "tmp", "123")} {
		l.must(os.MkdirAll(filepath.Dir(filepath.Join(l.folder, name)), 0o700))
		l.must(os.WriteFile(filepath.Join(l.folder, name), nil, 0o600))
	}
	before := l.files()

	l.delete(old)
	visitor := l.put(10)
	backUp(t, guest, "")
	k := backUp(t, guest, "")
	after := l.files()
	for path, info := range before {
		if !os.SameFile(info, after[path]) {
			t.Errorf("%s was deleted or replaced", path)
		}
	}
	if s := guest.State(); !k.Guest || len(s.Kept) != 1 || !errors.Is(s.Failed, bucket.ErrOtherCopy) {
		t.Errorf("backup = %+v, state = %+v", k, s)
	}
	if got := backup.Newest(l.folder); got != filepath.Join(l.folder, owned.Name) {
		t.Errorf("newest = %s, want %s", got, owned.Name)
	}

	// The owner prunes its own, and keeps the guest's backup and blob.
	l.delete(visitor)
	l.backUp()
	l.wantCopies(visitor)
	contents(t, filepath.Join(l.folder, k.Name), nil)
}

func TestOwnerPrunesDuringGuest(t *testing.T) {
	l, guest := newOwnedLibrary(t)
	id := l.put(10)
	l.backUp()

	// The guest has seen the copy, which the owner's next backup no longer needs.
	var once sync.Once
	_, err := guest.BackUp(t.Context(), "", func(done, total uint64) {
		if done > total/2 { // it is verifying its file
			once.Do(func() {
				l.delete(id)
				l.backUp()
			})
		}
	})
	l.must(err)
	l.backUp()
	l.wantCopies(id)
}

func TestGuestDuringOwner(t *testing.T) {
	l, guest := newOwnedLibrary(t)
	id := l.put(10)
	var visit backup.Kept
	k, err := l.backUpDuring(l.mgr, func() { visit = backUp(t, guest, "") })
	l.must(err)

	l.wantCopies(id)
	contents(t, filepath.Join(l.folder, visit.Name), nil)
	if kept := l.mgr.State().Kept; len(kept) != 1 || kept[0].Name != k.Name {
		t.Errorf("kept = %+v, want only %s", kept, k.Name)
	}
}

// While the owner deletes copies, a guest relies on none.
func TestGuestDuringPruning(t *testing.T) {
	l, guest := newOwnedLibrary(t)
	l.put(10)
	l.backUp()
	l.must(os.WriteFile(filepath.Join(l.folder, ".hearth-pruning"), nil, 0o600))
	if blobs, _ := l.embedded(backUp(t, guest, "")); blobs != 1 {
		t.Errorf("the backup has %d blobs, want 1", blobs)
	}

	l.backUp()
	if k := backUp(t, guest, ""); !k.Incremental {
		t.Error("the owner has left its lock")
	}
}

func TestAbandonedGuestFile(t *testing.T) {
	l, _ := newOwnedLibrary(t)
	const part = ".hearth-backup-copy-guest-hearth-20200101T000000Z.backup.1.part"
	l.must(os.WriteFile(filepath.Join(l.folder, part), nil, 0o600))
	l.must(os.Chtimes(filepath.Join(l.folder, part), time.Time{}, time.Now().Add(-2*day)))
	l.backUp()
	if slices.Contains(names(t, l.folder), part) {
		t.Error("the partial file is still there")
	}
}

func TestTakeoverDuringBackup(t *testing.T) {
	l, guest := newOwnedLibrary(t)
	first := l.backUp()
	_, err := l.backUpDuring(l.mgr, func() { l.must(guest.TakeOverFolder(t.Context(), l.folder)) })
	if !errors.Is(err, bucket.ErrOtherCopy) {
		t.Errorf("got %v, want ErrOtherCopy", err)
	}
	contents(t, filepath.Join(l.folder, first.Name), nil)
}

func TestScheduleWaitsForTakeover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLibrary(t, backup.Plan{Every: time.Hour, Keep: 100})
		backUp(t, l.as("owner"), "")
		before := names(t, l.folder)

		twin := l.as("twin")
		defer start(t, twin)()
		advance(twin, 3*time.Hour)
		if got := names(t, l.folder); !slices.Equal(got, before) || !errors.Is(twin.State().Failed, bucket.ErrOtherCopy) {
			t.Errorf("files = %q, failure = %v", got, twin.State().Failed)
		}

		l.must(twin.TakeOverFolder(t.Context(), l.folder))
		if n := advance(twin, time.Minute); n != 2 || twin.State().Failed != nil {
			t.Errorf("got %d backups and %v, want 2 and no failure", n, twin.State().Failed)
		}
	})
}
