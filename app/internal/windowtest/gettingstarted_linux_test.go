package windowtest

import (
	"os"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/mounttest"
)

const newcomerPassphrase = "correct horse battery staple"

// Two computers follow docs/getting-started.md, and neither ends with an issue.
func TestGettingStartedGuide(t *testing.T) {
	t.Parallel()
	homeNet, laptopNet := apptest.NewNamespaces(t)
	home := newReader(t, homeNet, "getting-started.md")
	laptop := newReader(t, laptopNet, "getting-started.md")

	f := &folderPair{t: t, home: home.home + "/Documents", guest: laptop.home + "/Documents", want: map[string]string{}}
	f.check(os.Mkdir(f.home, 0o700))
	f.write(f.home, "Lease.pdf", "signed")

	home.openAs("Desktop", mounttest.OtherDisk(t))
	home.picture("welcome.png", "Start Hearth when I log in")
	home.startRelayInTray()

	home.choose("Add device…")
	home.picture("add-device.png", "Valid once")
	laptop.openAs("Laptop", t.TempDir())
	laptop.picture("connect.png", "Desktop")
	laptop.connect("Desktop", home.readCode())
	laptop.waitForText("Connected to")
	home.choose("Close")

	home.addDocuments()

	laptop.press("ctrl+2") // Folders, a word that Overview has too
	laptop.waitForText("Not on this computer")
	laptop.click("Join…") // above "Join by name…"
	laptop.waitForText("The files are downloaded")
	laptop.fill(newcomerPassphrase)
	laptop.choose("Join")
	f.waitUntilEqual("joining")
	f.write(f.guest, "Letter.odt", "written on the laptop")
	f.waitUntilEqual("saving a file")

	home.chooseBackupPlaces("/mnt", "/media/recovery.txt")
	home.picture("set-up-backups.png", "Let the file open")
	home.backUpNow("Protected: the last backup")

	home.screen.run(t, "wmctrl", "-r", "Hearth", "-e", "0,40,40,1000,600")
	home.writeShoppingList()
	laptop.Run(0, "milk\napples", "read", "shopping")
	home.picture("streams.png", "apples")

	home.causeRefusal()
	home.picture("refusals.png", "epoch_behind")
	home.choose("Mark all as seen")
	home.waitForText("Running normally")
	laptop.waitForText("Running normally")
}

// One computer follows docs/getting-started.md, without a second disk or a stick.
func TestGettingStartedAloneGuide(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	home := newReader(t, network, "getting-started.md")

	home.check(os.Mkdir(home.home+"/Documents", 0o700))
	home.check(os.WriteFile(home.home+"/Documents/Lease.pdf", []byte("signed"), 0o600))

	home.openAs("Desktop", t.TempDir())
	home.startRelayInTray()
	home.addDocuments()

	home.chooseBackupPlaces("/mnt", "recovery.txt")
	home.backUpNow("Not fully protected")

	home.writeShoppingList()
	home.causeRefusal()
	home.choose("Mark all as seen")
}

// startRelayInTray starts the relay, closes the window, and opens it again from the tray.
func (r reader) startRelayInTray() {
	r.t.Helper()
	r.choose("Run the relay on this computer")
	r.waitForText("Running normally")

	r.session.closeWindow(r.t)
	r.choose("Keep running")
	r.session.wantVisible(r.t, false, "Keep running hides the window")

	r.waitForTray("Open Hearth")
	r.tray.click("Open Hearth")
	r.session.wantVisible(r.t, true, "the tray shows the window")
}

// addDocuments syncs the folder Documents.
func (r reader) addDocuments() {
	r.t.Helper()
	r.choose("Folders", "Add folder…", "Documents")
	r.waitForText("The first sync uploads")
	r.fill(newcomerPassphrase, newcomerPassphrase)

	r.choose("Add")
	r.waitForText("Up to date")
	r.waitForDialogToClose()
}

// chooseBackupPlaces opens the dialog Set up backups, and fills it in.
func (r reader) chooseBackupPlaces(folder, recoveryFile string) {
	r.t.Helper()
	r.choose("Backups", "Set up backups…")
	r.waitForText("Hearth keeps no copy")
	r.press("space") // Choose…, a word that the dialog's text has too
	r.waitForText("Choose the backup folder")
	r.submitText(folder)

	r.waitForText("Hearth keeps no copy")
	r.choose("New…")
	r.waitForText("Save the recovery file")
	r.submitText(recoveryFile)
	r.waitForText("Let the file open")
}

// backUpNow finishes the dialog Set up backups, and waits for the verdict on Overview.
func (r reader) backUpNow(verdict string) {
	r.t.Helper()
	r.choose("Back up now")
	r.waitForText("Backed up and verified")
	r.choose("Done")
	r.waitForNoText("Backed up and verified")

	r.choose("Overview")
	r.waitForText("Add device")
	r.scroll(wheelDown)
	r.waitForText(verdict)
}

// writeShoppingList types the guide's first transcript, and shows its stream.
func (r reader) writeShoppingList() {
	r.t.Helper()
	r.typeCommands(r.Namespace, r.blocks("console")[0])

	r.press("ctrl+2") // Streams, a word that Overview has too
	r.waitForText("Filter streams")
	r.click("shopping")
	r.waitForText("head 2")
}

// causeRefusal types the guide's second transcript, and shows its refusal.
func (r reader) causeRefusal() {
	r.t.Helper()
	r.typeCommands(r.Namespace, r.blocks("console")[1])

	r.choose("Refusals")
	r.waitForText("epoch_behind")
}
