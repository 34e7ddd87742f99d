package ui

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/internal/testutil/rottest"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// A zeroed page of entries gives one plain message with a Repair button, on Streams and on Overview.
func TestCorruptPageIsReportedOnce(t *testing.T) {
	dir := t.TempDir()
	t.Run("write", func(t *testing.T) {
		h := screentest.NewIn(t, dir)
		for i := range 30 {
			h.Write("notes", fmt.Sprintf("note-%d-%s", i, strings.Repeat(".", 1000)))
		}
	})
	if err := rottest.ZeroPage(filepath.Join(dir, "hearth.db"), "note-15-"); err != nil {
		t.Fatal(err)
	}

	s := openWindow(t, screentest.NewIn(t, dir), Options{})
	wantOneMessage := func() {
		t.Helper()
		s.Reload()
		text := uitest.VisibleText(s.window.content)
		if strings.Count(text, "“notes” is corrupt") != 1 || strings.Count(text, "Repair") != 1 {
			t.Errorf("want one message and one button in:\n%s", text)
		}
		for _, unwanted := range []string{"sqlite", "SQLite", "hearth verify", "Cannot read", "storage is failing", "0 matches"} {
			uitest.WantNoText(t, s.window.content, unwanted)
		}
	}

	s.Reload()
	uitest.FindAll[*widgets.RowList](s.window.content)[0].Select(0)
	s.Drain()
	test.Type(s.window.streams.FilterField(), "milk")
	s.Drain()
	wantOneMessage()
	uitest.WantText(t, s.window.content, "The search has failed")

	if _, err := s.Env.Owner.Verify(t.Context(), admin.StreamRef{}, nil); err != nil {
		t.Fatal(err)
	}
	s.window.showScreen(s.window.overview)
	wantOneMessage()
}
