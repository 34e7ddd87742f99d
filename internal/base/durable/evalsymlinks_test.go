//go:build unix

package durable

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestEvalSymlinksThroughJunction(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)
	err = errors.Join(
		os.MkdirAll("junction/data", 0o700), os.WriteFile("junction/data/file", nil, 0o600), os.WriteFile("outside", nil, 0o600),
		os.Symlink("junction/data", "into"), os.Symlink("file", "junction/data/relative"),
		os.Symlink(root+"/outside", "junction/data/absolute"),
		os.Symlink("missing", "junction/data/dangling"), os.Symlink("loop", "junction/data/loop"))
	if err != nil {
		t.Fatal(err)
	}

	// Windows takes a junction for a file, unless it ends the path.
	windows := func(path string) (string, error) {
		target, err := filepath.EvalSymlinks(path)
		if strings.Contains(path, "junction/") || strings.Contains(target, "junction/") {
			return "", syscall.ENOTDIR
		}
		return target, err
	}

	for path, want := range map[string]string{
		"junction/data/file":     root + "/junction/data/file",
		"into/file":              root + "/junction/data/file",
		"junction/data/relative": root + "/junction/data/file",
		"junction/data/absolute": root + "/outside",
		"junction/data/missing":  "",
		"junction/data/dangling": "",
		"junction/data/loop":     "",
	} {
		if got, err := evalSymlinks(path, windows); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v; want %q", path, got, err, want)
		}
	}
}
