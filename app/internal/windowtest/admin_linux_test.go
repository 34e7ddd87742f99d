package windowtest

import (
	"crypto/rand"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/internal/testutil/mounttest"
)

// After one command on a NAS, a laptop's window adds a third computer, turns on backups, creates
// a job alert, frees up space and revokes that computer.
func TestAdministerNAS(t *testing.T) {
	t.Parallel()
	const passphrase = "correct horse"
	lan := apptest.NewSwitch(t)
	laptop, third := newDesktop(t, lan.NewHost("10.78.0.2")), newDesktop(t, lan.NewHost("10.78.0.3"))
	nas := apptest.NewComputer(t, guiBinary(t), lan.NewHost(apptest.HomeAddr))
	_, nasPrints := nas.Start("serve", "--share", "--name", "Shelf")
	nasPrints("listening on")
	f := &folderPair{t: t, home: filepath.Join(laptop.home, "Documents"), guest: filepath.Join(third.home, "Documents"), want: map[string]string{}}
	f.check(os.Mkdir(f.home, 0o700))
	f.write(f.home, "letter.txt", "kept")
	f.write(f.home, "video.mp4", string(randomBytes(5_000_000)))

	var pairing struct{ Code string }
	f.check(json.Unmarshal(nas.Run(0, "code", "pair", "--admin", "--json"), &pairing))
	laptop.open()
	laptop.connect("Shelf", pairing.Code)
	laptop.waitForText("Connected to Shelf")
	laptop.waitForText("Last backup") // Overview, because there is no folder to join
	laptop.press("ctrl+4")
	laptop.waitForText("No synced folders yet")
	laptop.click("Add folder")
	laptop.clickLast("Documents")
	laptop.waitForText("The first sync uploads")
	laptop.submitText(passphrase + "\t" + passphrase)
	laptop.waitForText("Up to date")
	laptop.waitForDialogToClose()

	laptop.click("Devices")
	laptop.click("Add device")
	third.open()
	third.connect("Shelf", laptop.readCode())
	laptop.waitForText("is connected")
	laptop.clickLast("Close")
	laptop.click("Folders")
	third.waitForText("Not on this computer")
	third.click("Join")
	third.waitForText("The files are downloaded")
	third.submitText(passphrase)
	f.waitUntilEqual("joining")

	disk := mounttest.OtherDisk(t)
	laptop.click("Backups")
	laptop.click("Set up backups")
	laptop.waitForText("Hearth keeps no copy")
	laptop.submitText(disk)
	laptop.finishSetUp("recovery.txt")
	apptest.Eventually(t, "the NAS has saved the schedule", func() bool {
		saved, err := config.Load(config.ForFolder(nas.Folder))
		return err == nil && saved.BackupPlan().Every == 24*time.Hour
	})
	apptest.Eventually(t, "the NAS has made a backup", func() bool {
		files, _ := filepath.Glob(filepath.Join(disk, "*.backup.age"))
		return len(files) > 0
	})
	third.click("Overview")
	third.waitForText("Running normally")

	createJobAlert(laptop)

	f.check(os.Remove(filepath.Join(f.home, "video.mp4")))
	delete(f.want, "video.mp4")
	f.waitUntilEqual("deleting the video")
	laptop.press("ctrl+4")
	laptop.click("More")
	laptop.click("Delete earlier versions")
	laptop.waitForText("Remove deleted files for good")
	laptop.click("video.mp4")
	laptop.click("MB for good")
	laptop.waitForText("Freed 5")
	laptop.click("Done")
	if n := blobBytes(f, nas.Folder); n > 1_000_000 {
		t.Errorf("the NAS still stores %d bytes of files", n)
	}

	laptop.press("ctrl+5")
	laptop.waitForText("this computer")
	laptop.clickLast("Revoke")
	laptop.waitForText("Revoke this device?")
	laptop.click("Revoke key")
	laptop.waitForText("is revoked and no longer works")
	third.waitForText("No access to the relay")
	third.Run(1, "was revoked", "publish", "door", `{"type":"refused"}`)
	laptop.press("ctrl+1")
	laptop.waitForText("Running normally")
}

// createJobAlert uses the template from Overview, counts its clicks, and runs its command.
func createJobAlert(d *desktop) {
	d.t.Helper()
	d.press("ctrl+1")
	d.waitForText("Last backup")
	d.clicks = 0
	d.click("Automations")
	d.click("Watch a job")
	d.waitForText("Runs every")
	d.fill("nightly job")
	d.click("Also alert my phone")
	d.waitForText("Install the ntfy app")
	d.click("Create alert")
	d.waitForText("is not shown again")
	d.clickLast("Copy")
	command := d.waitForClipboard("curl")
	d.click("Done")
	if d.clicks > 8 {
		d.t.Errorf("the job alert took %d clicks, want at most 8", d.clicks)
	}

	job := apptest.CommandIn(d.Namespace, "sh", "-c", command)
	job.Env = []string{"PATH=" + os.Getenv("PATH")} // as under cron
	if out, err := job.CombinedOutput(); err != nil {
		d.t.Fatalf("%s: %v\n%s", command, err, out)
	}
	d.click("Hooks")
	d.waitForText("Last event: nightly job")
	d.Run(0, "nightly job", "rules", "list")
}

func randomBytes(n int) []byte {
	data := make([]byte, n)
	rand.Read(data)
	return data
}

// blobBytes returns the size of the blobs in a data folder.
func blobBytes(f *folderPair, data string) (total int64) {
	blobs, err := filepath.Glob(filepath.Join(data, "blobs", "*", "*", "*"))
	f.check(err)
	for _, name := range blobs {
		info, err := os.Stat(name)
		f.check(err)
		total += info.Size()
	}
	return total
}
