package foldersync

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/relay/admin/computer"
)

// downgrade rebuilds a closed folder's index with the scripts of an earlier version.
func (c *machine) downgrade(scripts []string, tables map[string]string) {
	name := filepath.Join(StateDir(c.o.Data, c.o.Dir), indexFile)
	check(c.t, os.Rename(name, name+".new"))
	x, err := openIndex(name)
	check(c.t, err)
	for table := range strings.FieldsSeq("files versions chunks entries folder purges old_sizes blobs pieces uses lists former_heads") {
		check(c.t, x.exec("DROP TABLE "+table))
	}

	check(c.t, sqlitex.ExecuteScript(x.conn, strings.Join(scripts, ""), nil))
	check(c.t, x.exec("ATTACH ? AS new", name+".new"))
	for table, columns := range tables {
		check(c.t, errors.Join(x.exec("DELETE FROM main."+table), x.exec(fmt.Sprintf("INSERT INTO main.%s SELECT %s FROM new.%[1]s", table, columns))))
	}
	check(c.t, x.Close())
}

// A purge in an index of version 3 names no author, so it is kept but not confirmed.
func TestIndexWithoutConfirmationsOpens(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"secret": "0", "f": "1"})
	backup := w.backUp()
	a.apply(files{"secret": gone})
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"secret"}})
	syncAll(a)
	a.close()

	tables := map[string]string{"purges": "size, version, content, logged", "folder": "start, max_file_size, joined, forgotten, announced"}
	tables["files"] = "path, head, base, stamp, executable, modified, private, outgrown"
	for table := range strings.FieldsSeq("versions chunks entries old_sizes blobs pieces uses lists") {
		tables[table] = "*"
	}
	a.downgrade([]string{schema1, schema2, schema3}, tables)

	a.apply(files{"copy": "0"})
	a.reopen()
	a.wantProblems(map[string]string{"copy": "for good"})

	a.apply(files{"copy": gone})
	w.restore(backup)
	syncAll(a)
	if plan, _ := w.runCleanup(a, computer.CleanupPolicy{}); len(plan.Marked) != 1 || !a.stored()["0"] || !a.stored()["1"] {
		t.Errorf("%+v left %v", plan, a.stored())
	}
}

// Format 1 has version 1 of the index here, and format 2 has version 2.
func TestEarlierIndexOpens(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(numbered("deleted long ago", 10, "0"))
		b.apply(files{"deleted long ago": gone, "f": "0", "g": "0", "rounded": "0"})
		syncAll(b, a)
		a.close()

		tables := map[string]string{"files": "path, head, base, stamp, executable", "versions": "*", "chunks": "*", "entries": "*"}
		if w.format == 2 {
			tables["folder"], tables["blobs"], tables["pieces"] = "start, max_file_size", "*", "*"
		}
		a.downgrade([]string{schema1, schema2}[:w.format], tables)

		a.apply(files{"f": "1", "g": gone})
		check(t, os.Chtimes(a.path("rounded"), time.Now(), time.Unix(0, dates(t, a.o.Dir)["rounded"]).Truncate(2*time.Second)))
		a.reopen()
		if s := a.mustSync(); s.Sent != 2 || len(s.MassChanges) > 0 {
			t.Errorf("sent %d changes, want 2; announced %v", s.Sent, s.MassChanges)
		}
		syncAll(b)
		wantFiles(files{"f": "1", "rounded": "0"}, a, b)
	})
}

// dropRights takes the index back to version 5, that of release 0.13.
func (c *machine) dropRights() {
	script := "DROP INDEX unseen; PRAGMA user_version = 5;"
	for _, column := range []string{"inode", "taken", "withheld", "change", "change_sent"} {
		script += "ALTER TABLE files DROP " + column + ";"
	}
	check(c.t, sqlitex.ExecuteScript(c.db.conn, script, nil))
}

func TestIndexOfEarlierSyncIsNotConverted(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"f": "0"})

	// a holds the lock, like a running sync of release 0.4.
	a.dropRights()
	check(t, sqlitex.ExecuteScript(a.db.conn, "DROP TABLE former_heads; ALTER TABLE folder DROP restored; PRAGMA user_version = 4;", nil))

	_, err := openSnapshot(t.Context(), a.o.withDefaults())
	wantError(t, err, ErrInUse)
	wantError(t, DismissMassChanges(a.o.Data, a.o.Dir), ErrInUse)
	_, err = OpenCleanup(t.Context(), a.o, w)
	wantError(t, err, ErrInUse)

	check(t, a.db.query("PRAGMA user_version", func(s *sqlite.Stmt) error {
		if got := s.ColumnInt(0); got != 4 {
			t.Errorf("the index has version %d, want 4", got)
		}
		return nil
	}))

	a.close()
	check(t, DismissMassChanges(a.o.Data, a.o.Dir))
}

// After an upgrade, a phone or a command can open the index while the new sync has only just taken the lock.
func TestIndexThatSyncMigratesOpens(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"f": "0"})
	a.dropRights()

	checks := 0
	x, err := openSharedIndex(filepath.Join(a.stateDir, indexFile), func() bool {
		checks++
		if checks == 1 {
			check(t, a.db.prepare())
		}
		return true
	})
	check(t, err)
	defer x.Close()

	if f, err := x.file("f"); err != nil || f.base.Kind != kindFile {
		t.Errorf("got %+v, %v", f, err)
	}
}
