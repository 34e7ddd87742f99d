package windowtest

import (
	"flag"
	"image"
	"strconv"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

var (
	shots = flag.String("shots", "", "save a screenshot of each step in this `folder`")
	theme = flag.String("theme", "light", "theme of the window: light or dark")
	small = flag.Bool("small", false, "resize the window to 800×600")
)

// desktop is a computer with its own network namespace, display, tray and home folder.
type desktop struct {
	apptest.Computer
	t       *testing.T
	home    string
	session guiSession
	screen  xServer
	panel   *trayHost
	tray    *trayItem // set by waitForTray
	wait    func()    // waits for the window's process to exit

	clicks, fields int // the user's effort so far
}

// newDesktop returns a desktop on which Hearth has never run.
func newDesktop(t *testing.T, namespace string) *desktop {
	t.Helper()
	program := guiBinary(t)
	needTools(t, "tesseract", "convert", "xclip")
	d := &desktop{Computer: apptest.NewComputer(t, program, namespace), t: t, home: t.TempDir(), screen: startXServerIn(t, namespace)}
	d.session = guiSession{program, d.screen, newBus(t), d.Folder, d.home}
	d.panel = newTrayHost(t, d.session.bus)
	return d
}

// startDesktop opens the window of a new installation, and shows Overview.
func startDesktop(t *testing.T, namespace, name string) *desktop {
	t.Helper()
	d := newDesktop(t, namespace)
	d.open("--name", name)
	d.skipWelcome()
	return d
}

// skipWelcome goes from the first start's choices to Overview, and shares nothing.
func (d *desktop) skipWelcome() {
	d.t.Helper()
	d.waitForText("Welcome to Hearth")
	d.press("ctrl+1")
	d.waitForText("Last backup")
}

// runRelay makes the first choice, with both ticks.
func (d *desktop) runRelay() {
	d.t.Helper()
	d.click("Run the relay on this computer")
	d.waitForText("Add device")
}

// connect chooses an announced relay at the first start, and enters its pairing code.
func (d *desktop) connect(relay, code string) {
	d.t.Helper()
	d.click(relay)
	d.waitForText("Enter the code")
	d.fill(code)
	d.clickLast("Connect")
}

// open starts Hearth and waits for its window.
func (d *desktop) open(args ...string) {
	d.t.Helper()
	d.wait, d.tray = d.session.start(d.t, args...), nil
	d.session.wantVisible(d.t, true, "after the start")
	if *small {
		d.screen.findText(d.t, "Hearth") // the window sets its own size first
		d.screen.run(d.t, "wmctrl", "-r", "Hearth", "-e", "0,0,0,800,600")
	}
}

// waitForText waits until the window shows text.
func (d *desktop) waitForText(text string) {
	d.t.Helper()
	d.screen.findText(d.t, text)
}

// waitForDialogToClose waits until the window shows no Cancel button. A dialog's result can reach the
// tray, the files and the screen first, while the window still ignores shortcuts and clicks.
func (d *desktop) waitForDialogToClose() {
	d.t.Helper()
	d.waitForNoText("cancel")
}

func (d *desktop) waitForNoText(text string) {
	d.t.Helper()
	apptest.Eventually(d.t, text+" disappears", func() bool {
		lines := readLines(d.t, d.screen.settledFrame(d.t), 250)
		return len(locate(lines, normalizeText(text))) == 0
	})
}

// click waits for text and clicks its topmost occurrence.
func (d *desktop) click(text string) {
	d.t.Helper()
	d.clickAt(d.screen.findText(d.t, text)[0])
}

// clickLast clicks the lowest occurrence of text, such as a dialog's button.
func (d *desktop) clickLast(text string) {
	d.t.Helper()
	found := d.screen.findText(d.t, text)
	d.clickAt(found[len(found)-1])
}

// fill types into the focused field and the ones after it.
func (d *desktop) fill(texts ...string) {
	d.t.Helper()
	d.fields += len(texts)
	d.typeText(strings.Join(texts, "\t"))
}

func (d *desktop) clickAt(p image.Point) {
	d.t.Helper()
	d.clicks++
	d.screen.run(d.t, "xdotool", "mousemove", strconv.Itoa(p.X), strconv.Itoa(p.Y), "click", "1")
}

// press presses keys such as "Tab" or "ctrl+a" in turn.
func (d *desktop) press(keys ...string) {
	d.t.Helper()
	d.screen.run(d.t, "xdotool", append([]string{"key"}, keys...)...)
}

func (d *desktop) typeText(text string) {
	d.t.Helper()
	d.screen.run(d.t, "xdotool", "type", "--", text)
}

// waitForClipboard waits until the clipboard contains part and returns all of it.
func (d *desktop) waitForClipboard(part string) string {
	d.t.Helper()
	var text []byte
	apptest.Eventually(d.t, "the clipboard contains "+part, func() bool {
		text, _ = d.screen.command(d.t, "xclip", "-out", "-selection", "clipboard").Output() // fails while it is empty
		return strings.Contains(string(text), part)
	})
	return string(text)
}

// waitForTray waits until the tray menu has an item with the label.
func (d *desktop) waitForTray(label string) {
	d.t.Helper()
	if d.tray == nil {
		d.tray = d.panel.item()
	}
	apptest.Eventually(d.t, "the tray shows "+label, func() bool {
		ids, _ := d.tray.menu()
		return ids[label] != 0
	})
}
