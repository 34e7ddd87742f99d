package windowtest

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"image"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
)

// Two paired windows keep Go's src/net equal through a mass change, offline edits, a conflict and
// a restore of the relay, whose database and blobs reveal neither names nor contents.
func TestSyncFolderBetweenWindows(t *testing.T) {
	t.Parallel()
	const passphrase = "correct horse"
	homeNet, guestNet := apptest.NewNamespaces(t)
	home, guest := newDesktop(t, homeNet), newDesktop(t, guestNet)
	f := newFolderPair(t, filepath.Join(home.home, "net"), filepath.Join(guest.home, "Net"))

	home.open("--name", "Shelf", "--share")
	guest.open()
	var pairing struct{ Code string }
	f.check(json.Unmarshal(home.Run(0, "code", "pair", "--json"), &pairing))
	guest.connect("Shelf", pairing.Code)
	guest.waitForTray("Shelf: connected")
	guest.waitForText("Connected to Shelf")
	guest.press("ctrl+2") // Folders

	home.click("Folders")
	home.click("Add folder")
	home.click("Another folder")
	home.waitForText("Choose a folder")
	home.submitText("net")
	home.waitForText("The first sync uploads")
	home.submitText(passphrase + "\t" + passphrase)
	home.waitForTray("Folders: up to date")
	home.waitForDialogToClose()
	guest.waitForText("Not on this computer")
	guest.click("Join")
	guest.waitForText("The files are downloaded")
	guest.submitText(passphrase)
	f.waitUntilEqual("joining")

	// The guest damages the folder, and three clicks on the first screen at home undo that.
	home.press("ctrl+1")
	dates := f.dates(f.home)
	for i := range numberedFiles {
		if name := filepath.Join(f.guest, numberedName(i)); i < 1000 {
			f.check(os.WriteFile(name, []byte(rand.Text()), 0o600))
		} else {
			f.check(os.Remove(name))
		}
	}
	guest.waitForTray("Folders: many files deleted or overwritten")
	home.waitForTray("Folders: many files deleted or overwritten")
	home.waitForText("files and deleted 500")
	home.click("Undo")
	home.click("Restore files")
	home.click("Done")
	f.waitUntilEqual("undoing a mass change")
	for _, dir := range []string{f.home, f.guest} {
		apptest.Eventually(t, dir+" has the original dates", func() bool { return maps.Equal(f.dates(dir), dates) })
	}
	home.waitForTray("Folders: up to date")
	guest.waitForTray("Folders: up to date")
	home.Run(0, "", "backup")

	// The computers edit while the other is off. The guest then catches up from the tray.
	guest.stop()
	original := f.want["pipe.go"]
	f.write(f.home, "dial.go", "edited on the shelf")
	f.check(os.Remove(filepath.Join(f.home, "pipe.go")))
	delete(f.want, "pipe.go")
	apptest.Eventually(t, "the edit is uploaded", func() bool {
		return bytes.Contains(home.Run(0, "", "history", filepath.Join(f.home, "dial.go")), []byte(" 19 B (current)"))
	})
	home.stop()
	guest.open()
	guest.waitForTray("Folders: waiting for the relay")
	guest.waitForText("Changes sync when you are back")
	guest.waitForText("Waiting for the relay")
	f.write(f.guest, "http/travel-notes.txt", "written without a connection")
	f.write(f.guest, "dial.go", "edited on the laptop")
	f.want["dial.go"], f.want["dial"+conflictMark] = "edited on the shelf", "edited on the laptop"
	guest.session.closeWindow(t)
	guest.session.wantVisible(t, false, "after closing")
	home.open("--name", "Shelf", "--share")
	f.waitUntilEqual("offline edits")
	home.waitForTray("Folders: need attention")
	guest.waitForTray("Folders: need attention")
	home.waitForText("Each version is in")

	guest.tray.click("Open Hearth")
	guest.clickLast("Keep")
	f.want["dial.go"] = "edited on the laptop"
	delete(f.want, "dial"+conflictMark)
	f.waitUntilEqual("resolving the conflict")

	guest.click("History")
	guest.waitForText("Restore folder to before this change")
	guest.typeText("pipe.go")
	guest.waitForText("Restoring adds a version")
	guest.clickAt(guest.screen.findText(t, "Open a copy")[0].Add(image.Pt(80, 0))) // Restore, which other texts contain
	guest.waitForText("Restored version 1")
	guest.press("Escape")
	f.want["pipe.go"] = original
	f.waitUntilEqual("restoring a deleted file")
	guest.click("Folders")
	f.wantNoPlaintext(home.Folder)

	home.press("ctrl+7")
	home.click("Restore another backup")
	home.click("Backup file")
	home.waitForText("Choose a backup file")
	backups, _ := filepath.Glob(filepath.Join(home.Folder, "backups", "*.backup"))
	home.submitText(backups[0])
	home.waitForText("Entries now")
	home.press("Tab", "space") // from Cancel to Restore
	home.waitForText("Backup restored")
	guest.waitForText("The relay was restored")
	f.write(f.home, "url/url.go", "changed after the restore")
	f.write(f.guest, "mail/after-restore.txt", "created after the restore")
	f.waitUntilEqual("restoring the relay")
	f.wantNoPlaintext(home.Folder)

	guest.tray.click("Disconnect…")
	guest.waitForText("Disconnect from the relay?")
	guest.press("Tab", "Tab", "space")
	guest.waitForText("is not syncing")
	if out := guest.Run(0, "", "streams", "--json"); bytes.Contains(out, []byte(`"net"`)) {
		t.Errorf("the folder reached the guest's own relay: %s", out)
	}
}

// submitText types text and presses Enter.
func (d *desktop) submitText(text string) {
	d.t.Helper()
	d.typeText(text)
	d.press("Return")
}

// conflictMark ends the name of a conflict copy in a folderPair, without computer and time.
const conflictMark = " (conflict"

// folderPair is a folder on two computers, and the files that both should hold.
type folderPair struct {
	t           *testing.T
	home, guest string
	want        map[string]string
}

// numberedFiles is the number of files that a folderPair holds besides src/net.
const numberedFiles = 1500

func numberedName(i int) string { return "numbered/" + strconv.Itoa(i) }

func newFolderPair(t *testing.T, home, guest string) *folderPair {
	f := &folderPair{t: t, home: home, guest: guest}
	root, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	f.check(err)
	f.check(os.CopyFS(home, os.DirFS(filepath.Join(strings.TrimSpace(string(root)), "src", "net"))))
	f.check(os.Mkdir(filepath.Join(home, "numbered"), 0o700))
	for i := range numberedFiles {
		name := filepath.Join(home, numberedName(i))
		f.check(os.WriteFile(name, []byte(rand.Text()), 0o600))
		f.check(os.Chtimes(name, time.Time{}, time.Date(2020, 1, 1, i, 0, 0, 0, time.UTC)))
	}
	f.want, err = readFolder(home)
	f.check(err)
	return f
}

func (f *folderPair) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// write replaces a file atomically, so that a sync cannot see it half written.
func (f *folderPair) write(dir, name, text string) {
	f.check(os.WriteFile(dir+".new", []byte(text), 0o600))
	f.check(os.Rename(dir+".new", filepath.Join(dir, name)))
	f.want[name] = text
}

func (f *folderPair) waitUntilEqual(after string) {
	f.t.Helper()
	for _, dir := range []string{f.home, f.guest} {
		apptest.Eventually(f.t, dir+" is complete after "+after, func() bool {
			got, err := readFolder(dir)
			return err == nil && maps.Equal(got, f.want)
		})
	}
}

// dates returns the modification times of the wanted files.
func (f *folderPair) dates(dir string) map[string]int64 {
	dates := make(map[string]int64)
	for name := range f.want {
		info, err := os.Stat(filepath.Join(dir, name))
		f.check(err)
		dates[name] = info.ModTime().UnixNano()
	}
	return dates
}

func readFolder(dir string) (map[string]string, error) {
	files := make(map[string]string)
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || name == ".hearth-sync" {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		files[strings.SplitAfter(name, conflictMark)[0]] += string(data) // a second copy must not hide the first
		return err
	})
	return files, err
}

// wantNoPlaintext searches the database and its WAL for each file's name and longest line.
func (f *folderPair) wantNoPlaintext(data string) {
	f.t.Helper()
	var stored []byte
	blobs, err := filepath.Glob(filepath.Join(data, "blobs", "*", "*", "*"))
	f.check(err)
	for _, name := range append(blobs, filepath.Join(data, "hearth.db-wal"), filepath.Join(data, "hearth.db")) {
		content, err := os.ReadFile(name)
		f.check(err)
		stored = append(stored, content...)
	}
	if len(stored) < 500_000 {
		f.t.Fatalf("%d bytes cannot hold the folder", len(stored))
	}
	for name, text := range f.want {
		if strings.HasPrefix(name, "numbered/") {
			continue // searching for these too would take seconds
		}
		line := slices.MaxFunc(strings.Split(text, "\n"), func(a, b string) int { return len(a) - len(b) })
		for _, secret := range []string{name, path.Base(name), line} {
			// Shorter texts and plain words can occur by chance.
			if len(secret) >= 7 && strings.ContainsAny(secret, "./ ") && bytes.Contains(stored, []byte(secret)) {
				f.t.Errorf("the relay stores %.80q", secret)
			}
		}
	}
}
