package windowtest

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/mounttest"
	"hearth/relay/relaytest/housetest"
)

// An encrypted stream is unlocked, searched and saved in a window that is attached to a service.
func TestBrowseEncryptedStream(t *testing.T) {
	t.Parallel()
	const passphrase = "correct horse battery staple"
	network, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, network)
	_, waitForOutput := d.Start("serve")
	waitForOutput("listening on")

	file := filepath.Join(d.home, "passphrase")
	if err := os.WriteFile(file, []byte(passphrase), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, note := range []string{"water the plants", "book the dentist"} {
		d.Run(0, "", "append", "notes", note, "--passphrase-file", file)
	}

	d.open()
	d.waitForText("Running as a service")
	d.press("ctrl+2")
	d.click("Unlock")
	d.waitForText("Enter the passphrase")
	d.typeText(passphrase)
	d.press("Return")
	d.waitForText("book the dentist")

	d.press("ctrl+g", "2", "Return")
	d.waitForText("Stored")
	d.press("Escape", "ctrl+f")
	d.typeText("PLANTS water")
	d.click("Save matches")
	d.press("Down", "Return")
	d.waitForText("decrypted")
	d.press("Return")
	d.waitForText("Saved")

	saved, err := os.ReadFile(filepath.Join(d.home, "notes.csv"))
	if !strings.Contains(string(saved), "water the plants") || strings.Contains(string(saved), "dentist") {
		t.Errorf("saved %q, %v", saved, err)
	}

	d.press("Escape")
	d.click("Lock")
	d.waitForText("Unlock")
}

// The table, the search and "Go to" of docs/relay/browsing.md work, and the table outlasts a restart.
// The house sets the clock, so the test does not run in parallel.
func TestBrowsingGuide(t *testing.T) {
	network, _ := apptest.NewNamespaces(t)
	r := newReader(t, network, "relay/browsing.md")
	house := housetest.House{Seed: 1, End: time.Now(), Span: 7 * housetest.Day, Rules: true}
	r.check(house.Store(t.Context(), r.Folder))
	r.open("--name", "Desktop")
	r.waitForText("Last backup")
	r.Run(0, "", "backup", "--every", "1d", mounttest.OtherDisk(t))

	r.press("ctrl+2")
	r.waitForText("washer")
	r.choose("Group by", "By type")
	r.waitForText("26 types")
	r.choose("Chart")
	r.waitForText("whole path")
	r.typeText("temp")
	r.press("Return")
	r.choose("Columns")
	r.click("data.battery")
	r.press("Escape")

	r.stop()
	r.open("--name", "Desktop")
	r.waitForText("26 types")
	r.waitForNoText("searching")
	r.waitForNoText("chart at")
	r.picture("browse.png", "Attic sensor")

	r.clickLast("Attic sensor")
	r.waitForText("Position")
	r.press("ctrl+g")
	r.typeText("yesterday 15:00")
	r.press("Return")
	r.waitForText("Envelope")
	r.press("ctrl+c")
	r.waitForClipboard(`"type":"zigbee2mqtt/Attic sensor"`)
	r.press("shift+F10")
	r.choose("Only this value")
	r.click("retained: false")
	r.press("ctrl+f", "ctrl+a", "ctrl+c")
	r.waitForClipboard(`type="zigbee2mqtt/Attic sensor" retained=false`)

	r.choose("Groups")
	r.waitForText("26 types")
	r.choose("Reset view")
	r.waitForText("washer")
	r.press("ctrl+f")
	r.typeText("battery<10")
	r.waitForText("Garage door")
	r.press("Tab", "Tab", "space", "Down", "Return")
	r.waitForText("Last hour")
	r.choose("Clear")
	r.waitForText("washer")
}

// A word in a long text is found, and a double click selects that text.
func TestFindAndCopyAValue(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Hearth at home")
	filler := strings.Repeat("the soup simmers\n", 40)
	text := filler + "first kettle\n" + filler + "second kettle\nserve with bread"
	d.Run(0, "", "append", "notes", `{"title":"dinner","steps":`+strconv.Quote(text)+`}`)
	d.waitForText("notes")
	d.press("ctrl+2", "ctrl+f")
	d.waitForText("dinner")
	d.typeText("kettle")
	d.waitForText("1 match")

	d.press("Return", "Down")
	d.waitForText("Match 1 of 2")
	d.press("F3")
	at := d.screen.findText(t, "serve with bread")[0]
	d.screen.run(t, "xdotool", "mousemove", strconv.Itoa(at.X), strconv.Itoa(at.Y), "click", "--repeat", "2", "--delay", "20", "1")
	apptest.Eventually(t, "Ctrl+C copies the value", func() bool {
		d.press("ctrl+c")
		copied, _ := d.screen.command(t, "xclip", "-out", "-selection", "clipboard").Output() // fails while it is empty
		return string(copied) == text
	})

	d.press("shift+F3")
	d.waitForText("Match 1 of 2")
}

// The window draws new entries after a sleep that outlasts Fyne's cache.
func TestLogAfterSleep(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Hearth at home")
	d.Run(0, "", "append", "notes", "water the plants")
	d.waitForText("notes")
	d.press("ctrl+2")
	d.waitForText("water the plants")

	d.signal(syscall.SIGSTOP)
	time.Sleep(65 * time.Second)
	d.signal(syscall.SIGCONT)
	for _, note := range []string{"book the dentist", "order the seeds"} {
		d.Run(0, "", "append", "notes", note)
		d.waitForText(note)
	}
}
