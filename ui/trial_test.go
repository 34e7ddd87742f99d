package ui

import (
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/tray"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestEmptyStreamsOfferACommandAndTheGuide(t *testing.T) {
	const command = `/opt/hearth append demo "buy milk"`
	s := openWindow(t, screentest.New(t), Options{SampleCommand: command})
	s.window.showTitle(streamsTitle)
	s.Reload()

	uitest.WantText(t, s.window.content, command)
	uitest.TapText(t, s.window.content, "Copy command")
	if got := fyne.CurrentApp().Clipboard().Content(); got != command {
		t.Errorf("copied %q", got)
	}

	uitest.TapText(t, s.window.content, "Guide for apps")
	uitest.WantText(t, s.Dialog(), "The manual is not installed")
}

func TestFirstEntriesRaiseNoSignForADay(t *testing.T) {
	s, desktop := newDesktopFixture(t, screentest.DefaultSettings)
	host := new(trayHost)
	desktop.tray = tray.New(host, tray.Actions{}, false)
	s.window.showTitle(overviewTitle)
	s.Write("demo", "buy milk")
	s.Reload()

	uitest.WantText(t, s.window.content, "Running normally", "Next steps", "Set up backups")
	if strings.Contains(host.icon, "attention") {
		t.Errorf("the tray warns on the first day:\n%s", host.menu)
	}
	if s.window.facts.Problems().Check() == nil {
		t.Error("the check of hearth status passes without a backup")
	}

	desktop.hide()
	s.Now = time.Now().Add(25 * time.Hour)
	s.window.refreshTimes()
	if !strings.Contains(host.icon, "attention") {
		t.Error("the tray does not warn on the second day")
	}

	desktop.show()
	s.Reload()
	uitest.WantText(t, s.window.content, "1 issue needs attention", "Your data has no backup.")
	uitest.WantNoText(t, s.window.content, "Next steps")
}
