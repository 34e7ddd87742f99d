package backup

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay/protocol"
)

// A list is accepted only if it is complete, and then yields all its lines.
func FuzzReadList(f *testing.F) {
	line := []byte(listLine("dir", protocol.BlobID{1}))
	f.Add(append(line, listChecksum(line)...))
	f.Add(line)
	path := filepath.Join(f.TempDir(), "list")

	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		listed := make(map[string]bool)
		if readList(path, listed) != nil {
			return
		}

		lines := data[:len(data)-len(listChecksum(nil))]
		if !bytes.HasSuffix(data, listChecksum(lines)) {
			t.Errorf("accepted %q", data)
		}
		for line := range bytes.Lines(lines) {
			if !listed[string(line)] {
				t.Errorf("lost the line %q", line)
			}
		}
	})
}
