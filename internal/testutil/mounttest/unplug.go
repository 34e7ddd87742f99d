package mounttest

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/internal/data/appstate"
)

// Unplug imitates unplugging a backup disk, and needs no root. It tells the relay with the data
// folder data that folder was a mount point, and moves folder away.
func Unplug(t testing.TB, data, folder string) (plugIn func()) {
	t.Helper()
	const mounts = "backup-mounts.json"
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}

	must(appstate.WriteJSON(data, mounts, []map[string]string{{"folder": folder, "mount_point": folder}}))
	must(os.Rename(folder, folder+".unplugged"))
	return func() {
		must(os.Rename(folder+".unplugged", folder))
		must(os.Remove(filepath.Join(data, mounts)))
	}
}
