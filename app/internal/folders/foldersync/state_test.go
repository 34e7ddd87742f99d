package foldersync

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDefaultStreamName(t *testing.T) {
	dir, long := t.TempDir(), strings.Repeat("x", 65)
	for name, want := range map[string]string{
		"My Notes":   "my-notes",
		"Заметки":    "folder-91de62ea",
		"Фото":       "folder-bfbd87d6",
		"Caf\u00e9":  "caf-98ad42b5",
		"cafe\u0301": "caf-98ad42b5",
		long:         long[:55] + "-7f5fb567",
	} {
		if got := StreamName(filepath.Join(dir, name)); got != want {
			t.Errorf("StreamName(%q) = %q, want %q", name, got, want)
		}
	}
}

func TestDamagedOptionalStateStopsNoSync(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	for _, name := range []string{unannouncedFile, followedFile, wrappedFile, rehashFile} {
		check(t, os.WriteFile(filepath.Join(a.stateDir, name), nil, 0o600))
	}

	a.reopen()
	a.write(files{"f": "1"})
	syncAll(a, b)
	wantFiles(files{"f": "1"}, b)
}
