package ui

import (
	"fmt"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/refusal"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestScreensByKeyboard(t *testing.T) {
	s := newFixture(t)
	s.window.sidebar.items[devicesTitle].TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	if got := s.window.currentScreen().Title(); got != devicesTitle {
		t.Errorf("screen = %s, want Devices", got)
	}
}

// The badge counts a refusal until it is marked as seen, and again when it recurs.
func TestRefusalBadge(t *testing.T) {
	s := newFixture(t)
	s.Reload()
	s.window.showScreen(s.window.refusals)
	s.Reload()
	uitest.WantText(t, s.window.content, "No refused requests")

	if status := s.Post("notes", []byte("no CBOR")); status != 400 {
		t.Fatalf("status = %d, want 400", status)
	}
	s.Reload()
	v := s.window.refusals
	e := refusal.Explain(v.All[0])
	uitest.WantText(t, v.Content(), e.Title, e.Advice, "bad_request", "status 400", "just now · shelf (127.0.0.1) · "+refusal.Doing(v.All[0])+" · POST /v1/streams/", "new")
	badge := s.window.sidebar.items[refusalsTitle].badge
	if badge.Hidden || uitest.VisibleText(badge.Panel) != "1" {
		t.Errorf("badge = %q, want 1", uitest.VisibleText(badge.Panel))
	}

	uitest.TapText(t, v.Content(), "Mark all as seen")
	if !badge.Hidden {
		t.Error("the badge is visible after marking all as seen")
	}
	uitest.WantNoText(t, v.Content(), "• new")
	s.Post("notes", []byte("no CBOR"))
	s.Reload()
	if badge.Hidden || uitest.VisibleText(badge.Panel) != "1" {
		t.Errorf("badge = %q, want 1 after a repeat", uitest.VisibleText(badge.Panel))
	}
	uitest.WantText(t, v.Content(), "2 times")
}

func TestRefusalsCountOnEveryScreen(t *testing.T) {
	s := newFixture(t)
	s.Post("notes", []byte("no CBOR"))
	s.Reload()
	if got := uitest.VisibleText(s.window.sidebar.items[refusalsTitle].badge.Panel); got != "1" {
		t.Errorf("badge = %q, want 1", got)
	}
}

func TestStreamsBeginEmpty(t *testing.T) {
	s := newFixture(t)
	s.window.streams.SetURL("http://127.0.0.1:2451")
	s.Reload()
	uitest.WantText(t, s.window.content, "No streams yet", "http://127.0.0.1:2451")
	s.Write("notes", "one", "two")
	s.Reload()
	uitest.WantText(t, s.window.content, "notes", "two", "head 2")
	uitest.WantNoText(t, s.window.content, "No streams yet")
}

// A long list of streams is read page by page.
func TestManyStreams(t *testing.T) {
	needtest.Long(t, "commits a thousand streams")
	s := newFixture(t)
	const total = shell.StreamPageSize + 5
	for i := range total {
		s.Write(fmt.Sprintf("s%04d", i), "x")
	}
	s.Reload()
	if got := len(s.window.streams.All); got != total {
		t.Errorf("%d streams are listed, want %d", got, total)
	}
}

func TestSidebarOrder(t *testing.T) {
	h := screentest.New(t)
	h.Env.Folders = &screentest.FakeFolders{}
	got := strings.Fields(uitest.VisibleText(openWindow(t, h, Options{}).window.sidebar.content))
	if want := "Hearth Overview Streams Refusals Folders Devices Automations Backups Settings Quit"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
