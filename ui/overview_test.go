package ui

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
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
	uitest.WantText(t, s.window.content, "Connect an app", "On this computer")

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
	uitest.WantText(t, s.window.content, "Some data on Laptop is missing from the relay.", "Laptop Cannot sync", "Tablet 1 behind", "Desktop up to date")

	uitest.TapText(t, s.window.content, "Details…")
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Let Laptop send its changes again", "The device may have the only copy")
	if text := uitest.VisibleText(s.Dialog()); strings.Count(text, "cursor_ahead") != 1 {
		t.Errorf("the dialog does not show the code once: %q", text)
	}
	s.TapDialog("Close")

	s.window.showTitle(devicesTitle)
	s.Reload()
	uitest.WantText(t, s.window.content, "refused at position 12 (cursor_ahead) in notes")
	uitest.TapText(t, s.window.content, "Cannot sync")
	s.Drain()
	s.TapDialog("Close")

	s.window.navigate(shell.Link{To: shell.ToStream, Stream: admin.StreamRef{Space: "default", Name: "notes"}})
	s.Reload()
	if got := warningMarks(s); got != 1 {
		t.Errorf("%d streams are marked, want 1", got)
	}
	uitest.TapText(t, s.window.content, "2 devices are refused")
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Let Laptop send its changes again", "Let a client without a key send its changes again")
	s.TapDialog("Dismiss")
	s.Reload()
	uitest.WantNoText(t, s.window.content, "refused")
	if warningMarks(s) > 0 {
		t.Error("the stream stays marked")
	}
	if s.window.statusBar.issues != before {
		t.Error("a dismissed refusal is still an issue")
	}
}

func warningMarks(s *fixture) (n int) {
	for _, image := range uitest.FindAll[*canvas.Image](s.window.content) {
		if image.Resource == widgets.WarningMark {
			n++
		}
	}
	return n
}

func TestLinkedComputerAgreesWithTheRelay(t *testing.T) {
	h := screentest.New(t)
	l := h.Link(false)
	l.Report = admin.DeviceStatus{Time: h.Now, KeyID: "self", Problems: []string{"Any words."}, Codes: []admin.ProblemCode{problem.NoBackup}, OnTrial: true}
	s := openWindow(t, h, Options{})
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "Running normally")

	s.window.showScreen(s.window.overview)
	s.Reload()
	uitest.WantText(t, s.window.content, "Last backup No backup yet")

	l.Report.RefusesDevice = true // it cannot mend another device
	s.Reload()
	uitest.WantText(t, s.window.statusBar.content, "Running normally")

	refused := func(stream string, code protocol.Code) admin.Fetch {
		r := admin.Refusal{Code: code, Space: "default", Stream: stream, Position: 12}
		return admin.Fetch{Space: "default", Name: stream, KeyID: "self", Device: "Laptop", Refusal: &r}
	}
	l.Report.Refused = new(refused("notes", "cursor_ahead"))
	l.Report.AlsoRefused = []admin.Fetch{refused("tasks", "cursor_ahead")}
	s.Reload()
	uitest.WantText(t, s.window.content, "1 issue needs attention", "Some data on this computer is missing from the relay.",
		"“notes”, “tasks”", "this computer Cannot sync")
	uitest.WantNoText(t, s.window.content, "cursor_ahead")
	uitest.TapText(t, s.window.content, "Details…")
	s.Drain()
	uitest.WantText(t, s.Dialog(), "this computer", "cursor_ahead", "position 12", refusal.Explain(*l.Report.Refused.Refusal).Advice)
	uitest.WantNoText(t, s.Dialog(), "Dismiss")
	uitest.WantNoText(t, s.Dialog(), "Open stream")
	s.TapDialog("Close")

	l.Report.Refused = new(refused("notes", "epoch_behind"))
	l.Report.AlsoRefused = nil
	s.Reload()
	uitest.WantText(t, s.window.content, "An app on this computer needs an update.")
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
