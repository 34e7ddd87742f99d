package windowtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/bucket/buckettest"
	"hearth/relay/backup/recovery"
)

// TestMain keeps the developer's bucket key away from the programs that the tests start.
func TestMain(m *testing.M) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			_ = os.Unsetenv(name)
		}
	}
	m.Run()
}

// wheelDown is the mouse button of X that turns the wheel down.
const wheelDown = "5"

// scroll turns the wheel over the screen until it reaches an end.
func (d *desktop) scroll(wheel string) {
	d.t.Helper()
	d.screen.run(d.t, "xdotool", "mousemove", "400", "300", "click", "--repeat", "30", "--delay", "10", wheel)
}

// The window sets up off-site backups, which must stay encrypted.
func TestOffsiteBackup(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := startDesktop(t, network, "Shelf")
	b := apptest.StartIn(t, network, buckettest.Start).Config("my relay")

	d.Run(0, "", "publish", "diary", `{"type":"precious"}`)
	d.press("ctrl+7")
	d.click("Backup settings")
	d.clickLast("Set up") // the bucket, below the backups at home
	d.waitForText("Endpoint")
	d.fill(b.URL, b.Endpoint, "", b.KeyID, b.Secret)
	d.click("Test connection")
	d.waitForText("The connection works")
	d.click("Optional")
	d.press("Return")

	d.waitForText("Hearth keeps no copy")
	d.press("space")
	d.waitForText("Save the recovery file")
	d.submitText("my key.txt")
	d.waitForText("New backups are encrypted")
	d.press("space")
	if file, err := recovery.Read(filepath.Join(d.home, "my key.txt")); err != nil || file.Bucket != b.URL || file.Endpoint != b.Endpoint {
		t.Fatalf("the recovery file does not name the bucket: %v", err)
	}

	d.click("Saved backups")
	d.click("Back up now")
	d.waitForText("just now")

	d.click("Backup settings")
	d.waitForText("Schedule")
	d.scroll(wheelDown)
	d.click("Turn off")
	d.waitForText("Anyone who has a new backup")
	d.press("Tab", "Tab", "space")
	d.waitForText("must be encrypted")
	d.press("Escape", "ctrl+1")
	d.click("Keep a copy…")
	d.clickLast("I have a copy elsewhere")
	d.waitForText("Running normally")
}
