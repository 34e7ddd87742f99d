package ui

import (
	"testing"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// The relay signals a write and a refusal, and one reload shows each on Overview.
func TestOverviewIsLive(t *testing.T) {
	s := newFixture(t)
	s.Key = s.AddKey("Laptop").Secret
	s.window.showScreen(s.window.overview)
	s.Write("notes", "one")
	s.Reload()

	for want, request := range map[string]func(){
		"notes 3":                           func() { s.Write("notes", "two", "three") },
		"bad_request notes Laptop just now": func() { s.Post("notes", []byte("no CBOR")) },
	} {
		changed, stop := s.Env.Console.Changes()
		request()
		<-changed
		stop()

		s.Reload()
		uitest.WantText(t, s.window.overview.Content(), want)
	}
}

func TestNextSteps(t *testing.T) {
	h := screentest.New(t)
	h.Env.Folders = &screentest.FakeFolders{}
	s := openWindow(t, h, Options{})
	take := func(step string) {
		s.window.showScreen(s.window.overview)
		s.Reload()
		uitest.TapText(t, s.window.content, step)
		s.Reload()
	}

	take("Connect an app")
	uitest.WantText(t, s.window.content, "Enter this address in an app")

	take("Add a device")
	uitest.WantText(t, s.Dialog(), "Add device")
	s.window.addDialog.Close()

	take("Sync a folder")
	uitest.WantText(t, s.Dialog(), "Add folder")
}
