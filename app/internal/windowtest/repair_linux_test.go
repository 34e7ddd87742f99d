package windowtest

import (
	"image"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/rottest"
)

// The window repairs a relay that cannot start, a running relay with a loss, and an identity key.
func TestRepair(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	database := filepath.Join(d.Folder, "hearth.db")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	chooseRecoveryFile := func(after string) {
		d.waitForText(after)
		d.press("space")
		d.waitForText("Open the recovery file")
		d.submitText("recovery.txt")
	}
	clickRepair := func() { // the advice to the left of the button has that word too
		d.clickAt(slices.MaxFunc(d.screen.findText(t, "Repair"), func(a, b image.Point) int { return a.X - b.X }))
	}
	startRepair := func() {
		d.waitForText("Connect the backup disk")
		d.press("space")
		chooseRecoveryFile("Your backups are encrypted")
	}

	passphrase := filepath.Join(d.home, "passphrase")
	check(os.WriteFile(passphrase, []byte("correct horse"), 0o600))
	newLaptop := func() (dir string, sync func()) {
		dir = t.TempDir()
		c := apptest.NewComputer(t, guiBinary(t), network)
		return dir, func() {
			c.Run(0, "", "sync", dir, "--once", "--stream", "docs", "--relay", "http://127.0.0.1:2451", "--passphrase-file", passphrase)
		}
	}
	first, syncFirst := newLaptop()
	second, syncSecond := newLaptop()
	syncFirst()

	d.Run(0, "", "publish", "diary", `{"type":"saved"}`)
	d.Run(0, "", "recovery", "create", filepath.Join(d.home, "recovery.txt"))
	d.Run(0, "", "backup")
	d.Run(0, "", "publish", "diary", `{"type":"newer"}`)
	d.stop()

	check(rottest.FlipSegment(database, "diary", 1))
	check(rottest.FlipSegment(database, "docs", 1))
	check(rottest.ZeroRoot(database, "sqlite_autoindex_space_1"))
	d.open()
	d.waitForText("Hearth cannot start")
	d.press("space")
	startRepair()
	d.waitForText("nothing is lost")
	d.clickLast("Close")
	d.waitForText("Address for apps")
	d.Run(0, "2 entries", "verify", "diary")
	syncSecond()
	check(os.WriteFile(filepath.Join(first, "letter"), []byte("in no backup"), 0o600))
	syncFirst()
	d.stop()

	check(rottest.FlipSegment(database, "diary", 2))
	check(rottest.FlipSegment(database, "docs", math.MaxInt32))
	d.open()
	d.Run(1, "CORRUPT", "verify")
	d.waitForText("is corrupt")
	clickRepair()
	startRepair()
	d.waitForText("loses entry 2")
	d.Run(1, "CORRUPT", "verify")
	d.clickLast("Repair with this loss")
	d.waitForText("The database is rebuilt")
	d.Run(0, "1 entry", "verify", "diary")
	syncFirst()
	syncSecond()
	_, err := os.Stat(filepath.Join(second, "letter"))
	check(err)
	d.stop()

	check(os.Remove(filepath.Join(d.Folder, "identity.pem")))
	d.open()
	d.waitForText("key has changed")
	clickRepair()
	chooseRecoveryFile("because it was stolen")
	d.waitForText("is back from")
	d.stop()

	check(os.WriteFile(filepath.Join(d.Folder, "identity.pem"), make([]byte, 119), 0o600))
	d.open()
	d.waitForText("Hearth cannot start")
	d.press("space")
	chooseRecoveryFile("because it was stolen")
	d.waitForText("is back from")
	d.clickLast("Close")
	d.waitForText("Address for apps")
}
