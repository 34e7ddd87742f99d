package windowtest

import (
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
)

var pictures = flag.String("pictures", "", "save the pictures of the guides in this `folder`")

// reader follows a guide on a desktop.
type reader struct {
	*desktop
	page string
}

func newReader(t *testing.T, namespace, guide string) reader {
	t.Helper()
	return reader{desktop: newDesktop(t, namespace)}.turnTo(guide)
}

// turnTo returns the reader of another page at the same desktop.
func (r reader) turnTo(guide string) reader {
	r.t.Helper()
	page, err := os.ReadFile("../../../docs/" + guide)
	r.check(err)
	return reader{r.desktop, string(page)}
}

func (r reader) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// isolate gives the window its own host name and mounts, which the shell commands set up.
func (r reader) isolate(commands string) {
	const format = `#!/bin/sh
exec unshare --uts --mount sh -ec '%s; exec "$@"' sh %q "$@"
`
	script := fmt.Sprintf(format, commands, r.session.path)
	r.session.path = filepath.Join(r.t.TempDir(), "hearth")
	r.check(os.WriteFile(r.session.path, []byte(script), 0o700))
}

// openAs opens a small window that has a host name, /srv as its home folder, disk as /mnt and a
// stick as /media, so that pictures show nothing of the computer that takes them.
func (r reader) openAs(host, disk string) {
	const format = "hostname %s; mount --bind %q /srv; mount --bind %q /mnt; mount --bind %q /media; export HOME=/srv"
	r.isolate(fmt.Sprintf(format, host, r.home, disk, mounttest.OtherDisk(r.t)))
	r.open()
	r.waitForText("Welcome to Hearth") // the window sets its own size first
	r.screen.run(r.t, "wmctrl", "-r", "Hearth", "-e", "0,40,40,900,600")
}

// choose clicks the lowest occurrence of each label, which the guide must name.
func (r reader) choose(labels ...string) {
	r.t.Helper()
	for _, label := range labels {
		if !strings.Contains(r.page, "**"+label+"**") {
			r.t.Errorf("the guide does not name %q", label)
		}
		r.clickLast(label)
	}
}

// picture waits for text, and saves the window if the -pictures flag is set.
func (r reader) picture(name, text string) {
	r.t.Helper()
	id, _, _ := strings.Cut(r.screen.run(r.t, "xdotool", "search", "--onlyvisible", "--name", "^Hearth$"), "\n")

	// Fyne does not notice a pointer that jumps out of the window, so a chart would keep its readout.
	r.screen.run(r.t, "xdotool", "mousemove", "--window", id, "2", "2")
	r.waitForText(text)
	if *pictures == "" {
		return
	}

	r.screen.run(r.t, "import", "-window", id, "+dither", "-colors", "255", "-strip", "png8:"+filepath.Join(*pictures, name))
}

// blocks returns the guide's code blocks in a language, without the indentation of their list.
func (r reader) blocks(language string) (blocks []string) {
	page := strings.ReplaceAll(r.page, "\n   ", "\n")
	for _, match := range regexp.MustCompile("(?s)```"+language+"\n(.*?)```").FindAllStringSubmatch(page, -1) {
		blocks = append(blocks, match[1])
	}
	return blocks
}

// The commands and the program of docs/apps/go.md run as printed.
func TestAppGuide(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	r := newReader(t, network, "apps/go.md")
	r.open("--name", "Shelf")
	r.choose("Run the relay on this computer")
	r.screen.run(t, "wmctrl", "-r", "Hearth", "-e", "0,40,40,1100,600")

	repository, err := filepath.Abs("../../..")
	r.check(err)
	clone := filepath.Join(t.TempDir(), "clone")
	r.check(os.Mkdir(clone, 0o700))
	r.check(os.Symlink(repository, clone+"/../hearth"))

	commands := r.blocks("sh")
	script := commands[0] + `printf %s "$1" >main.go` + "\n" + commands[1] +
		strings.TrimSpace(commands[2]) + " && exit 1\n" + // the old version must fail
		`"$2" refusals --data "$3" | grep epoch_behind` + "\n" + commands[3]
	shell := apptest.CommandIn(network, "sh", "-ec", script, "sh", r.blocks("go")[0], guiBinary(t), r.Folder)
	shell.Dir = clone
	out, err := shell.CombinedOutput()
	for _, want := range append(r.blocks("text"), "requires a newer version") {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("got %v and %s; want %q", err, out, want)
		}
	}

	r.choose("Streams")
	r.waitForText("notes")
	r.choose("Overview")
	r.picture("app-refusal.png", "notes")
	r.choose("Refusals")
	r.waitForText("Mark all as seen")
}

// Two computers follow the pages on folders and backups, and a third replaces the lost relay.
func TestHouseholdGuide(t *testing.T) {
	needtest.Target(t, "screenshots", *pictures) // other tests cover these steps
	t.Parallel()

	const passphrase = "correct horse battery staple"
	disk := mounttest.OtherDisk(t)

	homeNet, laptopNet := apptest.NewNamespaces(t)
	home := newReader(t, homeNet, "folders/sync.md")
	laptop := newReader(t, laptopNet, "folders/sync.md")
	f := &folderPair{t: t, home: home.home + "/Documents", guest: laptop.home + "/Documents", want: map[string]string{}}
	f.check(os.MkdirAll(f.home+"/Taxes", 0o700))
	for _, name := range []string{"Budget.ods", "Lease.pdf", "Taxes/Receipts.pdf", "Taxes/Return.pdf", "Taxes/Salary.pdf"} {
		content := make([]byte, 300_000)
		_, _ = rand.Read(content) // it never fails
		f.write(f.home, name, string(content))
	}

	home.openAs("Desktop", disk)
	home.runRelay()
	home.choose("Sync a folder", "Documents")
	home.waitForText("The first sync uploads")
	home.fill(passphrase, passphrase)
	home.picture("add-folder.png", "The first sync uploads")
	home.choose("Add")
	home.waitForText("Up to date")
	home.waitForDialogToClose()

	home.click("Add device")
	laptop.openAs("Laptop", disk)
	laptop.connect("Desktop", home.readCode())
	laptop.waitForText("Not on this computer")
	laptop.click("Join…")
	laptop.waitForText("The files are downloaded")
	laptop.fill(passphrase)
	laptop.choose("Join")
	f.waitUntilEqual("joining")
	home.clickLast("Close")

	home = home.turnTo("backups/back-up.md")
	home.click("Backups")
	home.choose("Set up backups…")
	home.setUpBackups("/mnt", "recovery.txt")
	home.Run(0, "Confirmed", "recovery", "confirm") // the guide's reader has a stick
	home.picture("backups.png", "Running normally")

	f.check(os.RemoveAll(f.guest + "/Taxes"))
	home = home.turnTo("folders/history.md")
	home.choose("Folders", "History")
	home.picture("history.png", "3 deleted in Taxes")
	home.choose("Undo this change", "Restore files", "Done")
	f.waitUntilEqual("the undo")

	home.stop()
	f.write(f.guest, "Letter.odt", "written after the backup")
	spare := newReader(t, homeNet, "backups/restore.md")
	f.check(os.Rename(home.home+"/recovery.txt", spare.home+"/recovery.txt"))
	f.home = spare.home + "/Documents"
	spare.openAs("Spare", disk)
	spare.choose("Restore my Hearth")
	spare.click("recovery.txt")
	spare.clickLast("Open")
	spare.picture("restore.png", "Created by")
	spare.press("space") // Restore, a word that the welcome behind the dialog has too
	spare.choose("Take over")
	spare.waitForText("The files are downloaded")
	spare.choose("Join")
	f.waitUntilEqual("the restore")
	spare.Run(0, "/mnt/hearth-", "backup") // only the folder's owner uses this name
}
