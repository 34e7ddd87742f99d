package windowtest

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// readmeCommand matches a command of the README, without the program's name.
var readmeCommand = regexp.MustCompile(`(?m)^\$ bin/hearth (.*)`)

// A newcomer follows the README: the window shows what its commands cause, and a second computer
// finds the relay by name and pairs. TestReadmeTranscript checks what the commands print.
func TestReadme(t *testing.T) {
	t.Parallel()
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := newReader(t, homeNet, "../README.md")
	guest := newDesktop(t, guestNet)

	home.open("--name", "Shelf")
	home.waitForText("Welcome to Hearth")

	for _, match := range readmeCommand.FindAllStringSubmatch(home.page, -1) {
		shell := apptest.CommandIn(homeNet, "sh", "-c", `"$0" `+match[1], guiBinary(t))
		shell.Dir = "../../.."
		shell.Env = append(os.Environ(), "HEARTH_DATA="+home.Folder, "HEARTH_KEYRING=off")

		out, err := shell.CombinedOutput()
		if refused := strings.Contains(string(out), "epoch_behind"); (err != nil) != refused {
			t.Fatalf("%s: %v\n%s", match[0], err, out)
		}
	}

	home.waitForText("Ding dong")
	home.choose("Streams")
	home.click("demo")
	home.waitForText("buy milk")
	home.choose("Refusals")
	home.waitForText("epoch_behind")

	home.click("Overview")
	home.click("Add device")
	home.click("Start sharing")
	guest.open()
	guest.connect("Shelf", home.readCode())
	home.waitForText("is connected")
	guest.waitForText("Connected to Shelf")
	guest.Run(0, "buy milk", "read", "demo")
}
