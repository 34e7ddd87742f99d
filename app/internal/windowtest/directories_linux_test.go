package windowtest

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/apptest"
)

func TestLeaveOffAndBringBack(t *testing.T) {
	t.Parallel()
	const passphrase = "correct horse"
	net, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, net)
	dir := filepath.Join(d.home, "Documents")
	f := &folderPair{t: t, home: dir, guest: dir, want: map[string]string{}}
	f.check(os.MkdirAll(filepath.Join(dir, "Holidays"), 0o700))
	f.write(dir, "Holidays/film.mp4", "a short film")
	d.open()

	d.runRelay()
	d.click("Folders")
	d.click("Add folder")
	d.clickLast("Documents")
	d.waitForText("The first sync uploads")
	d.fill(passphrase, passphrase)
	d.clickLast("Add")
	d.waitForText("Up to date")
	d.waitForDialogToClose()

	d.click("More")
	d.click("Free up space")
	d.waitForText("Holidays")
	d.clickLast("Leave off")
	d.waitForText("No backup has")
	d.click("Delete without a backup")
	d.waitForText("Freed 12")
	if _, err := os.Stat(filepath.Join(dir, "Holidays", "film.mp4")); err == nil {
		t.Error("the film is still here")
	}

	d.click("Done")
	d.click("Bring back")
	apptest.Eventually(t, "the film is back", func() bool {
		text, _ := os.ReadFile(filepath.Join(dir, "Holidays", "film.mp4")) // it may be missing
		return string(text) == f.want["Holidays/film.mp4"]
	})
}
