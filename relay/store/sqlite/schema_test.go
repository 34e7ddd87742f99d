package sqlite

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"testing"
)

// Open compares the stored text of each CREATE statement byte for byte. Any
// edit inside a released statement, even to a comment, would make this version
// refuse existing databases and older versions refuse new ones. Never update
// these hashes; add a migration instead.
func TestReleasedSchemaIsUnchanged(t *testing.T) {
	t.Parallel()
	for version, want := range map[int]string{
		1: "e2b87df66efff03d9d04fcdb4050290e712fe9cb5e9ef238325d5a9f0224f8df",
		2: "5c667f66a4877a56f8bff27600e934b5de8037911a53cc565b97c01a20f0cc86",
		3: "e3c14c6742d0d162fded8ade63564948fef82cddc494a739cf5a19486c50dddd",
		4: "54fc004be00a8537321fc582e58ffc95dce94968bebc2ab187b169ad2c017b68",
	} {
		objects, err := expectedSchema[version]()
		if err != nil {
			t.Fatal(err)
		}
		h := sha256.New()
		for _, o := range objects {
			fmt.Fprintf(h, "%s\x00%s\x00%s\x00", o.kind, o.name, o.sql)
		}
		if got := hex.EncodeToString(h.Sum(nil)); got != want {
			t.Errorf("schema version %d: got hash %s, want %s", version, got, want)
		}
	}
}

func TestCurrentSchemaHash(t *testing.T) {
	t.Parallel()
	objects, err := expectedSchema[len(migrations)]()
	if err != nil {
		t.Fatal(err)
	}
	if want := hashSchema(len(migrations), objects); currentSchemaHash != want {
		t.Errorf("the migrations have changed; set currentSchemaHash in schema.go to %q", want)
	}
}

// The test replaces expectedSchema, so it must not be parallel.
func TestOpenReplaysNoMigration(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hearth.db")
	if err := create(path); err != nil {
		t.Fatal(err)
	}

	replay := expectedSchema[len(migrations)]
	defer func() { expectedSchema[len(migrations)] = replay }()
	replays := 0
	expectedSchema[len(migrations)] = func() ([]schemaObject, error) {
		replays++
		return replay()
	}

	if _, err := inspect(path); err != nil || replays > 0 {
		t.Errorf("got %d replays and %v, want none", replays, err)
	}
}

func BenchmarkOpen(b *testing.B) {
	path := filepath.Join(b.TempDir(), "hearth.db")
	if err := create(path); err != nil {
		b.Fatal(err)
	}

	b.ReportAllocs()
	for b.Loop() {
		s, err := Open(b.Context(), path, Options{})
		if err != nil {
			b.Fatal(err)
		}
		if err := s.Close(); err != nil {
			b.Fatal(err)
		}
	}
}
