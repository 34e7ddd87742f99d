package windowtest

import (
	"image"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/rottest"
)

// The window repairs a relay that cannot start, and then a running relay with a loss.
func TestRepairDatabase(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	database := filepath.Join(d.Folder, "hearth.db")
	startRepair := func() {
		d.waitForText("Connect the backup disk")
		d.press("space")
		d.giveRecoveryFile("Your backups are encrypted")
	}

	passphrase := filepath.Join(d.home, "passphrase")
	check(t, os.WriteFile(passphrase, []byte("correct horse"), 0o600))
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

	check(t, rottest.FlipSegment(database, "diary", 1))
	check(t, rottest.FlipSegment(database, "docs", 1))
	check(t, rottest.ZeroRoot(database, "sqlite_autoindex_space_1"))
	d.open()
	d.waitForText("Hearth cannot start")
	d.press("space")
	startRepair()
	d.waitForText("nothing is lost")
	d.clickLast("Close")
	d.waitForText("Apps on this computer use")
	d.Run(0, "2 entries", "verify", "diary")
	syncSecond()
	check(t, os.WriteFile(filepath.Join(first, "letter"), []byte("in no backup"), 0o600))
	syncFirst()
	d.stop()

	check(t, rottest.FlipSegment(database, "diary", 2))
	check(t, rottest.FlipSegment(database, "docs", math.MaxInt32))
	d.open()
	d.Run(1, "CORRUPT", "verify")
	d.waitForText("is corrupt")
	d.clickRepair()
	startRepair()
	d.waitForText("loses entry 2")
	d.Run(1, "CORRUPT", "verify")
	d.clickLast("Repair with this loss")
	d.waitForText("The database is rebuilt")
	d.Run(0, "1 entry", "verify", "diary")
	syncFirst()
	syncSecond()
	_, err := os.Stat(filepath.Join(second, "letter"))
	check(t, err)
	d.stop()
}

// The window brings back a changed identity key, and a key that keeps the relay from starting.
func TestRepairIdentity(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	d.Run(0, "", "publish", "diary", `{"type":"saved"}`)
	d.Run(0, "", "recovery", "create", filepath.Join(d.home, "recovery.txt"))
	d.Run(0, "", "backup")
	d.stop()

	key := filepath.Join(d.Folder, "identity.pem")
	if err := os.Remove(key); err != nil {
		t.Fatal(err)
	}
	d.open()
	d.waitForText("identity has changed")
	d.clickRepair()
	d.giveRecoveryFile("because it was stolen")
	d.waitForText("is back from")
	d.stop()

	if err := os.WriteFile(key, make([]byte, 119), 0o600); err != nil {
		t.Fatal(err)
	}
	d.open()
	d.waitForText("Hearth cannot start")
	d.press("space")
	d.giveRecoveryFile("because it was stolen")
	d.waitForText("is back from")
	d.clickLast("Close")
	d.waitForText("Apps on this computer use")
}

// giveRecoveryFile chooses recovery.txt on the page that shows text.
func (d *desktop) giveRecoveryFile(text string) {
	d.t.Helper()
	d.waitForText(text)
	d.press("space")
	d.waitForText("Choose the recovery file")
	d.submitText("recovery.txt")
}

// clickRepair clicks that button on Overview. The advice to its left has the word too.
func (d *desktop) clickRepair() {
	d.t.Helper()
	d.clickAt(slices.MaxFunc(d.screen.findText(d.t, "Repair"), func(a, b image.Point) int { return a.X - b.X }))
}

// check ends the test if err is not nil.
func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
