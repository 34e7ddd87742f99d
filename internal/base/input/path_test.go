package input

import (
	"path/filepath"
	"testing"
)

func TestPath(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	for path, want := range map[string]string{
		"~": home, "~/": home, "~/a/b": filepath.Join(home, "a", "b"),
		"": "", "-": "-", "./~/a": "./~/a", "~draft.json": "~draft.json",
	} {
		if got, err := Path(path); got != want || err != nil {
			t.Errorf("Path(%q) = %q, %v; want %q", path, got, err, want)
		}
	}
}
