package windowtest

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/godbus/dbus/v5"

	"hearth/app/internal/apptest"
)

// clickNotifications runs a notification service without markup, whose user clicks every notification at once.
func clickNotifications(t *testing.T, conn *dbus.Conn) {
	t.Helper()
	const name, path, id = "org.freedesktop.Notifications", "/org/freedesktop/Notifications", uint32(7)
	exportErr := conn.ExportMethodTable(map[string]any{
		"GetCapabilities": func() ([]string, *dbus.Error) { return []string{"actions"}, nil },
		"Notify": func(_ string, _ uint32, _, _, body string, actions []string, _ map[string]dbus.Variant, _ int32) (uint32, *dbus.Error) {
			if strings.Contains(body, "&amp;") {
				t.Errorf("the body %q is escaped", body)
			}
			if slices.Contains(actions, "default") {
				conn.Emit(path, name+".ActionInvoked", id, "default")
			}
			return id, nil
		},
	}, path, name)

	_, err := conn.RequestName(name, dbus.NameFlagDoNotQueue)
	if err := errors.Join(exportErr, err); err != nil {
		t.Fatal(err)
	}
}

// A click on a notification, or on the tray's line for alerts, shows the alert. The window stays maximized.
func TestAlertOpensMaximizedWindow(t *testing.T) {
	needTools(t, "tesseract", "convert")
	p := newGUISession(t, `{"port": 0, "tray": true}`)
	panel := newTrayHost(t, p.bus)
	clickNotifications(t, panel.conn)
	p.start(t)
	item := panel.item()
	p.desktop.findText(t, "Welcome to Hearth")

	rule := filepath.Join(t.TempDir(), "rule.yaml")
	if err := os.WriteFile(rule, []byte(`{name: bell, streams: [house], start: beginning, when: {filter: {kind: on, types: [bell]}},
  then: {action: notify, params: {title: Someone is at the door, text: Tom & Ann are at the front door.}}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	p.desktop.run(t, p.path, "rules", "apply", rule, "--data", p.data)

	geometry := func() string {
		return p.desktop.run(t, "xdotool", "search", "--onlyvisible", "--name", "^Hearth$", "getwindowgeometry")
	}
	normal := geometry()
	p.desktop.run(t, "wmctrl", "-F", "-r", "Hearth", "-b", "add,maximized_vert,maximized_horz")
	apptest.Eventually(t, "the window is maximized", func() bool { return geometry() != normal })

	for _, open := range []func(){
		func() { p.desktop.run(t, p.path, "publish", "house", `{"type":"bell"}`, "--data", p.data) },
		func() { item.click("View alerts") },
	} {
		p.desktop.press(t, "ctrl+6")
		p.desktop.findText(t, "Schedules")
		maximized := geometry()
		p.closeWindow(t)
		p.wantVisible(t, false, "closing hides the window")

		open()
		p.desktop.findText(t, "Dismiss")
		apptest.Eventually(t, "the window is maximized again", func() bool { return geometry() == maximized })
	}
}
