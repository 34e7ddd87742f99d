package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// A folder that first synced through the default port is uploaded to no other relay.
func TestFolderStaysWithRelayOnDefaultPort(t *testing.T) {
	t.Parallel()
	home, guest := apptest.NewNamespaces(t)
	newComputer := func(namespace string) apptest.Computer {
		c := apptest.NewComputer(t, headlessBinary(t), namespace)
		c.Env = []string{"XDG_DATA_HOME=" + t.TempDir()}
		return c
	}
	run := func(c apptest.Computer, args ...string) (stop func()) {
		process, prints := c.Start(args...)
		prints("listening on")
		return func() { stopGracefully(t, process) }
	}
	user, service, account, friend := newComputer(guest), newComputer(guest), newComputer(guest), newComputer(home)
	diary, passphrase := t.TempDir(), filepath.Join(t.TempDir(), "passphrase")
	check(t, os.WriteFile(passphrase, []byte("correct horse battery staple"), 0o600))
	check(t, os.WriteFile(filepath.Join(diary, "today"), []byte("dear diary"), 0o600))
	wantRefused := func(relay apptest.Computer) {
		t.Helper()
		user.Run(1, "different relay", "sync", "--all", "--once")
		if out := relay.Run(0, "", "streams"); strings.Contains(string(out), "diary") {
			t.Fatalf("the other relay has the folder: %s", out)
		}
	}

	stop := run(service, "serve")
	user.Run(0, "Using the relay at http://127.0.0.1:2451", "sync", diary, "--stream", "diary", "--passphrase-file", passphrase, "--once", "--yes")

	// Release 0.7 leaves no pin.
	pins, _ := filepath.Glob(filepath.Join(user.Folder, "folders", "*", "upstream"))
	check(t, os.Remove(pins[0]))
	user.Run(0, "", "sync", diary, "--once")

	// A stored pin may lack the relay's ID.
	dropID := func() { check(t, os.WriteFile(pins[0], []byte("port "), 0o600)) }
	dropID()
	user.Run(0, "", "sync", diary, "--once")
	pin, err := os.ReadFile(pins[0])
	check(t, err)

	// A running sync sees another account's relay take the port.
	sync, syncPrints := user.Start("sync", diary)
	syncPrints("Synced")
	stop()
	stop = run(account, "serve")
	syncPrints("different relay")
	stopGracefully(t, sync)
	wantRefused(account)
	dropID()
	wantRefused(account)
	check(t, os.WriteFile(pins[0], pin, 0o600))
	stop()
	user.Run(1, "unavailable", "sync", diary, "--once")

	// Another account's link takes the port.
	stopFriend := run(friend, "serve", "--share")
	stop = run(account, "link", pairingCode(t, friend), "--relay", apptest.HomeAddr)
	wantRefused(friend)
	stop()

	// The user starts a link, and then a relay.
	stop = run(user, "link", pairingCode(t, friend), "--relay", apptest.HomeAddr)
	wantRefused(friend)
	stop()
	user.Run(0, "", "link", "--disconnect")
	stop = run(user, "serve", "--port", "0")
	wantRefused(user)
	stop()
	stopFriend()

	// The folder follows its own relay to another computer.
	service.Namespace = home
	run(service, "serve", "--share")
	link, linkPrints := user.Start("link", pairingCode(t, service), "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")
	user.Run(0, "Synced", "sync", diary, "--once")
	stopGracefully(t, link)

	// The link has left a relay of its own behind. Commands use that relay while it runs, and say so.
	run(user, "serve")
	user.Run(0, "this computer's own data", "keys", "add", "tablet")
	user.Run(0, "this computer's own data", "append", "notes", "1")
	wantRefused(user)
	user.Run(0, "uploading what it is missing", "sync", diary, "--once", "--relay", "local")
}
