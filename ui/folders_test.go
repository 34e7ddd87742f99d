package ui

import (
	"context"
	"slices"
	"testing"

	"hearth/internal/admin"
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

func TestLastScreens(t *testing.T) {
	h := screentest.New(t)
	h.Env.Folders = &screentest.FakeFolders{}
	var got []string
	for _, s := range openWindow(t, h, Options{}).window.shortcuts()[6:9] {
		got = append(got, string(s.key)+" "+s.description)
	}
	if want := []string{"7 Show Folders", "8 Show Backups", "9 Show Settings"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// systemConsole lists the stream "system" as the system stream, which clients cannot write.
type systemConsole struct{ admin.Owner }

func (c systemConsole) Streams(ctx context.Context, after console.StreamRef, limit int) ([]console.Stream, error) {
	list, err := c.Owner.Streams(ctx, after, limit)
	for i := range list {
		if list[i].Name == "system" {
			list[i].Name = console.RelayStream
		}
	}
	return list, err
}

func TestSystemEventsAreNotUserData(t *testing.T) {
	h := screentest.New(t)
	h.Env.Console, h.Env.Folders = systemConsole{h.Env.Console}, &screentest.FakeFolders{}
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)
	s.Write("system", "paired")
	s.Reload()
	uitest.WantText(t, s.window.content, "Sync a folder")
	uitest.WantNoText(t, s.window.content, "Your data has no backup.")

	s.Write("tasks", "one")
	s.Reload()
	uitest.WantNoText(t, s.window.content, "Sync a folder")
	uitest.WantText(t, s.window.content, "Your data has no backup.")
}
