package ui

import (
	"errors"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/internal/testutil/waittest"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestAlertsStayOnOverview(t *testing.T) {
	s, desktop := newDesktopFixture(t, screentest.DefaultSettings)
	desktop.sendNotification = func(fyne.App, string, string, func()) error { return errors.New("no service") }
	types := []string{"a", "b", "c", "d", "e", "f", "bell"}
	for _, name := range types {
		if _, err := s.Relay.Owner().PutRule(t.Context(), admin.StreamRef{}, `{name: `+name+`, streams: [house], start: beginning,
  when: {filter: {kind: on, types: [`+name+`]}}, then: {action: notify, params: {title: "Visitor at {{event.door}}"}}}`); err != nil {
			t.Fatal(err)
		}
		s.Publish(`{"type":"` + name + `","door":"front"}`)
	}
	s.window.showScreen(s.window.overview)
	s.WaitFor("an alert from each rule", func() bool { return len(s.window.inbox.Alerts) == len(types) })
	s.Publish(`{"type":"bell","door":"side"}`, `{"type":"bell","door":"back"}`)
	s.WaitFor("two more", func() bool { return len(s.window.inbox.Alerts) == len(types)+2 && s.window.inbox.DesktopFailed })
	screen := s.window.overview.Content()
	uitest.WantText(t, screen, "Visitor at back", "Rule “bell”", "Visitor at side", "2 more rules have alerts.")
	uitest.TapText(t, screen, "Show 1 more issue")
	uitest.WantText(t, screen, "The desktop notification was not shown.")
	if !s.window.overview.NeedsPolling() {
		t.Error("Overview does not poll for alerts that clear themselves")
	}

	uitest.TapText(t, screen, "Dismiss")
	s.Drain()
	s.Reload()
	uitest.WantText(t, screen, "Visitor at front", "1 more rule has alerts.")
	uitest.WantNoText(t, screen, "Rule “bell”")

	uitest.TapText(t, screen, "Dismiss all")
	s.Drain()
	s.Reload()
	uitest.WantNoText(t, screen, "Visitor")
	uitest.WantNoText(t, screen, "notification")
}

func TestDismissRemovesOnlyShownAlerts(t *testing.T) {
	s, desktop := newDesktopFixture(t, screentest.DefaultSettings)
	desktop.sendNotification = func(fyne.App, string, string, func()) error { return nil }
	if _, err := s.Relay.Owner().PutRule(t.Context(), admin.StreamRef{}, `{name: doors, streams: [house], start: beginning,
  when: {filter: {kind: on, types: [open]}}, then: {action: notify, params: {title: "The {{event.door}} is open", text: Close it.}}}`); err != nil {
		t.Fatal(err)
	}

	count := func() int {
		alerts, err := s.window.env.Owner.Alerts(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return len(alerts)
	}
	open := func(doors ...string) {
		for _, door := range doors {
			before := count()
			s.Publish(`{"type":"open","door":"` + door + `"}`)
			waittest.Eventually(t, time.Millisecond, "an alert about the "+door, func() bool { return count() > before })
		}
	}

	open("gate", "garage", "shed", "cellar", "gate", "porch", "attic")
	s.window.showScreen(s.window.overview)
	s.Reload()
	screen := s.window.overview.Content()
	uitest.WantText(t, screen, "attic", "porch", "gate", "2 times", "cellar", "shed", "1 earlier alert is not shown.", "Dismiss all")

	open("hatch", "attic") // after the row was drawn
	uitest.WantNoText(t, screen, "garage")
	uitest.WantNoText(t, screen, "hatch")
	uitest.TapText(t, screen, "Dismiss")
	s.Drain()
	s.Reload()
	uitest.WantText(t, screen, "attic", "hatch", "garage")
	uitest.WantNoText(t, screen, "Dismiss all")
	if got := count(); got != 3 {
		t.Errorf("%d alerts remain, want 3", got)
	}
}
