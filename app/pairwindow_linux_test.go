//go:build !headless

package main

import (
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/pairing"
)

// desktopComputer is a computer with its own display and tray.
type desktopComputer struct {
	computer
	screen xServer
	tray   *trayItem
}

// startDesktop opens the window of a new installation in a network namespace.
func startDesktop(t *testing.T, namespace, name string) desktopComputer {
	t.Helper()
	s := guiSession{guiBinary(t), startXServerIn(t, namespace), newBus(t), t.TempDir(), t.TempDir()}
	panel := newTrayHost(t, s.bus)
	s.start(t, "--name", name)
	s.desktop.waitForText(t, "No data yet")
	return desktopComputer{computer{t, namespace, s.data}, s.desktop, panel.item()}
}

func (c desktopComputer) waitForTray(label string) {
	c.t.Helper()
	apptest.Eventually(c.t, "the tray shows "+label, func() bool {
		ids, _ := c.tray.menu()
		return ids[label] != 0
	})
}

// Two windows pair by mouse and keyboard and keep syncing when the relay's address changes.
// Both report a revocation, and disconnecting restores the device's own relay.
func TestPairTwoWindows(t *testing.T) {
	guiBinary(t)
	needTools(t, "tesseract", "convert", "xclip")
	homeNet, guestNet := newNamespaces(t)
	headlessBinary(t) // compile it before the code starts to expire
	home, guest := startDesktop(t, homeNet, "Shelf"), startDesktop(t, guestNet, "Laptop")

	home.screen.click(t, "Add device")
	home.screen.click(t, "Start sharing")
	home.screen.waitForText(t, "Valid once")
	home.waitForTray("Shelf: shared on this network")
	home.screen.click(t, "Copy code")
	var code []byte
	apptest.Eventually(t, "the clipboard holds a code", func() bool {
		code, _ = home.screen.command(t, "xclip", "-out", "-selection", "clipboard").Output() // fails while it is empty
		_, err := pairing.ParseCode(string(code))
		return err == nil
	})

	guest.screen.click(t, "Connect to another Hearth")
	guest.screen.waitForText(t, "Enter the code")
	guest.run(0, "", "publish", "diary", `{"type":"kept"}`)
	guest.screen.run(t, "xdotool", "type", strings.ToLower(string(code)))
	guest.screen.run(t, "xdotool", "key", "Return")
	guest.screen.click(t, "Stop and connect")
	guest.screen.waitForText(t, "Connected to Shelf")
	guest.waitForTray("Shelf: connected")
	home.screen.waitForText(t, "is connected")
	home.screen.run(t, "xdotool", "key", "Escape", "ctrl+4")

	_, homeReceives := home.start("follow", "door")
	_, guestReceives := guest.start("follow", "door")
	sync := func(when string) {
		t.Helper()
		home.run(0, "", "publish", "door", `{"type":"home_`+when+`"}`)
		guestReceives("home_" + when)
		guest.run(0, "", "publish", "door", `{"type":"guest_`+when+`"}`)
		homeReceives("guest_" + when)
	}
	sync("paired")
	ip(t, "-n", homeNet, "address", "flush", "dev", lanInterface)
	ip(t, "-n", homeNet, "address", "add", "10.78.0.44/24", "dev", lanInterface)
	sync("moved")
	guest.screen.waitForText(t, "10.78.0.44:2451")

	home.screen.waitForText(t, "Last seen")
	home.screen.click(t, "Revoke")
	home.screen.waitForText(t, "Revoke this device?")
	home.screen.run(t, "xdotool", "key", "Tab", "Tab", "space")
	home.screen.waitForText(t, "is revoked and no longer works")
	const revoked = "was revoked: pair again with a new code"
	guest.screen.waitForText(t, revoked)
	guest.waitForTray("Shelf: access revoked")
	guest.run(1, revoked, "publish", "door", `{"type":"refused"}`)

	guest.tray.click("Disconnect…")
	guest.screen.waitForText(t, "Disconnect from the relay?")
	guest.screen.run(t, "xdotool", "key", "Tab", "Tab", "space")
	guest.screen.waitForText(t, "Running normally")
	guest.waitForTray("Laptop: this machine only")
	guest.run(0, "kept", "follow", "diary", "--once")
}
