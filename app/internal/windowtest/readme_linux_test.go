package windowtest

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/mounttest"
)

// pageCommand matches a command of a transcript or a shell block, without the program's name.
var pageCommand = regexp.MustCompile(`(?m)^(?:\$ |\$ bin/|bin/)hearth (.*)`)

// A newcomer follows the README in its order: a second computer finds the relay by name and pairs,
// the window shows what the commands cause, and both computers sync a folder. After the dialog for
// backups, neither has an issue.
func TestReadme(t *testing.T) {
	t.Parallel()
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := newReader(t, homeNet, "../README.md")
	guest := newDesktop(t, guestNet)

	f := &folderPair{t: t, home: home.home + "/Documents", guest: guest.home + "/Documents", want: map[string]string{}}
	f.check(os.Mkdir(f.home, 0o700))
	f.write(f.home, "list.txt", "milk")

	disk, stick := mounttest.OtherDisk(t), mounttest.OtherDisk(t)
	home.isolate(fmt.Sprintf("mount --bind %q /mnt; mount --bind %q /media", disk, stick))
	home.open("--name", "Shelf")
	home.choose("Run the relay on this computer")
	home.waitForText("Running normally")

	home.choose("Add device…")
	guest.open()
	guest.connect("Shelf", home.readCode())
	home.waitForText("is connected")
	guest.waitForText("Connected to Shelf")
	home.clickLast("Close")

	home.typeCommands(homeNet, strings.Join(home.blocks("console"), ""))
	guest.Run(0, "buy milk", "read", "groceries")
	home.waitForText("Latest refusals") // it moves Overview's cards
	home.choose("Streams")
	home.click("groceries")
	home.waitForText("buy milk")
	home.choose("Refusals")
	home.waitForText("epoch_behind")
	home.choose("Mark all as seen")

	const passphrase = "correct horse battery staple"
	home.choose("Folders", "Add folder…")
	home.click("Documents")
	home.waitForText("The first sync uploads")
	home.fill(passphrase, passphrase)
	home.choose("Add")
	home.waitForText("Up to date")
	home.waitForDialogToClose()

	guest.press("ctrl+2") // Folders
	guest.waitForText("Not on this computer")
	guest.click("Join…")
	guest.waitForText("The files are downloaded")
	guest.submitText(passphrase)
	f.waitUntilEqual("joining")
	guest.waitForDialogToClose()

	guest.press("ctrl+1") // Overview
	guest.waitForText("has no backup")
	home.choose("Overview")
	home.waitForText("has no backup")
	home.choose("Set up backups")
	home.setUpBackups("/mnt", "/media/recovery.txt")
	home.waitForText("Protected: the last backup")
	home.Run(0, "intact", "restore", disk, "--recovery-file", stick+"/recovery.txt", "--dry-run")

	home.typeCommands(homeNet, home.blocks("sh")[0])
	home.waitForText("Ding dong")
	home.waitForText("Running normally")
	guest.waitForText("Running normally")
}

// typeCommands runs the commands of a transcript at the top of the clone. TestTranscripts checks what they print.
func (r reader) typeCommands(namespace, transcript string) {
	r.t.Helper()
	for _, match := range pageCommand.FindAllStringSubmatch(transcript, -1) {
		shell := apptest.CommandIn(namespace, "sh", "-c", `"$0" `+match[1], guiBinary(r.t))
		shell.Dir = "../../.."
		shell.Env = append(os.Environ(), "HEARTH_DATA="+r.Folder, "HEARTH_KEYRING=off")

		out, err := shell.CombinedOutput()
		if refused := strings.Contains(string(out), "epoch_behind"); (err != nil) != refused {
			r.t.Fatalf("%s: %v\n%s", match[0], err, out)
		}
	}
}
