package ui

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/shell"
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
		changed, stop := s.Env.Owner.Changes()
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

// The backup has 9 entries. The laptop has read 12, so the restored relay refuses it.
func TestStuckDeviceAfterRestore(t *testing.T) {
	dir := t.TempDir()
	h := screentest.NewIn(t, dir)
	laptop, tablet, desktop := h.AddKey("Laptop"), h.AddKey("Tablet"), h.AddKey("Desktop")
	write := func(entries int) (cursor string) {
		h.Write("notes", make([]string, entries)...)
		notes, err := h.Env.Owner.Stream(t.Context(), admin.StreamRef{Space: "default", Name: "notes"})
		if err != nil {
			t.Fatal(err)
		}
		return admin.HeadCursor(notes)
	}

	atBackup := write(9)
	folder := t.TempDir()
	backup, err := h.Env.Owner.BackUp(t.Context(), folder, nil)
	if err != nil {
		t.Fatal(err)
	}
	afterBackup := write(3)
	if err := h.Relay.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := (relay.Restore{File: filepath.Join(folder, backup.Name), Force: true}).Run(t.Context(), dir); err != nil {
		t.Fatal(err)
	}

	h = screentest.NewIn(t, dir)
	s := openWindow(t, h, Options{})
	read := func(key admin.NewKey, cursor string, want int) {
		t.Helper()
		h.Key = key.Secret
		if status := h.ReadAfter("notes", cursor); status != want {
			t.Fatalf("%s got status %d, want %d", key.Name, status, want)
		}
	}
	read(tablet, atBackup, http.StatusOK)
	read(desktop, write(1), http.StatusOK)
	s.window.showScreen(s.window.overview)
	s.Reload()
	before := s.window.statusBar.issues

	read(laptop, afterBackup, http.StatusConflict)
	read(admin.NewKey{}, afterBackup, http.StatusConflict)
	s.Reload()
	if got := s.window.statusBar.issues - before; got != 1 {
		t.Errorf("the refusals add %d issues, want 1", got)
	}
	uitest.WantText(t, s.window.content, "Laptop cannot sync “notes”.", "Laptop Refused in notes", "Tablet 1 behind", "Desktop up to date")

	uitest.TapText(t, s.window.content, "View refusal")
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Let Laptop send its changes again", "The device may have the only copy")
	if text := uitest.VisibleText(s.Dialog()); strings.Count(text, "cursor_ahead") != 1 {
		t.Errorf("the dialog does not show the code once: %q", text)
	}
	s.TapDialog("Close")

	s.window.showTitle(devicesTitle)
	s.Reload()
	uitest.WantText(t, s.window.content, "refused at position 12 (cursor_ahead) in notes")
	uitest.TapText(t, s.window.content, "refused at position 12 (cursor_ahead) in notes")
	s.Drain()
	s.TapDialog("Close")

	s.window.navigate(shell.Link{To: shell.ToStream, Stream: admin.StreamRef{Space: "default", Name: "notes"}})
	s.Reload()
	uitest.TapText(t, s.window.content, "2 devices are refused")
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Let Laptop send its changes again", "Let a client without a key send its changes again")
	s.TapDialog("Dismiss")
	s.Reload()
	uitest.WantNoText(t, s.window.content, "refused")
	if s.window.statusBar.issues != before {
		t.Error("a dismissed refusal is still an issue")
	}
}

func TestLinkedComputerAgreesWithTheRelay(t *testing.T) {
	h := screentest.New(t)
	l := h.Link(false)
	l.Report = admin.DeviceStatus{Time: h.Now, Problems: []string{"Any words."}, Codes: []string{problem.NoBackup}, OnTrial: true}
	s := openWindow(t, h, Options{})
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "Running normally")

	s.window.showScreen(s.window.overview)
	s.Reload()
	uitest.WantText(t, s.window.content, "Last backup No backup yet")

	l.Report.RefusesDevice = true
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "1 issue needs attention")

	l.Report.Refused = &admin.Fetch{
		Space: "default", Name: "notes", KeyID: "self", Device: "Laptop",
		Refusal: &admin.Refusal{Code: "cursor_ahead", Position: 12},
	}
	s.Reload()
	uitest.WantText(t, s.window.content, "1 issue needs attention", "Laptop cannot sync “notes”.", "(cursor_ahead)",
		"sync from the start", "this computer Refused in notes")
	uitest.WantNoText(t, s.window.content, "View refusal")
}

func TestNarrowOverviewKeepsLastWriteAndDevice(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one")
	s.Key = s.AddKey("Laptop").Secret
	s.Post("tasks", []byte("no CBOR"))
	s.window.showScreen(s.window.overview)
	s.Frame.Resize(fyne.NewSize(680, 500))
	s.Reload()
	uitest.WantText(t, s.window.content, "Name Head Last write", "bad_request Laptop")
}
