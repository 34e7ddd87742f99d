package appstate

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestMissingAndSavedFile(t *testing.T) {
	dir := t.TempDir()
	for _, want := range [][]int{nil, {1, 2}} {
		if want != nil {
			if err := WriteJSON(dir, "f", want); err != nil {
				t.Fatal(err)
			}
		}

		var got []int
		found, err := ReadRequired(dir, "f", &got)
		if err != nil || found != (want != nil) || !slices.Equal(got, want) {
			t.Errorf("required: got %v, %t, %v, want %v", got, found, err, want)
		}
		if got := ReadOptional[[]int](dir, "f", nil); !slices.Equal(got, want) {
			t.Errorf("optional: got %v, want %v", got, want)
		}
	}
}

func TestDamagedFile(t *testing.T) {
	for name, create := range map[string]func(path string) error{
		"empty":      func(path string) error { return os.WriteFile(path, nil, 0o600) },
		"wrong type": func(path string) error { return os.WriteFile(path, []byte(`[1, "2"]`), 0o600) },
		"directory":  func(path string) error { return os.Mkdir(path, 0o700) },
		"too large": func(path string) error {
			return errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, maxSize+1))
		},
	} {
		dir := t.TempDir()
		if err := create(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}

		want := name + " is corrupt"
		if _, err := ReadRequired(dir, name, new([]int)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}

		var log strings.Builder
		got := ReadOptional[[]int](dir, name, slog.New(slog.NewTextHandler(&log, nil)))
		if got != nil || !strings.Contains(log.String(), want) {
			t.Errorf("%s: got %v and the log %q", name, got, &log)
		}
	}
}
