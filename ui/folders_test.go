package ui

import (
	"testing"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestOverviewLeadsToFolders(t *testing.T) {
	h := screentest.New(t)
	h.Env.Folders = &screentest.FakeFolders{Folders: []console.Folder{{Dir: "/notes", Conflicts: []string{"copy.md"}}}}
	h.Env.ConnectToRelay, h.Env.Restore = func() {}, func(string) {}
	s := openWindow(t, h, Options{})
	for _, button := range []string{"Sync a folder", "View folders"} {
		s.window.showScreen(s.window.overview)
		s.Reload()
		uitest.WantText(t, s.window.content, "“notes” has 1 conflict.")
		if size := s.window.content.MinSize(); size.Width > 800 || size.Height > 600 {
			t.Errorf("the window needs %v", size)
		}
		uitest.TapText(t, s.window.content, button)
		uitest.WantText(t, s.window.content, "copy.md")
	}
}
