package foldersync

import (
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
