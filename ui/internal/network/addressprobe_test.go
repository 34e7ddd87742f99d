package network

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

func TestAddressProbe(t *testing.T) {
	s := newFixture(t)
	probe, screen := s.View.probe, s.View.Content()
	test.Tap(probe.button)
	if s.Probed != "" || len(s.Queue) > 0 {
		t.Errorf("probed %q for empty input", s.Probed)
	}
	s.ProbeResult = admin.Check{Title: "http://nas:2451", Outcome: admin.OutcomeGood, Detail: "A relay answers there."}
	probe.field.SetText("nas")
	test.Tap(probe.button)
	test.Tap(probe.button) // ignored while the probe runs
	if len(s.Queue) != 1 {
		t.Errorf("got %d probes, want 1", len(s.Queue))
	}
	s.Drain()
	if s.Probed != "nas" {
		t.Errorf("probed %q, want nas", s.Probed)
	}
	uitest.WantText(t, screen, "http://nas:2451", "A relay answers there.")

	s.Err = errors.New("no way")
	probe.field.SetText("attic")
	probe.field.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	s.Drain()
	uitest.WantText(t, screen, "attic", "No way.")
	uitest.WantNoText(t, screen, "A relay answers there.")
}
