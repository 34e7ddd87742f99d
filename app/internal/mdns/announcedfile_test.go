package mdns

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

// The instance name round-trips. A missing file is not an error; a corrupt one is.
func TestAnnouncedFile(t *testing.T) {
	folder := t.TempDir()
	if a, err := readAnnounced(folder); a != (announcedFile{}) || err != nil {
		t.Errorf("missing file: got %+v, %v, want the zero value", a, err)
	}
	want := announcedFile{Instance: "Küche (2)"}
	if err := want.write(folder); err != nil {
		t.Fatal(err)
	}
	if a, err := readAnnounced(folder); a != want || err != nil {
		t.Errorf("got %+v, %v, want the saved name", a, err)
	}
	if err := os.WriteFile(filepath.Join(folder, announcedFileName), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if a, err := readAnnounced(folder); a != (announcedFile{}) || err == nil {
		t.Errorf("corrupt file: got %+v, %v, want an error", a, err)
	}
	n := NewNode("0123456789abcdef", folder, slog.New(slog.DiscardHandler))
	defer n.Close()
	if got := n.DisplayName("Küche"); got != "Küche" {
		t.Errorf("display name = %q, want Küche", got)
	}
}
