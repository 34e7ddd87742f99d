package systemevents

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

// openInbox returns an inbox on a new store.
func openInbox(t *testing.T, path string) *Inbox {
	t.Helper()
	return NewInbox(sqlitetest.Open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{}), path, func() {})
}

func addAlerts(t *testing.T, b *Inbox, space string, titles ...string) {
	t.Helper()
	if err := b.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	var events []automation.SystemEvent
	for _, title := range titles {
		events = append(events, automation.Noticed{Title: title}, automation.DiskOK{})
	}
	if err := (&Publisher{store: b.store}).publish(space, events); err != nil {
		t.Fatal(err)
	}
}

func wantAlerts(t *testing.T, b *Inbox, want string) {
	t.Helper()
	list, err := b.Alerts(t.Context())
	var got strings.Builder
	for _, a := range list {
		got.WriteString(a.Title)
	}
	if err != nil || got.String() != want {
		t.Fatalf("got %q, %v; want %q", got.String(), err, want)
	}
}

func TestInboxKeepsAlertsUntilDismissed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "alerts.json")
	b := openInbox(t, path)
	addAlerts(t, b, "default", "a", "b", "c")
	addAlerts(t, b, "other", "x")
	if err := b.DismissAlerts(t.Context(), []admin.AlertRef{{Space: "default", Position: 3}, {Space: "other", Position: 1}, {}}); err != nil {
		t.Fatal(err)
	}
	addAlerts(t, b, "default", "d")
	wantAlerts(t, b, "dca")
	wantAlerts(t, NewInbox(b.store, path, b.changed), "dca")

	// After a restore, dismissals do not hide other alerts at the same positions.
	restored := openInbox(t, path)
	addAlerts(t, restored, "default", "e", "f")
	wantAlerts(t, restored, "fe")

	if err := os.WriteFile(path, []byte(`{"cursors":`), 0o600); err != nil {
		t.Fatal(err)
	}
	wantAlerts(t, NewInbox(restored.store, path, b.changed), "fe")
}

func TestInboxSkipsNoticesThatPredateIt(t *testing.T) {
	b := openInbox(t, filepath.Join(t.TempDir(), "alerts.json"))
	if err := (&Publisher{store: b.store}).publish("default", []automation.SystemEvent{automation.Noticed{Title: "old"}}); err != nil {
		t.Fatal(err)
	}
	wantAlerts(t, b, "")
	addAlerts(t, b, "default", "a")
	b = NewInbox(b.store, b.path, b.changed) // a restart before any window has read the alert
	addAlerts(t, b, "default", "b")
	wantAlerts(t, b, "ba")
}

func TestFailedDismissalKeepsAlert(t *testing.T) {
	b := openInbox(t, filepath.Join(t.TempDir(), "alerts.json"))
	addAlerts(t, b, "default", "a")
	b.path = filepath.Join(t.TempDir(), "missing", "alerts.json")
	if err := b.DismissAlerts(t.Context(), []admin.AlertRef{{Space: "default", Position: 1}}); err == nil {
		t.Error("no error")
	}
	wantAlerts(t, b, "a")
}

func TestInboxKeepsNewestAlerts(t *testing.T) {
	b := openInbox(t, filepath.Join(t.TempDir(), "alerts.json"))
	var titles []string
	for i := range 520 { // more than one page
		titles = append(titles, strconv.Itoa(i))
	}
	addAlerts(t, b, "default", titles...)
	list, err := b.Alerts(t.Context())
	if err != nil || len(list) != admin.MaxAlerts || list[0].Title != "519" || list[99].Title != "420" {
		t.Errorf("got %v, %v", list, err)
	}
}

func TestStormDoesNotDisplaceOtherRules(t *testing.T) {
	b := openInbox(t, filepath.Join(t.TempDir(), "alerts.json"))
	addAlerts(t, b, "default", "leak")
	var storm []automation.SystemEvent
	for i := range 1200 { // more than one page
		storm = append(storm, automation.Noticed{Title: strconv.Itoa(i), Rule: "motion"})
	}
	for events := range slices.Chunk(storm, 400) {
		if err := (&Publisher{store: b.store}).publish("default", events); err != nil {
			t.Fatal(err)
		}
	}

	list, err := b.Alerts(t.Context())
	if err != nil || len(list) != admin.MaxAlerts || list[0].Title != "1199" || list[98].Title != "1101" || list[99].Title != "leak" {
		t.Errorf("got %v, %v", list, err)
	}
}
