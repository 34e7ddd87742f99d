package settings

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// Each checkbox takes effect immediately, and a rejected change is reverted.
func TestSystemEventSettings(t *testing.T) {
	if diff := cmp.Diff(len(admin.SystemEventKinds()), len(systemEventOptions)); diff != "" {
		t.Fatalf("number of checkboxes (-want +got):\n%s", diff)
	}
	values := screentest.DefaultSettings
	values.MutedEvents = admin.Value[[]admin.SystemEventKind]{Value: []admin.SystemEventKind{admin.SystemEventChecks}, Origin: admin.OriginFile}
	s, v := openSettings(t, values)
	onToggle, checks := v.systemEvents.checks[admin.SystemEventMoved], v.systemEvents.checks[admin.SystemEventChecks]
	if checks.Checked || !onToggle.Checked {
		t.Fatalf("checks = %v, moved = %v; want false, true", checks.Checked, onToggle.Checked)
	}
	s.Reply = "Muted: checks, streams_moved."
	test.Tap(onToggle)
	both := []admin.SystemEventKind{admin.SystemEventChecks, admin.SystemEventMoved}
	s.Values.MutedEvents.Value = both
	s.Drain()
	if diff := cmp.Diff([]admin.Change{{MutedEvents: &both}}, s.Applied); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
	uitest.WantText(t, v.body, s.Reply)

	s.Err = errors.New("cannot save the settings")
	test.Tap(checks)
	s.Drain()
	uitest.WantText(t, v.body, "Cannot save the settings.")
	if checks.Checked {
		t.Error("a rejected change was not reverted")
	}
}
