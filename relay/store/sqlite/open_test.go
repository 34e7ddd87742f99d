package sqlite_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"github.com/google/go-cmp/cmp"
)

// Open refuses an unusable database with a typed error and modifies neither the file nor
// its WAL.
func TestOpenRefuses(t *testing.T) {
	t.Parallel()
	edit := func(at int64, bytes ...byte) func(*testing.T, string) {
		return func(t *testing.T, path string) {
			t.Helper()
			f, err := os.OpenFile(path, os.O_RDWR, 0)
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			if _, err := f.WriteAt(bytes, at); err != nil {
				t.Fatal(err)
			}
		}
	}
	content := func(data []byte) func(*testing.T, string) {
		return func(t *testing.T, path string) {
			t.Helper()
			if err := os.WriteFile(path, data, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	statements := func(list ...string) func(*testing.T, string) {
		return func(t *testing.T, path string) { t.Helper(); execSQL(t, path, list...) }
	}
	truncated := func(size int64) func(*testing.T, string) {
		return func(t *testing.T, path string) {
			t.Helper()
			if err := os.Truncate(path, size); err != nil {
				t.Fatal(err)
			}
		}
	}
	// Two starting points: a closed database, and one with a commit in its WAL.
	intact := map[bool]string{false: tempPath(t)}
	s := open(t, intact[false], sqlite.Options{})
	write(t, s, "notes", "a", string(make([]byte, 20_000)))
	closeStore(t, s)
	path := snapshot(t, intact[false])
	s = open(t, path, sqlite.Options{})
	write(t, s, "notes", "b")
	intact[true] = snapshot(t, path)
	closeStore(t, s)

	notOurs := func(t *testing.T, err error) { t.Helper(); wantError[*sqlite.NotOursError](t, err) }
	newer := func(t *testing.T, err error) { t.Helper(); wantError[*sqlite.NewerError](t, err) }
	schema := func(t *testing.T, err error) { t.Helper(); wantError[*sqlite.SchemaError](t, err) }
	corrupt := func(t *testing.T, err error) { t.Helper(); wantError[*sqlite.CorruptFileError](t, err) }
	for _, c := range []struct {
		name    string
		corrupt func(*testing.T, string)
		want    func(*testing.T, error)
		skipWAL bool // the WAL has a copy of the corrupted page
	}{
		{"empty", truncated(0), corrupt, false},
		{"shorter than a header", truncated(50), corrupt, false},
		{"only a header", truncated(100), corrupt, false},
		{"cut in the first page", truncated(3000), corrupt, false},
		{"only the first page", truncated(4096), corrupt, false},
		{"last page missing", func(t *testing.T, path string) {
			t.Helper()
			info, err := os.Stat(path)
			if err != nil {
				t.Fatal(err)
			}
			truncated(info.Size()-4096)(t, path)
		}, corrupt, true},
		{"text file", content(bytes.Repeat([]byte("not a database "), 1000)), notOurs, false},
		{"zeros", content(make([]byte, 1<<16)), notOurs, false},
		{"wrong magic", edit(0, 'X'), notOurs, false},
		{"wrong application ID", statements("PRAGMA application_id = 1"), notOurs, false},
		{"wrong application ID in the header only", edit(68, 0, 0, 0, 0), notOurs, false},
		{"newer version", statements("PRAGMA user_version = 1000"), newer, false},
		{"negative version", statements("PRAGMA user_version = -1"), newer, false},
		{"version 0", statements("PRAGMA user_version = 0"), schema, false},
		{"missing trigger", statements("DROP TRIGGER run_never_goes"), schema, false},
		{"altered trigger", statements("DROP TRIGGER run_never_goes",
			"CREATE TRIGGER run_never_goes BEFORE DELETE ON run WHEN 0 BEGIN SELECT 1; END"), schema, false},
		{"extra trigger", statements("CREATE TRIGGER more AFTER INSERT ON run BEGIN SELECT 1; END"), schema, false},
		{"missing table", statements("DROP TABLE batch"), schema, false},
		{"extra table", statements("CREATE TABLE more (x)"), schema, false},
		{"extra column", statements("ALTER TABLE batch ADD COLUMN more TEXT"), schema, false},
		{"extra index", statements("CREATE INDEX more ON run (count)"), schema, false},
		{"extra view", statements("CREATE VIEW more AS SELECT * FROM run"), schema, false},
		{"corrupt schema", func(t *testing.T, path string) {
			t.Helper()
			edit(100, bytes.Repeat([]byte{0xff}, 200)...)(t, path)
		}, corrupt, false},
		{"corrupt stream table", func(t *testing.T, path string) {
			t.Helper()
			edit((rootPage(t, path, "stream")-1)*4096, bytes.Repeat([]byte{0xff}, 200)...)(t, path)
		}, corrupt, true},
		{"corrupt space table", func(t *testing.T, path string) {
			t.Helper()
			table, index := rootPage(t, path, "space"), rootPage(t, path, "sqlite_autoindex_space_1")
			for _, page := range []int64{table, index} {
				edit((page-1)*4096, bytes.Repeat([]byte{0xff}, 200)...)(t, path)
			}
		}, corrupt, false},
	} {
		for _, withWAL := range []bool{false, true} {
			if withWAL && c.skipWAL {
				continue
			}
			t.Run(fmt.Sprintf("%s, WAL %t", c.name, withWAL), func(t *testing.T) {
				t.Parallel()
				path := snapshot(t, intact[withWAL])
				c.corrupt(t, path)
				before := fileHashes(t, path)
				for range 2 {
					s, err := sqlite.Open(t.Context(), path, sqlite.Options{})
					if err == nil {
						closeStore(t, s)
						t.Fatal("Open succeeded, want an error")
					}
					c.want(t, err)
					r, err := sqlite.OpenReader(path)
					if err == nil {
						err = errors.Join(readEverything(t.Context(), r), r.Close())
					}
					if err == nil {
						t.Fatal("reading succeeded, want an error")
					}
				}
				if diff := cmp.Diff(before, fileHashes(t, path)); diff != "" {
					t.Errorf("files changed (-before +after):\n%s", diff)
				}
			})
		}
	}
}

func rootPage(t *testing.T, path, table string) int64 {
	t.Helper()
	return selectInt(t, path, "SELECT rootpage FROM sqlite_schema WHERE name = '"+table+"'")
}

func readEverything(ctx context.Context, r *sqlite.Reader) error {
	_, err := r.Streams(ctx, store.Ref{}, 1000)
	return err
}

// Open does not create a database over a WAL whose database is missing.
func TestOpenRefusesOrphanWAL(t *testing.T) {
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "a")
	killed := snapshot(t, path)
	if err := os.Remove(killed); err != nil {
		t.Fatal(err)
	}
	before := fileHashes(t, killed)
	_, err := sqlite.Open(t.Context(), killed, sqlite.Options{})
	wantError[*sqlite.CorruptFileError](t, err)
	_, err = sqlite.OpenReader(killed)
	wantError[*sqlite.CorruptFileError](t, err)
	if diff := cmp.Diff(before, fileHashes(t, killed)); diff != "" {
		t.Errorf("files changed (-before +after):\n%s", diff)
	}
}

func TestOpenFails(t *testing.T) {
	if _, err := sqlite.Open(t.Context(), t.TempDir(), sqlite.Options{}); err == nil {
		t.Error("Open of a folder succeeded")
	}
	if _, err := sqlite.Open(t.Context(), filepath.Join(tempPath(t), "deeper"), sqlite.Options{}); err == nil {
		t.Error("Open in a missing folder succeeded")
	}
	if _, err := sqlite.OpenReader(tempPath(t)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want ErrNotExist", err)
	}
}

// File names are not interpreted as URIs, and a leftover temporary file does not prevent
// creation.
func TestOpenNames(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	for _, name := range []string{"hearth.db", "a b.db", "50%.db", "what?mode=memory", "a#b", "ü.db", "file:x", ":memory:"} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), name)
			if err := os.WriteFile(path+".new", []byte("cut short"), 0o600); err != nil {
				t.Fatal(err)
			}
			for i := range 2 {
				s := open(t, path, sqlite.Options{})
				if w := write(t, s, "notes", "a"); w.Last != uint64(i+1) {
					t.Errorf("wrong position: %+v", w)
				}
				closeStore(t, s)
			}
			files, err := os.ReadDir(filepath.Dir(path))
			if err != nil || len(files) != 1 || files[0].Name() != name {
				t.Errorf("got files %v, %v, want only the database", files, err)
			}
			info, err := os.Stat(path)
			if err != nil {
				t.Fatal(err)
			}
			if info.Mode().Perm() != 0o600 {
				t.Errorf("got mode %s, want 0600", info.Mode())
			}
		})
	}
}
