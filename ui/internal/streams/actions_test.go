package streams

import (
	"context"
	"errors"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/store"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

type fixture = screentest.Fixture[*Screen]

// inBothModes runs a test with relays in this process, and with relays behind /admin.
func inBothModes(t *testing.T, run func(t *testing.T, open func() *fixture)) {
	t.Run("embedded", func(t *testing.T) { run(t, func() *fixture { return newFixture(t) }) })
	t.Run("service", func(t *testing.T) {
		run(t, func() *fixture {
			h := screentest.New(t)
			h.Relay.SetOwner(h.Env.Owner)
			server := httptest.NewServer(h.Relay)
			t.Cleanup(server.Close)
			h.Env.Owner = adminhttp.NewClient(adminhttp.At(server.URL, h.Relay.OwnerToken()))
			return screentest.Open(h, New(h.Env))
		})
	})
}

func TestExportAndImport(t *testing.T) {
	inBothModes(t, func(t *testing.T, open func() *fixture) {
		source := open()
		short, long := filepath.Join(t.TempDir(), "short.hearth"), filepath.Join(t.TempDir(), "long.hearth")
		transfer := func(s *fixture, button, path string, want ...string) {
			t.Helper()
			s.Reload()
			menu := s.View.body
			if button == "Export…" {
				menu = s.View.detail.content
			}
			choose(s, menu, button)
			s.Submit(path)
			uitest.WantText(t, s.Dialog(), want...)
			s.TapDialog("Close")
		}
		for _, path := range []string{short, long} {
			source.Write("notes", "one", "two")
			openDetail(source)
			transfer(source, "Export…", path, "Exported “notes”")
		}
		target := open() // the test driver shows dialogs in the newest window
		transfer(target, "Import…", short, "created with 2 entries")
		transfer(target, "Import…", long, "extended by 2 entries")
		transfer(target, "Import…", short, "already has every entry")
		if got, want := admin.HeadCursor(target.View.All[0]), admin.HeadCursor(source.View.All[0]); got != want {
			t.Errorf("imported head = %s, want %s", got, want)
		}
		other := open()
		other.Write("notes", "different")
		transfer(other, "Import…", short, "Import failed", "Nothing was changed")
		if err := os.Truncate(long, 50); err != nil {
			t.Fatal(err)
		}
		transfer(open(), "Import…", long, "Import failed", "Nothing was changed")
	})
}

func TestFailedExportKeepsFile(t *testing.T) {
	s := newFixture(t)
	s.Write("notes", "one")
	missing := openDetail(s).stream
	missing.Name = "missing"
	dir := t.TempDir()
	path := filepath.Join(dir, "old.hearth")
	if err := os.WriteFile(path, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.View.exportStream(missing)
	s.Submit(path)
	s.TapDialog("Replace")
	uitest.WantText(t, s.Dialog(), "Export failed")
	files, _ := os.ReadDir(dir)
	if data, err := os.ReadFile(path); string(data) != "old" || len(files) != 1 {
		t.Errorf("the folder holds %v, and the file %q, %v", files, data, err)
	}
}

func TestExportDetectsBadDisk(t *testing.T) {
	f, err := os.CreateTemp(t.TempDir(), "")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	err = writeVerified(f, func(w io.Writer) error {
		_, err := io.WriteString(w, "archive")
		_, corruptErr := f.WriteAt([]byte("X"), 3)
		return errors.Join(err, corruptErr)
	})
	if err == nil || !strings.Contains(err.Error(), "check the disk") {
		t.Errorf("got %v, want a failed verification", err)
	}
}

// fullOwner refuses writes, because the quota is used up.
type fullOwner struct{ admin.Owner }

var errFull = &store.QuotaError{Space: "default", Limit: 9}

func (fullOwner) PublishEvent(context.Context, admin.StreamRef, string) (uint64, error) {
	return 0, errFull
}

func (fullOwner) Import(context.Context, io.Reader) ([]admin.Imported, error) {
	return nil, errFull
}

func TestRefusedActionSpeaksToTheOwner(t *testing.T) {
	const want = "the space: raise the quota."
	s := newFixture(t)
	s.Write("notes", "one")
	s.Reload()
	s.Env.Owner = fullOwner{s.Env.Owner}

	path := filepath.Join(t.TempDir(), "notes.hearth")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	choose(s, s.View.body, "Import…")
	s.Submit(path)
	uitest.WantText(t, s.Dialog(), want)
	s.TapDialog("Close")

	choose(s, s.View.body, "Send test event…")
	uitest.FindAll[*widgets.Entry](s.Dialog())[0].SetText("home")
	s.TapDialog("Send")
	uitest.WantText(t, s.Dialog(), want)
}

func TestSendTestEvent(t *testing.T) {
	inBothModes(t, func(t *testing.T, open func() *fixture) {
		s := open()
		s.Write("notes", "one")
		s.Reload()
		choose(s, s.View.body, "Send test event…")
		send := func(typed ...string) {
			for i, e := range uitest.FindAll[*widgets.Entry](s.Dialog()) {
				e.SetText(typed[i])
			}
			s.TapDialog("Send")
		}
		for _, c := range [][]string{
			{"home", " ", "", "Enter an event type"},
			{"home", "a", "[1]", "must be a JSON object"},
			{"home", "a", `{"b":1},"id":"x"`, "Invalid fields"},
			{"home", "a", `{"type":"b"}`, `Remove "type"`},
			{"notes", "a", "", "entries"},
			{"_relay", "a", "{ }", "reserved"},
			{"No Name", "a", "", `"No Name" is not a valid name`},
		} {
			send(c...)
			uitest.WantText(t, s.Dialog(), c[3])
		}
		send("home", "door.opened", `{"n":12345678901234567890}`)
		s.Reload()
		uitest.WantText(t, s.View.body, "Event 1")
		uitest.WantText(t, s.View.detail.content, "home", "door.opened")
		data, err := s.Env.Owner.EntryData(t.Context(), s.View.selected, 1)
		if !strings.Contains(string(data), `{"type":"door.opened","n":12345678901234567890}`) || s.Dialog() != nil {
			t.Errorf("stored %s, %v", data, err)
		}
	})
}

func TestHideAndUnhide(t *testing.T) {
	s, dir := newFixture(t), t.TempDir()
	s.Env.State = shell.LoadState(dir)
	s.Write("typo", "one")
	choose(s, openDetail(s).content, "Hide")

	s.Env.State = shell.LoadState(dir)
	s.Write("typo", "two")
	s.Reload()
	uitest.WantNoText(t, s.View.body, "typo")
	uitest.WantText(t, s.View.body, "Show hidden (1)")
	s.View.showHidden.SetChecked(true)
	uitest.WantText(t, s.View.list, "typo (hidden)")
	choose(s, openDetail(s).content, "Unhide")
	s.Drain()
	uitest.WantText(t, s.View.list, "typo")
	uitest.WantNoText(t, s.View.body, "hidden")
	if saved := shell.LoadState(dir).HiddenStreams; len(saved) > 0 {
		t.Errorf("still hidden: %v", saved)
	}
}
