package backup_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/relay/backup"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func wantBackups(t *testing.T, got []backup.Kept, want ...backup.Kept) {
	t.Helper()
	if !slices.EqualFunc(got, want, func(a, b backup.Kept) bool { return a.Name == b.Name && a.Entries == b.Entries }) {
		t.Errorf("got the backups %+v, want %+v", got, want)
	}
}

// rewriteAsReleased drops the fields of a marker that earlier versions do not know.
func rewriteAsReleased(t *testing.T, folder string) {
	t.Helper()
	var marker struct {
		Relay   string        `json:"relay"`
		Backups []backup.Kept `json:"backups"`
	}
	path := filepath.Join(folder, "hearth-backups.json")
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &marker)
	}
	if err == nil {
		data, err = json.Marshal(marker)
	}
	if err == nil {
		err = os.WriteFile(path, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestNewDatabaseKeepsBackups(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	id := l.put(10)
	good := l.backUp()

	mgr := newManager(t, newStore(t), l.mgr.State().Plan) // it has more entries
	backUp(t, mgr, "")
	last := backUp(t, mgr, "")
	wantBackups(t, mgr.State().Kept, last)
	wantBackups(t, mgr.State().Others, good)
	l.wantCopies(id)
	if got := backup.Newest(l.folder); got != "" {
		t.Errorf("newest = %s, want none", got)
	}

	err := mgr.DeleteOthers(t.Context(), backup.Plan{}, []string{good.Name, last.Name})
	if err == nil || !strings.Contains(err.Error(), "nothing was deleted") {
		t.Errorf("deleting a current backup: %v", err)
	}
	wantBackups(t, mgr.State().Others, good)

	l.must(mgr.DeleteOthers(t.Context(), backup.Plan{}, []string{good.Name}))
	wantBackups(t, mgr.State().Others)
	wantBackups(t, mgr.State().Kept, last)
	l.wantCopies()
}

// After the recovery from a lost database, the backups of the empty one raise no warning.
func TestEmptyBackupsAreNoOthers(t *testing.T) {
	plan := backup.Plan{Folder: t.TempDir(), Keep: 2}
	mgr := newManager(t, newStore(t), plan)
	good := backUp(t, mgr, plan.Folder)

	empty := sqlitetest.Open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{})
	backUp(t, newManager(t, empty, plan), "")

	last := backUp(t, mgr, "")
	wantBackups(t, mgr.State().Kept, last, good)
	wantBackups(t, mgr.State().Others)
}

// Released backups belong to an upgraded database, never to a new one.
func TestReleasedBackups(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hearth.db")
	copyFile(t, "../store/sqlite/testdata/first.db", path)
	released, err := sqlite.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	plan := backup.Plan{Folder: t.TempDir(), Keep: 1}
	old := backUp(t, newManager(t, released, plan), plan.Folder)
	if err := released.Close(); err != nil {
		t.Fatal(err)
	}
	rewriteAsReleased(t, plan.Folder)

	fresh := newManager(t, newStore(t), plan)
	empty := backUp(t, fresh, "")
	wantBackups(t, fresh.State().Others, old)

	db := sqlitetest.Open(t, path, sqlite.Options{})
	upgraded := newManager(t, db, plan)
	write(t, db, "later", 1, 10)
	newer := backUp(t, upgraded, "")
	wantBackups(t, upgraded.State().Kept, newer)
	wantBackups(t, upgraded.State().Others, empty)

	// A backup whose lineage an earlier version has dropped is kept.
	rewriteAsReleased(t, plan.Folder)
	backUp(t, fresh, "")
	wantBackups(t, fresh.State().Others, newer, empty)
}

// An earlier copy of the database keeps the later backups, even once it has outgrown them.
func TestDatabaseSetBack(t *testing.T) {
	path, earlier := filepath.Join(t.TempDir(), "hearth.db"), filepath.Join(t.TempDir(), "hearth.db")
	plan := backup.Plan{Folder: t.TempDir(), Keep: 1}
	if err := sqlitetest.Open(t, path, sqlite.Options{}).Close(); err != nil {
		t.Fatal(err)
	}
	copyFile(t, path, earlier)

	db := sqlitetest.Open(t, path, sqlite.Options{})
	write(t, db, "notes", 2, 10)
	later := backUp(t, newManager(t, db, plan), plan.Folder)

	db = sqlitetest.Open(t, earlier, sqlite.Options{})
	mgr := newManager(t, db, plan)
	backUp(t, mgr, "")
	write(t, db, "notes", 3, 10)
	last := backUp(t, mgr, "")
	wantBackups(t, mgr.State().Kept, last)
	wantBackups(t, mgr.State().Others, later)
}

// Devices fill the earlier copy of a database before its next backup.
func TestDatabaseSetBackAndRefilled(t *testing.T) {
	for _, refilled := range []string{"notes", "photos"} {
		path, earlier := filepath.Join(t.TempDir(), "hearth.db"), filepath.Join(t.TempDir(), "hearth.db")
		plan := backup.Plan{Folder: t.TempDir(), Keep: 1}
		db := sqlitetest.Open(t, path, sqlite.Options{})
		write(t, db, "notes", 1, 10)
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
		copyFile(t, path, earlier)

		db = sqlitetest.Open(t, path, sqlite.Options{})
		write(t, db, "notes", 2, 10)
		later := backUp(t, newManager(t, db, plan), plan.Folder)

		db = sqlitetest.Open(t, earlier, sqlite.Options{})
		write(t, db, refilled, 5, 10)
		mgr := newManager(t, db, plan)
		backUp(t, mgr, "")
		last := backUp(t, mgr, "")
		wantBackups(t, mgr.State().Kept, last)
		wantBackups(t, mgr.State().Others, later)
	}
}

// One loss is given up and another occurs between two backups, so both lack one blob.
func TestLossReplacesLoss(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1})
	first, second := l.put(10), l.put(10)
	l.must(os.Remove(l.original(first)))
	holder := l.backUp()

	l.delete(first)
	l.must(os.Remove(l.original(second)))
	l.backUp()
	last := l.backUp()
	wantBackups(t, l.mgr.State().Kept, last, holder)
}

// The last remains of a corrupt blob are in a backup once the relay has lost those too.
func TestLastRemainsAreSpared(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1})
	id := l.put(10)
	l.must(os.WriteFile(l.original(id), make([]byte, 10), 0o600))
	holder := l.backUp()

	l.must(os.Remove(l.original(id)))
	last := l.backUp()
	wantBackups(t, l.mgr.State().Kept, last, holder)
}

func TestUnlistedCopyOfLostBlobStays(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	id := l.put(10)
	first := filepath.Join(l.folder, l.backUp().Name)
	l.must(os.Remove(first))
	l.must(os.Remove(first + ".blobs"))

	l.must(os.Remove(l.original(id)))
	l.must(l.mgr.Change(backup.Plan{Folder: l.folder, Keep: 1}, false))
	l.backUp()
	l.wantCopies(id)
}
