package ui

import (
	"errors"
	"slices"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestAlertsStayOnOverview(t *testing.T) {
	s, desktop := newDesktopFixture(t, screentest.DefaultSettings)
	desktop.sendNotification = func(fyne.App, string, string) error { return errors.New("no service") }
	if _, err := s.Relay.Automations().PutRule(t.Context(), console.StreamRef{}, `{name: bell, streams: [house], start: beginning,
  when: {filter: {kind: on, types: [bell]}}, then: {action: notify, params: {title: "Visitor at {{event.door}}"}}}`); err != nil {
		t.Fatal(err)
	}
	s.Publish(append(slices.Repeat([]string{`{"type":"bell","door":"front"}`}, 6), `{"type":"bell","door":"back"}`)...)
	s.window.showScreen(s.window.overview)
	s.WaitFor("seven alerts", func() bool { return len(s.window.inbox.Alerts) == 7 && s.window.inbox.DesktopFailed })
	screen := s.window.overview.Content()
	uitest.WantText(t, screen, "Visitor at back", "Rule “bell”", "2 older alerts.", "The desktop notification was not shown.")

	uitest.TapText(t, screen, "Dismiss")
	s.Drain()
	s.Reload()
	uitest.WantText(t, screen, "Visitor at front", "1 older alert.")
	uitest.WantNoText(t, screen, "Visitor at back")

	uitest.TapText(t, screen, "Dismiss all")
	s.Drain()
	s.Reload()
	uitest.WantNoText(t, screen, "Visitor")
	uitest.WantNoText(t, screen, "notification")
}
