package windowtest

import (
	"image"
	"testing"

	"hearth/app/internal/apptest"
)

// The keyboard reaches both ends of a page that is higher than the window.
func TestScrollByKeyboard(t *testing.T) {
	t.Parallel()
	const top, bottom = "picks a free port", "Check address"
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	d.screen.run(t, "wmctrl", "-r", "Hearth", "-e", "0,0,0,1000,600")
	d.click("Settings")
	d.click("Network")
	d.waitForText(top)
	d.waitForNoText(bottom)

	d.press("End")
	d.waitForText(bottom)
	d.press("Home")
	d.waitForText(top)
	d.press("Page_Down", "Page_Down")
	d.waitForText(bottom)
	d.press("Page_Up", "Page_Up")
	d.waitForText(top)

	field := d.screen.findText(t, "Addresses away from home")[0]
	d.clickAt(field.Add(image.Pt(400, 0)))
	d.typeText("0.2.")
	d.press("Home")
	d.typeText("192.")
	d.press("End")
	d.typeText("77")
	d.waitForText("192.0.2.77")

	d.press("ctrl+a", "BackSpace", "Tab")
	d.waitForText("Test the network")

	// A button has the focus now, and Fyne would drop the key.
	d.press("End")
	d.waitForText(bottom)
}
