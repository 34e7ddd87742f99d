package relay_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// Only encrypted backups include secrets. Unencrypted ones keep the other settings, or
// omit the file if it is malformed.
func TestSecretsInBackups(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	defer srv.Stop(t)
	srv.Append(t, "notes", 1, []byte("one"))
	const secret = "hush-hush"
	for _, test := range []struct{ settings, kept string }{
		{`{"name": "Home", "automations": {"webhooks": ["a:1"], "secrets": {"token": "hush-hush"}}}`, `"a:1"`},
		{"\uFEFF" + `{"automations": {"Secrets": {"token": "hush-hush"}, "runs_keep": 7}}`, `7`},
		{`{"automations": {"secrets": {"token": "hush-hush"}, "secrets": {}}}`, ""},
		{`{"automations": ["hush-hush"]}`, ""},
	} {
		if err := os.WriteFile(filepath.Join(dir, "settings.json"), []byte(test.settings), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := srv.PlanBackups(backup.Plan{Keep: 1}, false); err != nil {
			t.Fatal(err)
		}
		elsewhere := t.TempDir()
		relaytest.Restore(t, relay.Restore{File: srv.BackUp(t)}, elsewhere)
		data, err := os.ReadFile(filepath.Join(elsewhere, "settings.json"))
		if got := string(data); strings.Contains(got, secret) || !strings.Contains(got, test.kept) || (err == nil) != (test.kept != "") {
			t.Errorf("settings %s were backed up as %q, %v", test.settings, got, err)
		}
	}
	if err := srv.PlanBackups(backup.Plan{Keep: 1, Recipient: key.Recipient().String()}, false); err != nil {
		t.Fatal(err)
	}
	elsewhere := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: srv.BackUp(t), Identities: []byte(key.String())}, elsewhere)
	if data, err := os.ReadFile(filepath.Join(elsewhere, "settings.json")); !strings.Contains(string(data), secret) {
		t.Errorf("encrypted backup has %q, %v; want the secret", data, err)
	}
}
