package ui

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func TestFailureOutlivesDialogBelow(t *testing.T) {
	s, di := newDesktopFixture(t, screentest.DefaultSettings)
	restore := widgets.NewPagedDialog(di.window, "Restore", 400, di.keepFailureVisible)
	restore.Open()
	di.showFailure(errors.New("the port is in use"))
	restore.Close()
	uitest.WantText(t, s.Dialog(), "The relay has stopped", "The port is in use.")
}

// The window can quit although closing only hides it.
func TestQuitFromWindow(t *testing.T) {
	for name, request := range map[string]func(*testing.T, *fixture){
		"sidebar": func(t *testing.T, s *fixture) { uitest.TapText(t, s.window.sidebar.content, "Quit") },
		"Ctrl+Q": func(t *testing.T, s *fixture) {
			needtest.Platform(t, "linux", "windows") // the application menu takes Cmd+Q
			for _, key := range s.window.shortcuts() {
				if key.key == fyne.KeyQ {
					key.run()
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, di := newDesktopFixture(t, screentest.DefaultSettings)
			di.hasTray, di.values.Tray.Value = true, true
			quit := false
			di.quit = func() { quit = true }

			request(t, s)
			uitest.WantText(t, s.Dialog(), "Quit Hearth?")
			s.TapDialog("Quit")
			if !quit || len(s.Applied) > 0 {
				t.Errorf("quit = %t with the changes %+v, want a quit without changes", quit, s.Applied)
			}
		})
	}
}

func TestQuitAsksOnceIfSyncingStops(t *testing.T) {
	for _, c := range []struct {
		name    string
		prepare func(*desktopIntegration)
		asks    bool
	}{
		{"no way to reopen", func(*desktopIntegration) {}, true},
		{"first close without a tray", func(di *desktopIntegration) { di.canRaise = true }, true},
		{"first close with a tray", func(di *desktopIntegration) { di.hasTray = true }, true},
		{"tray declined", func(di *desktopIntegration) { di.hasTray, di.values.Tray.Origin = true, admin.OriginFile }, true},
		{"link", func(di *desktopIntegration) { di.env.Link = newFakeLink() }, true},
		{"service", func(di *desktopIntegration) { di.isService = true }, false},
		{"service with an upload", func(di *desktopIntegration) { di.isService, di.env.Uploading = true, true }, true},
		{"service with a folder", func(di *desktopIntegration) {
			di.isService, di.env.Folders = true, &screentest.FakeFolders{Folders: []computer.Folder{{Dir: "/notes"}}}
		}, true},
		{"failed relay", func(di *desktopIntegration) { di.showFailure(errors.New("disk error")) }, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, di := newDesktopFixture(t, screentest.DefaultSettings)
			quit := false
			di.quit = func() { quit = true }
			c.prepare(di)
			di.onCloseRequest()
			if c.asks {
				di.onCloseRequest()
				s.window.escape()
				s.Drain()
				if quit || s.Dialog() != nil || len(s.Applied) > 0 {
					t.Fatal("Esc did not cancel closing")
				}
				di.onCloseRequest()
				s.TapDialog("Quit")
			}
			if !quit {
				t.Error("the program did not quit")
			}
		})
	}
}
