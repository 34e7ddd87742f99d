package windowtest

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
)

// An encrypted backup replaces a lost database, and then a whole lost data folder.
func TestBackUpAndRestore(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	identity := func() string {
		data, err := os.ReadFile(filepath.Join(d.Folder, "identity.pem"))
		check(t, err)
		return string(data)
	}
	enterPath := func(dialog, path string) {
		d.waitForText(dialog)
		d.typeText(path)
		d.press("Return")
	}
	original := identity()
	restore := func() {
		d.waitForText("This backup is encrypted")
		d.press("space")
		enterPath("Choose the recovery file", "my key.txt")
		d.waitForText("is intact")
		d.press("space") // nothing is lost, so Restore has the focus
		d.waitForText("Backup restored")
		d.Run(0, "precious", "follow", "diary", "--once")
		if identity() != original {
			t.Error("the relay has another identity")
		}
	}

	d.Run(0, "", "publish", "diary", `{"type":"precious"}`)
	d.press("ctrl+7")
	d.click("Backup settings")
	d.click("Recovery file")
	d.waitForText("Hearth keeps no copy")
	d.press("space")
	enterPath("Save the recovery file", "my key.txt")
	d.waitForText("New backups are encrypted")
	d.press("space")
	d.waitForText("Turn off")
	d.click("Saved backups")
	d.Run(0, "verified", "backup") // into the data folder
	d.waitForText("just now")
	d.stop()

	check(t, os.Remove(filepath.Join(d.Folder, "hearth.db")))
	d.open()
	d.waitForText("The database is missing")
	d.press("space")
	restore()
	d.stop()

	files, _ := filepath.Glob(filepath.Join(d.Folder, "backups", "*.age"))
	if len(files) != 1 {
		t.Fatalf("encrypted backups = %q, want one", files)
	}
	check(t, os.Rename(files[0], filepath.Join(d.home, "copy.age")))
	check(t, os.RemoveAll(d.Folder))
	d.open()
	d.click("Restore without a recovery file")
	d.click("Backup file")
	enterPath("Choose a backup file", "copy.age")
	restore()
	d.click("Dismiss")
	apptest.Eventually(t, "the note is dismissed", func() bool {
		_, err := os.Stat(filepath.Join(d.Folder, "restored.json"))
		return err != nil
	})
}

// A new relay continues the backups on a disk that has another path than on the lost relay.
func TestRestoreFromMovedDisk(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, network)
	before := t.TempDir()
	after := filepath.Join(d.home, "disk")

	lost := apptest.NewComputer(t, guiBinary(t), network)
	lost.Run(0, "", "keys", "add", "Laptop")
	lost.Run(0, "", "backup", "--every", "1d", before)
	lost.Run(0, "", "recovery", "create", filepath.Join(d.home, "recovery.txt"))
	lost.Run(0, "", "backup")
	if err := os.Rename(before, after); err != nil {
		t.Fatal(err)
	}

	d.open()
	d.click("Restore my Hearth")
	d.click("recovery.txt")
	d.clickLast("Open")
	d.waitForText("Try again")
	d.clickLast("Backup folder")
	d.waitForText("Choose the backup folder")
	d.submitText(after)
	d.waitForText("is intact")
	d.press("space") // Restore, a word that the welcome behind the dialog has too
	d.waitForText("If the earlier relay still runs")
	d.clickLast("Take over")
	apptest.Eventually(t, "the relay backs up to the new path as its owner", func() bool {
		out, err := d.Command("backup").CombinedOutput()
		return err == nil && strings.Contains(string(out), filepath.Join(after, "hearth-")) // a guest's name starts with "copy-"
	})
}

// stop ends the program as a logout does, and waits for a clean exit.
func (d *desktop) stop() {
	d.t.Helper()
	d.signal(syscall.SIGTERM)
	d.wait()
	d.session.wantVisible(d.t, false, "after the exit")
}

func (d *desktop) signal(s syscall.Signal) {
	d.t.Helper()
	run, err := attach.ReadRunFile(d.Folder)
	if err != nil || run == nil {
		d.t.Fatalf("no run file: %v", err)
	}
	if err := syscall.Kill(run.PID, s); err != nil {
		d.t.Fatal(err)
	}
}
