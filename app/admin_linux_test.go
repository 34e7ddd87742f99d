package main

import (
	"crypto/rand"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/link"
)

// The relay's settings decide what a rule may use, and a laptop does not have them.
func TestAdministratorAppliesRuleWithRelaySettings(t *testing.T) {
	t.Parallel()
	nasNet, laptopNet := apptest.NewNamespaces(t)
	nas := apptest.NewComputer(t, headlessBinary(t), nasNet)
	laptop := apptest.NewComputer(t, headlessBinary(t), laptopNet)

	putFile(t, nas.Folder, "settings.json", []byte(`{"automations": {"webhooks": ["127.0.0.1:9"],
		"secrets": {"token": "a long random string"}, "programs": {"light": {"path": "/bin/true"}}}}`))
	startShared(nas)
	_, linkPrints := laptop.Start("link", pairingCode(t, nas), "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")
	saved, err := link.Load(laptop.Folder)
	if err != nil {
		t.Fatal(err)
	}
	nas.Run(0, "", "keys", "admin", saved.Name)
	awaitStatus(t, laptop, `"admin": true`, true)

	for _, c := range []struct {
		code       int
		want, then string
	}{
		{0, "bell", `{action: webhook, params: {url: "http://127.0.0.1:9/{{ secret.token }}"}}`},
		{0, "bell", `{action: exec, params: {program: light}}`},
		{1, "allow 127.0.0.1:10", `{action: webhook, params: {url: "http://127.0.0.1:10/"}}`},
		{1, "rule.yaml:1: then.params.program", `{action: exec, params: {program: heater}}`},
	} {
		text := `{name: bell, streams: [door], when: {filter: {kind: on, types: [ring]}}, then: ` + c.then + `}`
		rule := putFile(t, t.TempDir(), "rule.yaml", []byte(text))
		laptop.Run(c.code, c.want, "rules", "apply", rule)
		if c.code == 0 {
			laptop.Run(0, c.want, "rules", "test", rule)
		}
	}
}

// After one command on the relay's computer, a laptop manages the relay.
func TestAdministratorCommands(t *testing.T) {
	t.Parallel()
	nasNet, laptopNet := apptest.NewNamespaces(t)
	nas, laptop := apptest.NewComputer(t, headlessBinary(t), nasNet), apptest.NewComputer(t, headlessBinary(t), laptopNet)
	write := func(path, text string) string {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	relay, _ := startShared(nas)
	nas.Run(1, "read-only", "pair", "--admin", "--access", "read")
	var pairing struct{ Code string }
	if err := json.Unmarshal(nas.Run(0, `"admin": true`, "pair", "--admin", "--space", "family", "--json"), &pairing); err != nil {
		t.Fatal(err)
	}
	running, linkPrints := laptop.Start("link", pairing.Code, "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")
	saved, err := link.Load(laptop.Folder)
	if err != nil {
		t.Fatal(err)
	}
	if saved.CA != "" {
		t.Error("the link has saved a CA that it never uses")
	}

	files, photos, backups := t.TempDir(), t.TempDir(), t.TempDir()
	rule := write(filepath.Join(files, "rule.json"), `{"name":"bell","streams":["door"],"when":{"filter":{"kind":"on","types":["ring"]}},`+
		`"then":{"action":"webhook","params":{"url":"http://localhost/T0KEN"}}}`)
	for _, step := range []struct {
		code       int
		want, args string
	}{
		{0, " admin ", "keys list"},
		{0, `"code"`, "pair --json"},
		{0, "BEGIN CERTIFICATE", "ca"},
		{1, "run this command on the relay's computer", "ca --replace --yes"},
		{0, nas.Folder, "status"},
		{0, `"relay": {`, "status --json"},
		{0, "efema_", "link --print-key"},
		{0, "http://127.0.0.1:2451/hooks/", "hooks add nightly --stream jobs --local"},
		{0, "", "channels list"},
		{0, "", "alerts"},
		{0, "bell", "rules apply " + rule},
		{0, "bell", "rules list --space family"},
		{0, "unchanged", "rules apply " + rule},
		{0, "", "rules disable bell"},
		{0, "T0KEN", "rules show bell"},
		{0, "", "types add ring " + write(filepath.Join(files, "schema.json"), "{}")},
		{0, "", `publish notes {"type":"a"} --space default`},
		{0, "notes", "streams"},
		{0, `{"type":"a"}`, "read notes --space default --match A --since 1h"},
		{0, "", `publish house {"type":"b"}`},
		{0, "", "verify"},
		{0, "", "export notes " + filepath.Join(files, "notes.hearth")},
		{0, "up to date", "import " + filepath.Join(files, "notes.hearth")},
		{1, `"relative" is not an absolute path`, "backup relative"},
		{0, "on the relay", "backup --every 24h " + backups},
		{1, "hearth erase --data " + nas.Folder + " --space default notes", "erase notes"},
		{1, "hearth restore --data " + nas.Folder + " /mnt/a.backup", "restore /mnt/a.backup"},
	} {
		if out := laptop.Run(step.code, step.want, strings.Fields(step.args)...); strings.Contains(string(out), saved.AdminKey) {
			t.Errorf("%s prints the second key", step.args)
		}
	}
	nas.Run(0, `"type":"a"`, "follow", "notes", "--once")

	// A clean-up also works when the quota is exhausted.
	noise := make([]byte, 1<<20)
	rand.Read(noise)
	write(filepath.Join(photos, "old"), string(noise))
	write(filepath.Join(photos, "kept"), "kept")
	laptop.Run(0, "", "sync", photos, "--once", "--stream", "photos", "--passphrase-file", write(filepath.Join(files, "pass"), "correct horse battery"))
	laptop.Run(0, "on the relay", "backup")
	blobs, _ := filepath.Glob(filepath.Join(nas.Folder, "blobs", "*", "*", "*"))
	write(blobs[0], "damaged")
	laptop.Run(1, "never gets the recovery file", "verify", "--repair", "--recovery-file", filepath.Join(files, "pass"))
	laptop.Run(0, "photos in family: 1 blob", "verify", "--repair")
	if err := os.Remove(filepath.Join(photos, "old")); err != nil {
		t.Fatal(err)
	}
	laptop.Run(0, "", "sync", photos, "--once")
	stopGracefully(t, relay)
	write(filepath.Join(nas.Folder, "settings.json"), `{"quotas": {"family": "1 kB"}}`)
	awaitStatus(t, laptop, `"status": "connected"`, false)
	relay, _ = startShared(nas)
	awaitStatus(t, laptop, `"status": "connected"`, true)
	laptop.Run(0, "Freed 1", "cleanup", photos, "--keep", "0", "--yes")
	laptop.Run(0, "hearth recovery create", "backup", "--keep", "7", backups)
	recoveryFile := filepath.Join(files, "recovery.txt")
	laptop.Run(0, backups, "recovery", "create", recoveryFile, "--backups-only")

	laptop.Run(0, "is not an administrator", "keys", "admin", saved.Name, "--off")
	laptop.Run(1, "hearth keys admin", "cleanup", photos, "--keep", "0", "--yes")
	laptop.Run(1, "hearth keys admin", "rules", "enable", "bell")
	laptop.Run(1, "on the relay's computer", "erase", "notes")
	laptop.Run(0, "bell", "rules", "list")
	laptop.Run(0, "hidden:", "rules", "show", "bell")
	laptop.Run(0, `{"type":"b"}`, "read", "house", "--match", "B", "--since", "1h")
	reading, readPrints := laptop.Start("read", "house", "--follow", "--cursor-file", filepath.Join(files, "cursor"))
	readPrints(`{"type":"b"}`)

	// The next event needs a larger quota.
	stopGracefully(t, relay)
	settingsFile := filepath.Join(nas.Folder, "settings.json")
	settings, err := os.ReadFile(settingsFile)
	if err != nil {
		t.Fatal(err)
	}
	write(settingsFile, strings.Replace(string(settings), "1 kB", "1 GB", 1))
	awaitStatus(t, laptop, `"status": "connected"`, false)
	startShared(nas)
	awaitStatus(t, laptop, `"status": "connected"`, true)
	nas.Run(0, "", "publish", "house", `{"type":"c"}`, "--space", "family")
	readPrints(`{"type":"c"}`)
	reading.Process.Kill()
	laptop.Run(1, "on the relay's computer", "read", "typo") // the new connection has updated the link's rights
	laptop.Run(0, "", "sync", photos, "--once")
	laptop.Run(0, "link", "status")
	laptop.Run(1, "is not an administrator", "recovery", "create", recoveryFile+".new")
	laptop.Run(0, `"state": "not_chosen"`, "recovery", "--json")
	laptop.Run(0, "the file is unchanged", "recovery", "add", recoveryFile)

	nas.Run(0, "is an administrator", "keys", "admin", saved.Name)
	laptop.Run(0, "Revoked", "keys", "revoke", saved.Name)
	laptop.Run(1, "revoked", "keys", "list")
	stopGracefully(t, running)
	laptop.Run(1, "the link is not running", "keys", "list")
	laptop.Run(1, "the link is not running", "recovery", "create", recoveryFile+".new")
}
