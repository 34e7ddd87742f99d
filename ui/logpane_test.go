package ui

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
)

func TestLogPane(t *testing.T) {
	s, v := openSettings(t, defaultSettings)
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.Local)
	s.log = []console.LogLine{
		{Number: 7, Time: at, Level: slog.LevelInfo, Text: "listening"},
		{Number: 8, Time: at, Level: slog.LevelWarn, Text: "slow disk"},
	}
	test.Tap(findButton(t, v.body, "View log"))
	s.reload()
	wantText(t, v.body, "Last 2 lines", "03:04:05", "warning", "slow disk", "info", "listening")
	v.log.list.selectRow(0)
	wantText(t, v.log.detail, "2026-01-02 03:04:05.000 warning slow disk")
	s.log = append(s.log, console.LogLine{Number: 9, Time: at, Level: slog.LevelError, Text: "full " + strings.Repeat("x", 9000)})
	s.reload()
	wantText(t, v.body, "error", "full xxx")
	if got := v.log.selectedRow(); got != 1 {
		t.Errorf("selected row = %d, want 1", got)
	}
	test.Tap(findButton(t, v.body, "Copy all"))
	if got := fyne.CurrentApp().Clipboard().Content(); strings.Count(got, "\n") != 3 || !strings.HasPrefix(got, "2026-01-02 03:04:05.000 info listening\n") {
		t.Errorf("copied %.80q", got)
	}
	// The selected line eventually drops out of the log.
	s.log = []console.LogLine{{Number: 99, Time: at, Level: slog.LevelDebug, Text: "much later"}}
	s.reload()
	if got := v.log.selectedRow(); got != -1 {
		t.Errorf("selected row = %d, want -1", got)
	}
	test.Tap(findButton(t, v.body, "Settings"))
	wantText(t, v.body, "Relay", "Desktop")
}
