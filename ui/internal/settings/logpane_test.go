package settings

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestLogPane(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.Local)
	s.LogLines = []admin.LogLine{
		{Number: 7, Time: at, Level: slog.LevelInfo, Text: "listening"},
		{Number: 8, Time: at, Level: slog.LevelWarn, Text: "slow disk"},
	}
	uitest.TapText(t, v.body, LogTab)
	s.Reload()
	uitest.WantText(t, v.body, "Last 2 lines", "03:04:05", "warning", "slow disk", "info", "listening")
	v.log.list.Select(0)
	uitest.WantText(t, v.log.detail, "2026-01-02 03:04:05.000 warning slow disk")
	s.LogLines = append(s.LogLines, admin.LogLine{Number: 9, Time: at, Level: slog.LevelError, Text: "full " + strings.Repeat("x", 9000)})
	s.Reload()
	uitest.WantText(t, v.body, "error", "full xxx")
	if got := v.log.SelectedRow(); got != 1 {
		t.Errorf("selected row = %d, want 1", got)
	}
	test.Tap(uitest.FindButton(t, v.body, "Copy all"))
	if got := fyne.CurrentApp().Clipboard().Content(); strings.Count(got, "\n") != 3 || !strings.HasPrefix(got, "2026-01-02 03:04:05.000 info listening\n") {
		t.Errorf("copied %.80q", got)
	}
	// The selected line eventually drops out of the log.
	s.LogLines = []admin.LogLine{{Number: 99, Time: at, Level: slog.LevelDebug, Text: "much later"}}
	s.Reload()
	if got := v.log.SelectedRow(); got != -1 {
		t.Errorf("selected row = %d, want -1", got)
	}
}
