package windowtest

import (
	"testing"

	"hearth/app/internal/apptest"
)

// A new installation runs without setup, and asks for a backup once it has data.
func TestFirstStart(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, network)
	d.open()
	d.waitForText("No data yet")
	d.waitForText("Running normally")
	d.Run(0, "127.0.0.1:2451", "status")

	d.Run(0, "", "publish", "diary", `{"type":"first"}`)
	d.click("Set up backups")
	d.click("Back up now")
	d.waitForText("Backed up and verified")
	d.press("ctrl+1")
	d.waitForText("No issues")
}
