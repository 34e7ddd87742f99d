package windowtest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/apptest"
)

// The recovery file gets one file out of a backup, joins a folder on a laptop that is no
// administrator, and covers that laptop's own folder.
func TestRecoveryFileReplacesPassphrases(t *testing.T) {
	t.Parallel()
	homeNet, laptopNet := apptest.NewNamespaces(t)
	home, laptop := newDesktop(t, homeNet), newDesktop(t, laptopNet)
	recoveryFile := filepath.Join(t.TempDir(), "key.txt")

	addFolder := func(d *desktop, name string) {
		dir := filepath.Join(d.home, name)
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "letter.txt"), []byte("precious"), 0o600); err != nil {
			t.Fatal(err)
		}

		d.click("Add folder")
		d.click("Another folder")
		d.waitForText("Choose a folder")
		d.submitText(dir)
		d.waitForText("The first sync uploads")
		d.submitText("soon forgotten\tsoon forgotten")
		d.waitForTray("Folders: up to date")
		d.waitForDialogToClose()
	}
	waitForLetter := func(dir string) {
		apptest.Eventually(t, dir+" has the letter", func() bool {
			data, err := os.ReadFile(filepath.Join(dir, "letter.txt"))
			return err == nil && string(data) == "precious"
		})
	}
	chooseRecoveryFile := func(d *desktop, button string) {
		d.clickLast(button)
		d.waitForText("Choose the recovery file")
		d.submitText(recoveryFile)
	}

	home.open("--name", "Shelf", "--share")
	home.skipWelcome()
	home.press("ctrl+4")
	addFolder(home, "Letters")

	home.press("ctrl+7")
	home.click("Set up backups")
	home.setUpBackups(t.TempDir(), recoveryFile)

	home.click("Check")
	chooseRecoveryFile(home, "Choose recovery file")
	home.waitForText("is intact")
	home.waitForText("opens every folder")
	home.press("space")

	home.click("Get files")
	chooseRecoveryFile(home, "Choose recovery file")
	home.waitForText("All folders")
	home.press("Down", "Return")
	home.waitForText("Everything here")
	home.press("Down", "Return")
	home.waitForText("Save the files in a folder")
	target := filepath.Join(home.home, "out")
	home.submitText(target)
	home.waitForText("The files are saved")
	waitForLetter(target)

	var pairing struct{ Code string }
	if err := json.Unmarshal(home.Run(0, "code", "pair", "--json"), &pairing); err != nil {
		t.Fatal(err)
	}
	laptop.open()
	laptop.connect("Shelf", pairing.Code)
	laptop.waitForText("Not on this computer")
	laptop.click("Join")
	chooseRecoveryFile(laptop, "Use the recovery file")
	laptop.waitForText("Created by")
	laptop.press("Tab", "space") // from Back to Join
	waitForLetter(filepath.Join(laptop.home, "Letters"))
	laptop.waitForDialogToClose()

	addFolder(laptop, "Diary")
	laptop.waitForText("The recovery file does not cover")
	laptop.click("Use the recovery file")
	chooseRecoveryFile(laptop, "Choose recovery file")
	laptop.waitForText("without a passphrase")
}
