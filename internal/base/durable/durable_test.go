package durable_test

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/internal/base/durable"
)

// MakeFolder creates parents with mode 0700, keeps existing modes, and fails below a
// file.
func TestMakeFolder(t *testing.T) {
	parent := t.TempDir()
	path := filepath.Join(parent, "a", "b", "c")
	for range 2 {
		if err := durable.MakeFolder(path); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range []string{path, filepath.Dir(path)} {
		if info, err := os.Stat(p); err != nil || !info.IsDir() || info.Mode().Perm() != 0o700 {
			t.Errorf("Stat(%s) = %v, %v; want a directory with mode 0700", p, info, err)
		}
	}
	if err := os.Chmod(path, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := durable.MakeFolder(path); err != nil {
		t.Error(err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("mode of existing folder = %v, %v; want 0755", info.Mode(), err)
	}
	file := filepath.Join(parent, "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := durable.MakeFolder(filepath.Join(file, "folder")); err == nil {
		t.Error("MakeFolder below a file succeeded, want error")
	}
}

// WriteFile replaces the content, sets mode 0600 and leaves no temporary file.
func TestWriteFile(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, "file")
	for _, content := range []string{"first, and longer", "second"} {
		if err := durable.WriteFile(path, []byte(content)); err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(path)
		if err != nil || string(got) != content {
			t.Errorf("unexpected content %q, error %v", got, err)
		}
	}
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode = %v, %v; want 0600", info.Mode(), err)
	}
	checkOneEntry(t, folder)
}

// A failed write leaves no temporary file.
func TestWriteFileFails(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, "file")
	if err := os.Mkdir(path, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := durable.WriteFile(path, nil); err == nil {
		t.Error("WriteFile over a folder succeeded, want error")
	}
	checkOneEntry(t, folder)
	if err := durable.WriteFile(filepath.Join(folder, "none", "file"), nil); err == nil {
		t.Error("WriteFile in a missing folder succeeded, want error")
	}
}

func checkOneEntry(t *testing.T, folder string) {
	t.Helper()
	list, err := os.ReadDir(folder)
	if err != nil || len(list) != 1 {
		t.Errorf("ReadDir = %v, %v; want one entry", list, err)
	}
}
