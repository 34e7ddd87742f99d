package foldersync

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// Whatever the file holds, the next path that is recorded reads back with its fingerprint.
func FuzzPathsFile(f *testing.F) {
	for _, seed := range []string{"", "7\x00/a\x00/b", "7\x00/a\x00fingerprint 7 8 9\x00/b", "7\x00/a\x00fingerprint 6 8"} {
		f.Add([]byte(seed))
	}
	state := f.TempDir()
	f.Fuzz(func(t *testing.T, data []byte) {
		check(t, os.WriteFile(filepath.Join(state, pathsFile), data, 0o600))
		before := readRemembered(state)
		want := fingerprint{changed: 1 << 60, inode: 1 << 63, born: -1, dated: 1 << 61}
		check(t, before.record("/moved", want))

		after := readRemembered(state)
		if after.Dir != "/moved" || after.fingerprint != want {
			t.Errorf("got %+v, want /moved with %+v", after, want)
		}
		if filepath.IsAbs(before.Dir) && before.Dir != after.Dir && !slices.Contains(after.former, before.Dir) {
			t.Errorf("the former paths %q lack %q", after.former, before.Dir)
		}
	})
}
