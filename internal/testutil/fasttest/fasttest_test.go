package fasttest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/base/testhook"
	"hearth/internal/data/seal"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func TestCheapKeys(t *testing.T) {
	UseCheapKeys()
	entry := seal.NewKeyEntry(seal.GenerateKey(), "right", seal.DefaultKDF, 0)
	if entry.Unlock("right") == nil || entry.Unlock("wrong") != nil {
		t.Error("only the right passphrase must unlock the entry")
	}
	if (seal.KDF{MemoryKiB: 8, Passes: 1, Lanes: 1}).Validate() == nil {
		t.Error("Validate accepts weak parameters")
	}

	testhook.DeriveKey = nil
	if entry.Unlock("right") != nil {
		t.Error("Argon2id unlocks a cheap entry")
	}
}

func TestProgramLacksCheapKeys(t *testing.T) {
	for _, tags := range []string{"headless", "migrated_fynedo"} {
		out, err := exec.Command("go", "list", "-deps", "-tags", tags, "hearth/app").Output()
		if err != nil || !strings.Contains(string(out), "hearth/internal/data/seal\n") {
			t.Fatalf("go list: %v\n%s", err, out)
		}
		if strings.Contains(string(out), "fasttest") {
			t.Errorf("the program with the tag %s imports fasttest", tags)
		}
	}
}

// Backups tell databases apart by their timelines.
func TestCopiesHaveOwnTimelines(t *testing.T) {
	CopyDatabases()
	seen := make(map[string]bool)
	for range 3 {
		s := sqlitetest.Open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{})
		lineage, err := s.Lineage(t.Context())
		if err != nil || len(lineage) != 1 || seen[lineage[0].ID] {
			t.Fatalf("got %v, %v; want one new timeline", lineage, err)
		}
		seen[lineage[0].ID] = true
	}
}
