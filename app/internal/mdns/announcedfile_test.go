package mdns

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The instance name round-trips. A missing file causes no warning; a corrupt one does.
func TestAnnouncedFile(t *testing.T) {
	var warnings strings.Builder
	log := slog.New(slog.NewTextHandler(&warnings, nil))
	folder := t.TempDir()
	if a := readAnnounced(folder, log); a != (announcedFile{}) || warnings.Len() > 0 {
		t.Errorf("missing file: got %+v, %v, want the zero value", a, &warnings)
	}
	want := announcedFile{Instance: "Küche (2)"}
	if err := want.write(folder); err != nil {
		t.Fatal(err)
	}
	if a := readAnnounced(folder, log); a != want || warnings.Len() > 0 {
		t.Errorf("got %+v, %v, want the saved name", a, &warnings)
	}
	if err := os.WriteFile(filepath.Join(folder, announcedFileName), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if a := readAnnounced(folder, log); a != (announcedFile{}) || warnings.Len() == 0 {
		t.Errorf("corrupt file: got %+v, %v, want a warning", a, &warnings)
	}
	n := NewNode("0123456789abcdef", folder, slog.New(slog.DiscardHandler))
	defer n.Close()
	if got := n.DisplayName("Küche"); got != "Küche" {
		t.Errorf("display name = %q, want Küche", got)
	}
}
