package synccmd

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFolderPaths(t *testing.T) {
	home := t.TempDir()
	dir := filepath.Join(home, "Photos")
	if err := os.MkdirAll(filepath.Join(dir, "sub"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	for _, c := range []struct{ cwd, typed, want string }{
		{".", "a, b.mov", "a, b.mov"},
		{".", "./gone/dir/", "gone/dir"},
		{".", "Photos/gone/a", "gone/a"},
		{".", "~/Photos/a", "a"},
		{".", dir + "/cafe\u0301", "caf\u00e9"},
		{"Photos/sub", "a", "sub/a"},
		{"Photos/sub", "../a", "a"},
		{"Photos", "", ""},
		{"Photos", "../a", ""},
		{".", filepath.Join(home, "a"), ""},
	} {
		t.Chdir(filepath.Join(home, c.cwd))
		got, err := folderPaths(dir, []string{c.typed})
		if (err != nil) != (c.want == "") || err == nil && got[0] != c.want {
			t.Errorf("%q in %s: got %q, %v; want %q", c.typed, c.cwd, got, err, c.want)
		}
	}
}
