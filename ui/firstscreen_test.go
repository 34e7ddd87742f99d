package ui

import (
	"testing"
	"time"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest/screentest"
)

func TestFirstScreenOfLinkedWindow(t *testing.T) {
	for name, c := range map[string]struct {
		before func(*modeSwitcher, *fakeLink, *screentest.Harness) // the relay lists a folder
		want   string
	}{
		"at once": {func(*modeSwitcher, *fakeLink, *screentest.Harness) {}, foldersTitle},
		"after the rights arrive": {func(m *modeSwitcher, l *fakeLink, h *screentest.Harness) {
			l.remote = h.Env.Owner
			m.followLink()
		}, foldersTitle},
		"after the user's choice": {func(m *modeSwitcher, _ *fakeLink, _ *screentest.Harness) {
			m.main.showTitle(settingsTitle)
		}, settingsTitle},
		"late": {func(m *modeSwitcher, _ *fakeLink, _ *screentest.Harness) {
			m.main.env.Now = func() time.Time { return time.Now().Add(2 * folderListWait) }
		}, overviewTitle},
	} {
		h, l := screentest.New(t), newFakeLink()
		source := &screentest.FakeFolders{}
		m, _ := newModesWithFolders(h, l, source)

		c.before(m, l, h)
		source.OnRelay = []computer.RelayFolder{{Name: "Photos", Stream: "Photos"}}
		m.main.updateFolders()
		if got := m.main.currentScreen().Title(); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestLinkedWindowWithOwnFolderOpensOnFolders(t *testing.T) {
	source := &screentest.FakeFolders{Folders: []computer.Folder{{Dir: "/notes"}}}
	m, _ := newModesWithFolders(screentest.New(t), newFakeLink(), source)
	if got := m.main.currentScreen().Title(); got != foldersTitle {
		t.Errorf("got %s, want Folders", got)
	}
}
