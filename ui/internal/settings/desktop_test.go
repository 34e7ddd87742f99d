package settings

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// Each change is sent immediately, and a rejected one is reverted. Reloading sends
// nothing.
func TestDesktopSettings(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	s.Reload()
	if len(s.Applied) != 0 {
		t.Fatalf("unexpected changes: %+v", s.Applied)
	}
	var applied int
	v.env.OnSettingsChanged = func(admin.Values) { applied++ }
	v.desktop.login.SetChecked(true)
	v.desktop.tray.SetChecked(true)
	v.desktop.theme.SetSelected("Dark")
	v.desktop.level.SetSelected("Errors only")
	s.Reply = "Settings saved."
	s.Values.Login = admin.Value[bool]{Value: true, Origin: admin.OriginFile}
	s.Values.Tray = admin.Value[bool]{Value: true, Origin: admin.OriginFile}
	s.Values.Theme = admin.Value[admin.Theme]{Value: admin.ThemeDark, Origin: admin.OriginFile}
	s.Values.LogLevel = admin.Value[slog.Level]{Value: slog.LevelError, Origin: admin.OriginFile}
	s.Drain()
	on, dark, level := true, admin.ThemeDark, slog.LevelError
	if diff := cmp.Diff([]admin.Change{
		{Login: &on},
		{Tray: &on},
		{Theme: &dark},
		{LogLevel: &level},
	}, s.Applied); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
	uitest.WantText(t, v.body, s.Reply)
	if applied != 4 {
		t.Errorf("got %d change callbacks, want 4", applied)
	}

	s.Err = errors.New("the folder is read-only")
	v.desktop.login.SetChecked(false)
	s.Drain()
	if !v.desktop.login.Checked {
		t.Error("a rejected change was not reverted")
	}
	uitest.WantText(t, v.body, "The folder is read-only.")
}

// A log level from a flag is read-only.
func TestFixedLevel(t *testing.T) {
	values := screentest.DefaultSettings
	values.LogLevel = admin.Value[slog.Level]{Value: slog.LevelDebug + 1, Origin: admin.OriginFlag}
	_, v := openSettings(t, values)
	v.ShowTab(AdvancedTab)
	uitest.WantText(t, v.body, "DEBUG+1", "Set on the command line")
	if v.desktop.level.Visible() {
		t.Error("a fixed level can be changed")
	}
}
