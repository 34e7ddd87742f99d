package ui

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestAlertsStayOnOverview(t *testing.T) {
	s, desktop := newDesktopFixture(t, screentest.DefaultSettings)
	desktop.sendNotification = func(fyne.App, string, string, func()) error { return errors.New("no service") }
	types := []string{"a", "b", "c", "d", "e", "f", "bell"}
	for _, name := range types {
		if _, err := s.Relay.Automations().PutRule(t.Context(), console.StreamRef{}, `{name: `+name+`, streams: [house], start: beginning,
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
	uitest.WantText(t, screen, "Visitor at back", "Rule “bell”", "and 2 earlier alerts", "2 more rules have alerts.", "The desktop notification was not shown.")
	uitest.WantNoText(t, screen, "Visitor at side")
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
