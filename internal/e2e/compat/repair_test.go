package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/rottest"
)

// The current program knows which identity the release has accepted.
func TestReleasedAcceptedIdentity(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSixthRelease(t)
	current.data = released.data

	stop := released.serve(t)
	stop()
	check(t, os.Remove(filepath.Join(current.data, "identity.pem")))

	current.serve(t)
	current.await(t, "identity has changed", 1, "status")
	current.run(t, "status", "--accept-identity")
	current.await(t, `"identity_changed"`, 0, "status", "--json")
}

// The current program finds damage in a backup by the hash that the release has recorded.
func TestReleasedBackupHashes(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSixthRelease(t)
	current.data = released.data
	dir := t.TempDir()

	stop := released.serve(t)
	released.run(t, "append", "list", "milk")
	released.run(t, "backup", dir, "--every", "24h", "--keep", "5")
	stop()

	name := backupNames(folderSizes(t, dir))[0]
	content := []byte(readFile(t, dir, name))
	content[len(content)/2] ^= 1
	writeFile(t, dir, name, string(content))

	current.serve(t)
	current.run(t, "append", "list", "bread")
	current.run(t, "backup")
	if list := current.run(t, "restore", dir, "--list"); !strings.Contains(list, "damaged") {
		t.Errorf("the list marks no backup as damaged:\n%s", list)
	}
}

// The current program repairs the release's database from the release's backup.
func TestReleasedDatabaseIsRepaired(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSixthRelease(t)

	stop := released.serve(t)
	released.run(t, "append", "list", "milk")
	released.run(t, "backup")
	stop()

	check(t, rottest.FlipSegment(filepath.Join(released.data, "hearth.db"), "list", 1))
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))

	repair := []string{"verify", "--repair", "--json"}
	output := current.run(t, repair...)
	if released.isNewestRelease() {
		wantMembers(t, "verify --repair", released.run(t, repair...), output)
	}

	current.serve(t)
	current.await(t, "milk\n", 1, "read", "list")
}

// Without the timelines, a repair marks the entries from the release's backup as unproven.
func TestReleasedRepairIsUnproven(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEighthRelease(t)

	stop := released.serve(t)
	released.run(t, "append", "list", "milk")
	released.run(t, "backup")
	released.run(t, "append", "list", "bread")
	stop()

	for _, table := range []string{"run", "timeline"} {
		check(t, rottest.ZeroRoot(filepath.Join(released.data, "hearth.db"), table))
	}
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))

	repair := []string{"verify", "--repair", "--accept-loss", "--json"}
	output := current.run(t, repair...)
	if !strings.Contains(output, `"unproven": true`) {
		t.Fatalf("got %s, want unproven entries", output)
	}
	if released.isNewestRelease() {
		wantMembers(t, "verify --repair", released.run(t, repair...), output)
	}
}
