package ui

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
)

func TestAddressProbe(t *testing.T) {
	s := newFixture(t)
	s.window.showScreen(s.window.network)
	probe, screen := s.window.network.probe, s.window.network.content()
	test.Tap(probe.button)
	if s.probed != "" || len(s.queue) > 0 {
		t.Errorf("probed %q for empty input", s.probed)
	}
	s.probeResult = console.Check{Title: "http://nas:2451", Outcome: console.OutcomeGood, Detail: "A relay answers there."}
	probe.field.SetText("nas")
	test.Tap(probe.button)
	test.Tap(probe.button) // ignored while the probe runs
	if len(s.queue) != 1 {
		t.Errorf("got %d probes, want 1", len(s.queue))
	}
	s.drain()
	if s.probed != "nas" {
		t.Errorf("probed %q, want nas", s.probed)
	}
	wantText(t, screen, "http://nas:2451", "A relay answers there.")

	s.err = errors.New("no way")
	probe.field.SetText("attic")
	probe.field.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	s.drain()
	wantText(t, screen, "attic", "No way.")
	wantNoText(t, screen, "A relay answers there.")
}
