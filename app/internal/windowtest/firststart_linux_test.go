package windowtest

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/mounttest"
)

// A new installation runs before any choice. It shows its screens and asks for a backup once it has data.
// A backup on the data's disk does not end that.
func TestFirstStart(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, network)
	d.open()
	d.waitForText("Welcome to Hearth")
	d.Run(0, "127.0.0.1:2451", "status")

	d.Run(0, "", "publish", "diary", `{"type":"first"}`)
	d.click("Set up backups")
	d.setUpBackups(t.TempDir(), "recovery.txt")
	d.waitForText("on the same disk")
}

// The command on the empty Streams screen works as it is copied, and raises no issue.
func TestSampleCommand(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	d.click("Connect an app")
	d.click("Copy command")

	apptest.IP(t, "netns", "exec", network, "sh", "-c", d.waitForClipboard("append"))
	d.Run(0, "buy milk", "read", "demo")
	d.press("ctrl+1")
	d.waitForText("Set up backups")
	d.waitForText("Running normally")
}

// Two new computers share a folder within ten clicks and four typed fields.
func TestTwoNewComputers(t *testing.T) {
	t.Parallel()
	const passphrase = "correct horse"
	homeNet, guestNet := apptest.NewNamespaces(t)
	home, guest := newDesktop(t, homeNet), newDesktop(t, guestNet)
	f := &folderPair{t: t, home: filepath.Join(home.home, "Documents"), guest: filepath.Join(guest.home, "Documents"), want: map[string]string{}}
	f.check(os.Mkdir(f.home, 0o700))
	f.write(f.home, "letter.txt", "written at home")
	home.open("--name", "Shelf")
	guest.open()

	home.runRelay()
	home.click("Sync a folder")
	home.clickLast("Documents")
	home.waitForText("The first sync uploads")
	home.fill(passphrase, passphrase)
	home.clickLast("Add")
	home.waitForText("Up to date")
	home.waitForDialogToClose()
	home.click("Add device")

	guest.connect("Shelf", home.readCode())
	guest.waitForText("Not on this computer")
	guest.click("Join")
	guest.waitForText("The files are downloaded")
	guest.fill(passphrase)
	guest.clickLast("Join")
	f.waitUntilEqual("joining")
	clicks, fields := home.clicks+guest.clicks, home.fields+guest.fields
	t.Logf("%d clicks and %d fields", clicks, fields)
	if clicks > 10 || fields > 4 {
		t.Error("want at most 10 clicks and 4 fields")
	}

	for _, d := range []*desktop{home, guest} {
		apptest.Eventually(t, "Hearth starts at login", func() bool {
			_, err := os.Stat(filepath.Join(d.home, "autostart", "hearth.desktop"))
			return err == nil
		})
	}

	f.write(f.guest, "reply.txt", "written on the laptop")
	f.waitUntilEqual("an edit")
	guest.waitForText("Up to date")
	home.waitForText("is connected")
	home.clickLast("Close")
	home.waitForText("Last change")

	// The guest is no administrator, but knows the state of the relay.
	guest.click("Overview")
	guest.waitForText("has no backup")
	home.Run(0, "", "backup", "--every", "24h", mounttest.OtherDisk(t))
	home.Run(0, "Declined", "recovery", "decline")
	guest.waitForText("Running normally")
	guest.click("Devices")
	guest.waitForText("Not an administrator")
	home.click("Overview")
	home.waitForText("Running normally") // Hearth's own refusals raise no issue
}

// readCode returns the code that Add device shows. A person reads it; the test copies it, which
// does not count as a click.
func (d *desktop) readCode() string {
	d.t.Helper()
	d.waitForText("Valid once")
	d.click("Copy code")
	d.clicks--
	return d.waitForClipboard("-")
}

// setUpBackups fills in the open dialog with a folder and a new recovery file, and waits for the backup.
func (d *desktop) setUpBackups(folder, recoveryFile string) {
	d.t.Helper()
	d.waitForText("Hearth keeps no copy")
	d.press("space") // Choose…
	d.waitForText("Choose the backup folder")
	d.submitText(folder)
	d.finishSetUp(recoveryFile)
}

// finishSetUp is like setUpBackups for a dialog that has its folder.
func (d *desktop) finishSetUp(recoveryFile string) {
	d.t.Helper()
	d.waitForText("Hearth keeps no copy")
	d.clickLast("New…")
	d.waitForText("Save the recovery file")
	d.submitText(recoveryFile)
	d.waitForText("Let the file open")
	d.press("space") // Back up now
	d.waitForText("Backed up and verified")
	d.press("space") // Done
	d.waitForDialogToClose()
}
