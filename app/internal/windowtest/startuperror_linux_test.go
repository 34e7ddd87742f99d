package windowtest

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
)

// The window gets past invalid settings and a taken port, and then has a working tray icon.
func TestStartWithPortTaken(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, network)
	_, otherPrints := d.Start("serve", "--data", t.TempDir())
	otherPrints("listening on")
	writeSettings := func(text string) {
		if err := os.WriteFile(filepath.Join(d.Folder, config.FileName), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	writeSettings(`{"name": "Shelf" "tray": true}`)
	d.open()
	d.waitForText("Invalid settings file")
	writeSettings(`{"name": "Shelf", "tray": true}`)
	d.press("Tab", "Tab", "space") // Try again

	d.waitForText("is in use by")
	d.click("Use another port")
	d.waitForText("Welcome to Hearth")
	d.Run(0, "127.0.0.1:2453", "status")
	d.waitForTray("Copy 127.0.0.1:2453")
	d.stop()
	if saved, err := config.ReadFile(d.Folder); err != nil || saved.Port == nil || *saved.Port != 2453 || saved.Name == nil {
		t.Errorf("settings = %+v, %v; want the name and port 2453", saved, err)
	}
}
