package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/relay/admin"
)

func TestSavePreservesLaterEdits(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("HOME", folder)
	t.Setenv("USERPROFILE", folder)
	path := filepath.Join(folder, FileName)
	wantFile := func(want string) {
		t.Helper()
		if data, err := os.ReadFile(path); strings.Join(strings.Fields(string(data)), "") != want {
			t.Errorf("file = %s, %v; want %s", data, err, want)
		}
	}
	s := Settings{ForFolder(folder), File{Name: new("since deleted"), Open: new(false)}}
	const edited = `{"automations":{"programs":{"p":{"path":"~/p"}},"runs_keep":5,"secrets":{"k":"a&bc"}},` +
		`"backup_every":"1d","backup_folder":"~/b","later":1.0,"open":true,"trusted_proxies":["::1"]}`
	os.WriteFile(path, []byte(edited), 0o600)

	change := admin.Change{Open: new(false), RunsKeep: new(7)}
	previous, err := s.Save(change)
	if err != nil {
		t.Fatal(err)
	}
	wantFile(strings.NewReplacer("true", "false", "5", "7").Replace(edited))
	if b, p := *previous.BackupFolder, previous.Automations.Programs["p"].Path; b != filepath.Join(folder, "b") || p != filepath.Join(folder, "p") {
		t.Errorf("paths = %s and %s, want them in %s", b, p, folder)
	}
	previous.Write(folder)
	wantFile(edited)

	for name, text := range map[string]string{
		"half-edited":             edited[:40],
		"too large once indented": `{"later":[` + strings.Repeat("1,", maxFileBytes/4) + `1]}`,
	} {
		os.WriteFile(path, []byte(text), 0o600)
		if _, err := s.Save(change); err == nil {
			t.Errorf("%s: saved, want an error", name)
		}
		wantFile(text)
	}
}
