package backup_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func init() { fasttest.CopyDatabases() }

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const relayID = "6e6f2e2e2e"

// newStore opens a store with streams of empty, small and large entries.
func newStore(t testing.TB) *sqlite.Store {
	t.Helper()
	s := sqlitetest.Open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{})
	write(t, s, "empty", 1, 0)
	write(t, s, "notes", 20, 100)
	write(t, s, "photos", 3, 400_000)
	return s
}

// write appends random entries of the given size, one per batch.
func write(t testing.TB, s *sqlite.Store, name string, entries, size int) {
	t.Helper()
	for range entries {
		data := make([]byte, size)
		rand.Read(data)
		batch := protocol.Batch{Epoch: 3, Entries: protocol.NewEntries(data)}
		if _, err := s.Append(t.Context(), store.Append{Space: "default", Name: name, Batch: batch, Writer: "me"}); err != nil {
			t.Fatal(err)
		}
	}
}

// newManager returns a manager that backs up s.
func newManager(t testing.TB, s backup.Source, p backup.Plan) *backup.Manager {
	t.Helper()
	if err := p.Check(); err != nil {
		t.Fatal(err)
	}
	return backup.NewManager(backup.Maker{
		Source: s, Relay: relayID, Version: "1.2.3",
		Files: func(encrypted bool) ([]archive.File, error) {
			return []archive.File{{Name: "encrypted", Data: fmt.Append(nil, encrypted)}}, nil
		},
	}, p, discard(), nil)
}

func discard() *slog.Logger { return slog.New(slog.DiscardHandler) }

// prepareFolder marks the plan's folder as a backup folder.
func prepareFolder(t testing.TB, mgr *backup.Manager) {
	t.Helper()
	if err := mgr.Change(mgr.State().Plan, true); err != nil {
		t.Fatal(err)
	}
}

// backUp backs up to folder, preparing it first, or to the plan's folder if folder is
// empty. It fails the test on error.
func backUp(t testing.TB, mgr *backup.Manager, folder string) backup.Kept {
	t.Helper()
	if folder != "" && folder == mgr.State().Folder {
		prepareFolder(t, mgr)
	}
	created, err := mgr.BackUp(t.Context(), folder, nil)
	if err != nil {
		t.Fatal(err)
	}
	return created
}

// contents verifies a backup and returns its contents.
func contents(t testing.TB, path string, identities []byte) backup.Contents {
	t.Helper()
	r, err := backup.Open(path, identities)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	c, err := r.Prove(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// streamsOf lists the streams of a store.
func streamsOf(t testing.TB, s *sqlite.Store) []store.Stream {
	t.Helper()
	list, err := s.Streams(t.Context(), store.Ref{}, 1000)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// names returns the sorted file names in folder.
func names(t testing.TB, folder string) (list []string) {
	t.Helper()
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		list = append(list, e.Name())
	}
	slices.Sort(list)
	return list
}

func wantError[E error](t testing.TB, err error) E {
	t.Helper()
	e, ok := errors.AsType[E](err)
	if !ok {
		t.Errorf("unexpected error %T: %v", err, err)
	}
	return e
}

func copyFile(t testing.TB, from, to string) {
	t.Helper()
	data, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
