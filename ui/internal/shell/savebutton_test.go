package shell

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

// An entry is written in full, and a failed save keeps the existing file.
func TestWriteFile(t *testing.T) {
	uitest.UseApp()
	whole := strings.Repeat("0123456789", 20_000)
	runNow := func(work func(context.Context) (func(), error), onError func(error)) {
		if show, err := work(t.Context()); err != nil {
			onError(err)
		} else {
			show()
		}
	}
	status := widgets.NewParagraph("", style.ColorMuted)
	status.Resize(fyne.NewSize(400, 100))
	button := NewSaveButton(&Env{RunAsync: runNow}, nil, status.SetColored)
	path := filepath.Join(t.TempDir(), FileName("notes", 1, render.KindText))
	button.writeFile(path, SaveTarget{Read: func(context.Context) ([]byte, error) { return []byte(whole), nil }})
	uitest.WantText(t, status, "Saved as notes-1.txt, 200,000 bytes.")
	if got, err := os.ReadFile(path); err != nil || string(got) != whole {
		t.Errorf("saved %d bytes, %v; want the complete entry", len(got), err)
	}

	button.writeFile(path, SaveTarget{Read: func(context.Context) ([]byte, error) { return nil, admin.ErrNotFound }})
	uitest.WantText(t, status, "Cannot write", "notes-1.txt")
	if got, err := os.ReadFile(path); string(got) != whole {
		t.Errorf("a failed save left %d bytes, %v", len(got), err)
	}
}

func TestFileName(t *testing.T) {
	for _, test := range []struct {
		stream string
		kind   render.Kind
		want   string
	}{
		{"notes", render.KindJSON, "notes-7.json"},
		{"..a/b:c", KindHex, "a-b-c-7.bin"},
	} {
		if got := FileName(test.stream, 7, test.kind); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
