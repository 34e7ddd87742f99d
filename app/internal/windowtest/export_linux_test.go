package windowtest

import (
	"path/filepath"
	"testing"

	"hearth/app/internal/apptest"
)

// A stream is created and exported in one window, and imported in a window that is
// attached to another computer's service.
func TestExportAndImport(t *testing.T) {
	t.Parallel()
	sourceNet, targetNet := apptest.NewNamespaces(t)
	source := startDesktop(t, sourceNet, "Shelf")
	source.press("ctrl+2")
	source.click("More")
	source.click("Send test event")
	source.waitForText("This is a real event")
	source.typeText("door.opened\t" + `{"door": "garden"}`)
	source.press("Return")
	source.waitForText("Save all")
	source.press("ctrl+f", "shift+Tab", "space") // the stream's menu
	source.click("Export")
	source.waitForText("Export stream")
	source.press("Return")
	source.waitForText("Exported")
	source.press("Escape") // while a button has the focus
	source.press("ctrl+f", "shift+Tab", "space")
	source.click("Hide")
	source.waitForText("Show hidden")
	want := source.Run(0, "garden", "follow", "test", "--once")
	source.stop()

	target := newDesktop(t, targetNet)
	_, waitForOutput := target.Start("serve")
	waitForOutput("listening on")
	target.open()
	target.waitForText("Running as a service")
	target.press("ctrl+2")
	target.click("More")
	target.waitForText("Send test event")
	target.press("Down", "Down", "Return") // Import; the sample command's path also has that word
	target.waitForText("Import streams")
	target.typeText(filepath.Join(source.home, "test.hearth"))
	target.press("Return")
	target.waitForText("was created with")
	target.press("Return")
	target.waitForText("door.opened")
	target.Run(0, string(want), "follow", "test", "--once")
}
