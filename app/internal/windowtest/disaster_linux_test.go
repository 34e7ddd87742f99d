package windowtest

import (
	"crypto/rand"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
)

// household holds the bucket and the recovery file, which survive the computers, and the expected files.
type household struct {
	t            *testing.T
	bucket       bucket.Config
	recoveryFile string
	files        map[string]map[string]string // by folder and path
}

func (h household) check(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h household) writeFile(dir, name, text string) string {
	h.t.Helper()
	path := filepath.Join(dir, name)
	h.check(os.MkdirAll(filepath.Dir(path), 0o700))
	h.check(os.WriteFile(path, []byte(text), 0o600))
	return path
}

func (h household) withKey(c apptest.Computer) apptest.Computer {
	c.Env = []string{"AWS_ACCESS_KEY_ID=" + h.bucket.KeyID, "AWS_SECRET_ACCESS_KEY=" + h.bucket.Secret}
	return c
}

// addFolder syncs a new folder with a random passphrase. Its draft.txt has two
// versions, and deleted.txt is only in the history.
func (h household) addFolder(c apptest.Computer, parent, name string) {
	h.t.Helper()
	dir := filepath.Join(parent, name)
	sync := []string{"sync", dir, "--once", "--passphrase-file", h.writeFile(parent, "passphrase", rand.Text())}
	h.writeFile(dir, "draft.txt", "first draft in "+name)
	h.writeFile(dir, "deleted.txt", "deleted from "+name)
	photo := make([]byte, 2e6)
	_, _ = rand.Read(photo) // it never fails
	h.writeFile(dir, "2026/photo.jpg", string(photo))
	c.Run(0, "", sync...)

	h.writeFile(dir, "draft.txt", "the final text in "+name)
	h.check(os.Remove(filepath.Join(dir, "deleted.txt")))
	c.Run(0, "", sync...)

	files, err := readFolder(dir)
	h.check(err)
	h.files[name] = files
}

// setUpAndDestroy runs a relay and a laptop with three folders, a rule and off-site backups. The
// last backup holds a key for the bucket that no longer works.
func (h household) setUpAndDestroy(relay, laptop apptest.Computer) {
	h.t.Helper()
	h.writeFile(relay.Folder, config.FileName, `{"name": "Shelf", "share": true}`)
	serve, servePrints := relay.Start("serve")
	servePrints("listening on")
	var pairing struct{ Code string }
	h.check(json.Unmarshal(relay.Run(0, "code", "pair", "--json"), &pairing))
	link, linkPrints := laptop.Start("link", pairing.Code)
	linkPrints("msg=connected")

	disk := h.t.TempDir()
	const rule = `{name: ring, when: {filter: {kind: on, types: [bell]}}, then: {action: publish, params: {event: {type: answered}}}}`
	relay.Run(0, "", "rules", "apply", h.writeFile(disk, "rule.yaml", rule), "--stream", "door")
	relay.Run(0, "", "recovery", "create", h.recoveryFile)
	h.withKey(relay).Run(0, "", "backup", h.bucket.URL, "--endpoint", h.bucket.Endpoint, "--every", "12h")
	relay.Run(0, "", "recovery", "add", h.recoveryFile)
	laptop.Run(0, "", "recovery", "add", h.recoveryFile)
	h.addFolder(relay, disk, "Documents")
	h.addFolder(relay, disk, "Pictures")
	h.addFolder(laptop, disk, "Notes")

	revoke := relay.Command("secrets", "add", bucket.BackupsKey.KeyID)
	revoke.Stdin = strings.NewReader("revoked")
	h.check(revoke.Run())
	h.withKey(relay).Run(0, "backed up", "backup", h.bucket.URL)

	h.check(link.Process.Kill())
	h.check(serve.Process.Kill())
	_ = link.Wait() // it reports the signal
	_ = serve.Wait()
	for _, dir := range []string{disk, relay.Folder, laptop.Folder} {
		h.check(os.RemoveAll(dir))
	}
}

// wantFiles waits until parent has a directory with the files of each folder.
func (h household) wantFiles(parent string) {
	h.t.Helper()
	for name, want := range h.files {
		apptest.Eventually(h.t, name+" is complete in "+parent, func() bool {
			got, err := readFolder(filepath.Join(parent, name))
			return err == nil && maps.Equal(got, want)
		})
	}
}

// After the loss of every computer, the recovery file and the bucket's key bring everything back,
// within eight clicks and with no other field.
func TestRecoverFromDisaster(t *testing.T) {
	t.Parallel()
	homeNet, guestNet := apptest.NewNamespaces(t)
	d := newDesktop(t, homeNet)
	h := household{
		t: t, bucket: apptest.StartIn(t, homeNet, buckettest.Start).Config("my relay"),
		recoveryFile: filepath.Join(d.home, "recovery.txt"), files: make(map[string]map[string]string),
	}
	h.setUpAndDestroy(apptest.NewComputer(t, guiBinary(t), homeNet), apptest.NewComputer(t, guiBinary(t), guestNet))

	plain := t.TempDir()
	h.withKey(d.Computer).Run(0, "", "restore", "--recovery-file", h.recoveryFile, "--to", plain)
	h.wantFiles(plain)

	h.writeFile(d.Folder, config.FileName, "{}") // as after "Start Hearth when I log in"
	d.open()
	d.click("Restore my Hearth")
	d.click("recovery.txt")
	d.clickLast("Open")
	d.waitForText("Enter the key of the bucket")
	d.fill(h.bucket.KeyID, h.bucket.Secret)
	d.clickLast("Continue")
	d.waitForText("Created by")
	d.clickLast("Restore")
	d.waitForText("If the earlier relay still runs")
	d.clickLast("Take over")
	d.waitForText("The files are downloaded")
	d.clickLast("Join")
	h.wantFiles(d.home)
	d.waitForText("Up to date")
	d.waitForText("Shared on this network")
	t.Logf("%d clicks and %d fields", d.clicks, d.fields)
	if d.clicks > 8 || d.fields > 2 {
		t.Error("want at most 8 clicks, and only the key's ID and secret")
	}

	for name := range h.files {
		earlier := t.TempDir()
		for _, file := range []string{"draft.txt", "deleted.txt"} {
			d.Run(0, "", "history", filepath.Join(d.home, name, file), "--restore", "1", "--to", earlier)
		}
		want := map[string]string{"draft.txt": "first draft in " + name, "deleted.txt": "deleted from " + name}
		if got, err := readFolder(earlier); err != nil || !maps.Equal(got, want) {
			t.Errorf("first versions in %s = %q, %v; want %q", name, got, err, want)
		}
	}

	d.Run(0, "", "publish", "door", `{"type":"bell"}`)
	apptest.Eventually(t, "the rule runs", func() bool {
		return strings.Contains(string(d.Run(0, "", "follow", "door", "--once")), `"answered"`)
	})

	// The schedule has the typed key and owns the bucket, and the file covers a later folder.
	settings, err := config.ReadFile(d.Folder)
	if err != nil || settings.OffsiteEvery == nil || settings.OffsiteEvery.Hours() != 12 {
		t.Errorf("off-site interval = %v, %v; want 12 hours", settings.OffsiteEvery, err)
	}
	h.addFolder(d.Computer, t.TempDir(), "Later")
	d.Run(0, "backed up", "backup", h.bucket.URL)
	plain = t.TempDir()
	h.withKey(d.Computer).Run(0, "", "restore", "--recovery-file", h.recoveryFile, "--to", plain)
	h.wantFiles(plain)
}
