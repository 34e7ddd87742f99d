package windowtest

import (
	"testing"

	"hearth/app/internal/apptest"
)

// mistype changes the first digit of a code.
func mistype(code string) string {
	if code[0] == '0' {
		return "1" + code[1:]
	}
	return "0" + code[1:]
}

// Two windows pair by mouse and keyboard, after a typo, and keep syncing when the relay's address changes.
// Both report a revocation, and disconnecting restores the device's own relay.
func TestPairTwoWindows(t *testing.T) {
	t.Parallel()
	homeNet, guestNet := apptest.NewNamespaces(t)
	home, guest := startDesktop(t, homeNet, "Shelf"), startDesktop(t, guestNet, "Laptop")

	home.click("Add device")
	home.click("Start sharing")
	home.waitForTray("Shelf: shared on this network")
	code := home.readCode()

	guest.Run(0, "", "publish", "diary", `{"type":"kept"}`)
	guest.waitForText("Set up backups")
	guest.press("ctrl+8")
	guest.click("Connect to my Hearth")
	guest.waitForText("Enter the code")
	guest.typeText(mistype(code))
	guest.press("Return")
	guest.click("Stop and connect")
	guest.waitForText("code is wrong")
	guest.press("ctrl+a")
	guest.typeText(code)
	guest.press("Return")
	guest.waitForText("Connected to Shelf")
	guest.waitForTray("Shelf: connected")
	guest.press("ctrl+4") // Settings, below Overview, Folders and Devices
	guest.waitForText("To browse streams and refusals")
	home.waitForText("is connected")
	home.press("Escape", "ctrl+5")

	_, homeReceives := home.Start("follow", "door")
	_, guestReceives := guest.Start("follow", "door")
	sync := func(when string) {
		t.Helper()
		home.Run(0, "", "publish", "door", `{"type":"home_`+when+`"}`)
		guestReceives("home_" + when)
		guest.Run(0, "", "publish", "door", `{"type":"guest_`+when+`"}`)
		homeReceives("guest_" + when)
	}
	sync("paired")
	apptest.IP(t, "-n", homeNet, "address", "flush", "dev", apptest.LANInterface)
	apptest.IP(t, "-n", homeNet, "address", "add", "10.78.0.44/24", "dev", apptest.LANInterface)
	sync("moved")
	guest.waitForText("10.78.0.44:2451")

	home.waitForText("Last seen")
	home.click("Revoke")
	home.waitForText("Revoke this device?")
	home.press("Tab", "Tab", "space")
	home.waitForText("is revoked and no longer works")
	const revoked = "was revoked: pair again with a new code"
	guest.waitForText(revoked)
	guest.waitForTray("Shelf: access revoked")
	guest.Run(1, revoked, "publish", "door", `{"type":"refused"}`)

	guest.tray.click("Disconnect…")
	guest.waitForText("Disconnect from the relay?")
	guest.press("Tab", "Tab", "space")
	guest.waitForText("Set up backups")
	guest.waitForTray("Laptop: this computer only")
	guest.Run(0, "kept", "follow", "diary", "--once")
}
