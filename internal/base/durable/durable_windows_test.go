package durable

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestWindowsShares(t *testing.T) {
	for path, want := range map[string]bool{
		`\\nas\share`: true, `\\?\UNC\nas\share\data`: true, `\\.\unc\nas\share`: true,
		`C:\UNC\data`: false, `\\?\C:\data`: false, `\\.\C:\data`: false,
	} {
		if got := isShare(path); got != want {
			t.Errorf("isShare(%s) = %v, want %v", path, got, want)
		}
	}
}

func TestWindowsWriteWaitsForReader(t *testing.T) {
	path := filepath.Join(t.TempDir(), "settings.json")
	synctest.Test(t, func(t *testing.T) {
		reader, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := WriteFile(path, []byte("early")); err == nil {
			t.Error("replaced a file that stayed open")
		}
		time.AfterFunc(300*time.Millisecond, func() { reader.Close() })
		if err := WriteFile(path, []byte("new")); err != nil {
			t.Fatal(err)
		}
	})
	if data, err := ReadFile(path); string(data) != "new" {
		t.Errorf("got %q, %v, want the new contents", data, err)
	}
}
