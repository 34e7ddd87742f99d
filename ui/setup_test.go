package ui

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/internal/testutil/mounttest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/protocol"
	"hearth/ui/internal/overview"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// syncedDocuments is a computer that syncs the folder Documents with a real relay.
type syncedDocuments struct {
	*screentest.FakeFolders
	h     *screentest.Harness
	entry recovery.Entry
}

func syncDocuments(t *testing.T, h *screentest.Harness) *syncedDocuments {
	t.Helper()
	h.Write("documents", "a version")

	stream, err := h.Env.Owner.Stream(t.Context(), admin.StreamRef{Space: "default", Name: "documents"})
	if err != nil {
		t.Fatal(err)
	}

	f := &syncedDocuments{FakeFolders: screentest.NewFakeFolders(computer.Folder{Dir: "/home/Documents", State: computer.FolderUpToDate}), h: h}
	f.entry = recovery.Entry{Name: "Documents", Stream: "documents"}
	if _, err := hex.Decode(f.entry.Identity[:], []byte(stream.Identity)); err != nil {
		t.Fatal(err)
	}

	h.Write(admin.RecoveryStream, string(f.entry.Encode()))
	h.Write("documents", strings.Repeat("more than a trial", 10_000))
	return f
}

func (f *syncedDocuments) Coverage(context.Context) (computer.Coverage, error) {
	folder := computer.FolderCoverage{Dir: "/home/Documents", Stream: f.entry.Stream, State: computer.CoverageNoKey}
	if f.entry.Recipient != "" {
		folder.State = computer.Covered
	}
	return computer.Coverage{Chosen: f.entry.Recipient, Folders: []computer.FolderCoverage{folder}}, nil
}

func (f *syncedDocuments) UseRecoveryKey(ctx context.Context, publicKey string) (computer.Coverage, error) {
	f.entry.Recipient = publicKey
	f.entry.Wrapped = []byte("wrapped")
	f.h.Write(admin.RecoveryStream, string(f.entry.Encode()))
	return f.Coverage(ctx)
}

// deviceReport returns what the relay tells the device with a key.
func deviceReport(h *screentest.Harness, key string) []byte {
	request := httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+admin.DevicePath, http.NoBody)
	request.RemoteAddr = "127.0.0.1:40000"
	request.Header.Set("Authorization", "Bearer "+key)

	response := httptest.NewRecorder()
	h.Relay.ServeHTTP(response, request)
	return response.Body.Bytes()
}

// setUpBackups fills in the dialog that Overview offers.
func (s *fixture) setUpBackups(folder, recoveryFile string) {
	s.T.Helper()
	uitest.TapText(s.T, s.window.content, "Set up backups")
	s.Drain()
	s.TapDialog("Choose…")
	s.Submit(folder)
	s.TapDialog("New…")
	s.Submit(recoveryFile)
}

// The README's steps and the dialog end without an issue, on the relay's computer and on the linked one.
func TestReadmeEndsRunningNormally(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	disk, stick := mounttest.OtherDisk(t), mounttest.OtherDisk(t)
	mounts := recovery.MountFolders
	recovery.MountFolders = []string{stick}
	t.Cleanup(func() { recovery.MountFolders = mounts })

	data := t.TempDir()
	h := screentest.NewIn(t, data)
	h.ApplyBackupSettings(data)
	key := h.AddKey("Laptop")
	h.Post("groceries", protocol.Batch{Epoch: 2, Entries: protocol.NewEntries([]byte("buy milk"))}.Append(nil))
	h.Post("groceries", protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte("buy bread"))}.Append(nil))
	h.Env.Folders = syncDocuments(t, h)

	s := openWindow(t, h, Options{})
	desktop := newDesktopIntegration(fyne.CurrentApp(), s.Frame, s.window.env, s.Values, false)
	desktop.sendNotification = func(fyne.App, string, string, func()) error { return errors.New("no service") }
	s.window.attachDesktop(desktop)
	s.window.showScreen(s.window.overview)

	rule, err := os.ReadFile("../docs/examples/doorbell.yaml")
	must(err)
	_, err = s.Relay.Owner().PutRule(t.Context(), admin.StreamRef{}, string(rule)+"streams: [house]\nstart: beginning\n")
	must(err)
	s.Publish(`{"type":"bell.rang"}`)
	s.WaitFor("the doorbell", func() bool { return s.window.inbox.DesktopFailed })
	uitest.WantText(t, s.window.content, "Your data has no backup.", "Ding dong", "The desktop notification was not shown.")

	s.setUpBackups(disk, stick+"/recovery.txt")
	uitest.WantNoText(t, s.Dialog(), "Overview will")
	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), "Backed up and verified.", "Protected: the last backup")
	s.TapDialog("Done")
	s.Reload()

	needsAttention := func(i shell.Issue) bool { return i.Severity != shell.Alert && i.Severity != shell.Expected }
	if list := (overview.Health{Facts: s.window.facts, Inbox: s.window.inbox}).Issues(); slices.ContainsFunc(list, needsAttention) {
		t.Errorf("issues remain: %+v", list)
	}

	uitest.WantText(t, s.window.content, "Running normally", "Protected: the last backup")

	laptop := screentest.New(t)
	link := laptop.Link(false)
	linked := openWindow(t, laptop, Options{})
	linked.WaitFor("the relay's report", func() bool {
		link.Report = admin.DeviceStatus{}
		must(json.Unmarshal(deviceReport(h, key.Secret), &link.Report))
		return !link.Report.BackedUp.IsZero() && len(link.Report.Problems) == 0
	})
	linked.Reload()
	uitest.WantText(t, linked.window.content, "Running normally")
}

func TestSameDiskCanBeDismissed(t *testing.T) {
	data := t.TempDir()
	h := screentest.NewIn(t, data)
	h.ApplyBackupSettings(data)
	h.Write("notes", "one")
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)
	s.Reload()

	s.setUpBackups(t.TempDir(), t.TempDir()+"/recovery.txt")
	uitest.WantText(t, s.Dialog(), "same disk as the data", "ask for a copy")
	s.TapDialog("Back up now")
	s.TapDialog("Done")
	s.Reload()
	uitest.WantText(t, s.window.content, "2 issues need attention", "but on the same disk", admin.OnlyCopySummary)

	uitest.TapText(t, s.window.content, "Dismiss")
	s.Drain()
	s.Reload()
	uitest.WantText(t, s.window.content, "1 issue needs attention", "Not fully protected")
}
