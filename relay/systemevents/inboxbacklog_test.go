package systemevents

import (
	"path/filepath"
	"slices"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/automation"
)

func TestCatchUpReachesNewestAlert(t *testing.T) {
	needtest.Long(t, "publishes 100,000 events")
	b := openInbox(t, filepath.Join(t.TempDir(), "alerts.json"))
	addAlerts(t, b, "default", "a")
	filler := slices.Repeat([]automation.SystemEvent{automation.DiskOK{}}, 1000)
	for range maxInboxScan / len(filler) {
		if err := (&Publisher{store: b.store}).publish("default", filler); err != nil {
			t.Fatal(err)
		}
	}
	addAlerts(t, b, "default", "b")

	for _, want := range []bool{false, true, true} {
		if done, err := b.CatchUpAlerts(t.Context()); err != nil || done != want {
			t.Fatalf("CatchUpAlerts = %v, %v; want %v", done, err, want)
		}
	}
	wantAlerts(t, b, "ba")
}
