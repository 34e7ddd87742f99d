package maintenance_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"

	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

func writeSettings(t *testing.T, dir, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, "settings.json"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// compact returns JSON with sorted keys and without spaces, and other text as it is.
func compact(text string) string {
	var value any
	if json.Unmarshal([]byte(text), &value) != nil {
		return text
	}
	data, _ := json.Marshal(value)
	return string(data)
}

func TestRestoreMergesSettings(t *testing.T) {
	const (
		channel = `"channels": {"phone": {"url": "https://push.example.com", "topic": "home", "token": "t"}}`
		key     = `"secrets": {"offsite_key_id": "old", "offsite_secret": "old"}`
		offsite = `"offsite_bucket": "s3://home/r", "offsite_endpoint": "s3.example.com"`
		saved   = `{"share": true, ` + offsite + `, "automations": {` + channel + `, ` + key + `}}`

		omittedKey = "automations.secrets.offsite_key_id automations.secrets.offsite_secret"
		all        = "automations.channels.phone " + omittedKey + " offsite_bucket offsite_endpoint share"
	)
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	source := t.TempDir()
	srv := relaytest.Start(t, source)
	srv.Append(t, "notes", 1, []byte("one"))
	writeSettings(t, source, saved)
	plain := srv.BackUp(t)
	if err := srv.PlanBackups(backup.Plan{Keep: 5, Recipient: identity.Recipient().String()}, false); err != nil {
		t.Fatal(err)
	}
	encrypted := srv.BackUp(t)
	writeSettings(t, source, `{"share": true, "blob_store": "s3://home/content", "automations": {"secrets": {"blob_store_secret": "s"}}}`)
	withContent := srv.BackUp(t)

	start := func(t *testing.T, dir string) { relaytest.Start(t, dir).Stop(t) }
	use := func(t *testing.T, dir string) {
		srv := relaytest.Start(t, dir)
		srv.Append(t, "notes", 1, []byte("one"))
		srv.Stop(t)
	}
	lose := func(t *testing.T, dir string) {
		use(t, dir)
		if err := os.Remove(filepath.Join(dir, "hearth.db")); err != nil {
			t.Fatal(err)
		}
	}
	huge := `{"name": "` + strings.Repeat("x", 65400) + `"}`

	for name, test := range map[string]struct {
		prepare        func(*testing.T, string)
		backup         string
		existing, want string
		omitted        string
	}{
		"empty file":      {existing: "{}", want: saved},
		"first start":     {prepare: start, existing: "\ufeff{}\r\n", want: saved},
		"has held data":   {prepare: use, existing: "{}", want: "{}", omitted: all},
		"lost database":   {prepare: lose, existing: "{}", want: "{}", omitted: all},
		"started empty":   {prepare: func(t *testing.T, dir string) { lose(t, dir); start(t, dir) }, existing: "{}", want: "{}", omitted: all},
		"invalid file":    {existing: `{"share":`, want: `{"share":`, omitted: all},
		"too large":       {existing: huge, want: huge, omitted: all},
		"without secrets": {prepare: use, backup: plain, existing: saved, want: saved},
		"own values": {
			existing: `{"share": false, "port": 1, "offsite_bucket": ""}`,
			want:     strings.Replace(saved, `"share": true`, `"share": false, "port": 1`, 1), omitted: "share",
		},
		"stored key": {
			existing: `{"automations": {` + strings.ReplaceAll(key, "old", "new") + `}}`,
			want:     strings.ReplaceAll(saved, "old", "new"), omitted: omittedKey,
		},
		"another bucket": {
			existing: `{"offsite_bucket": "s3://other"}`,
			want:     `{"share": true, "offsite_bucket": "s3://other", "automations": {` + channel + `}}`,
			omitted:  omittedKey + " offsite_bucket offsite_endpoint",
		},
		"another push server": {
			existing: `{"automations": {"channels": {"phone": {"url": "https://other.example.com"}}}}`,
			want:     strings.Replace(saved, channel, `"channels": {"phone": {"url": "https://other.example.com"}}`, 1),
			omitted:  "automations.channels.phone",
		},
		"content in a bucket": {
			backup: withContent, existing: "{}", want: `{"share": true}`, omitted: "automations.secrets.blob_store_secret blob_store",
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if test.prepare != nil {
				test.prepare(t, dir)
			}
			writeSettings(t, dir, test.existing)
			if test.backup == "" {
				test.backup = encrypted
			}

			done := relaytest.Restore(t, relay.Restore{File: test.backup, Identities: []byte(identity.String()), Force: true}, dir)
			got, err := os.ReadFile(filepath.Join(dir, "settings.json"))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(compact(test.want), compact(string(got))); diff != "" {
				t.Errorf("settings (-want +got):\n%s", diff)
			}
			if got := strings.Join(done.OmittedSettings, " "); got != test.omitted {
				t.Errorf("omitted %q, want %q", got, test.omitted)
			}
			if previous, _ := os.ReadFile(filepath.Join(done.Aside, "settings.json")); test.want != test.existing && string(previous) != test.existing {
				t.Errorf("the previous settings are %q, want %q", previous, test.existing)
			}
		})
	}
}

func TestRestoreLeavesSettingsInAnotherEncodingUnchanged(t *testing.T) {
	const saved = "{\"name\": \"K\xfcche\", \"tls_cert\": \"/missing\", \"automations\": {\"secrets\": {\"a\": \"has\xb3o\"}}}"
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	source := t.TempDir()
	srv := relaytest.Start(t, source)
	srv.Append(t, "notes", 1, []byte("one"))
	writeSettings(t, source, saved)
	if err := srv.PlanBackups(backup.Plan{Keep: 1, Recipient: identity.Recipient().String()}, false); err != nil {
		t.Fatal(err)
	}
	file := srv.BackUp(t)
	srv.Stop(t)

	unused := t.TempDir()
	writeSettings(t, unused, "{}")
	writeSettings(t, source, "{}")
	for dir, name := range map[string]string{t.TempDir(): "settings.json", unused: "settings.json", source: "settings-from-backup.json"} {
		done := relaytest.Restore(t, relay.Restore{File: file, Identities: []byte(identity.String()), Force: true}, dir)
		if got, _ := os.ReadFile(filepath.Join(dir, name)); string(got) != saved || done.UnreadSettings != name {
			t.Errorf("%s has %q, and the restore names %q", name, got, done.UnreadSettings)
		}
	}
	if got, _ := os.ReadFile(filepath.Join(source, "settings.json")); string(got) != "{}" {
		t.Errorf("the relay's own settings have become %q", got)
	}
}

// No backup holds the files of the owner's certificate, and the relay would not start without them.
func TestRestoreOmitsMissingCertificate(t *testing.T) {
	source := t.TempDir()
	srv := relaytest.Start(t, source)
	srv.Append(t, "notes", 1, []byte("one"))
	pem := filepath.Join(t.TempDir(), "both.pem")
	saved, _ := json.Marshal(map[string]any{"share": true, "tls_cert": pem, "tls_key": pem})
	writeSettings(t, source, string(saved))
	file := srv.BackUp(t)

	check := func(want, omitted string) {
		t.Helper()
		for _, hasSettings := range []bool{false, true} {
			dir := t.TempDir()
			if hasSettings {
				writeSettings(t, dir, "{}")
			}

			done := relaytest.Restore(t, relay.Restore{File: file}, dir)
			got, _ := os.ReadFile(filepath.Join(dir, "settings.json"))
			if compact(string(got)) != want || strings.Join(done.OmittedSettings, " ") != omitted {
				t.Errorf("got %s without %q, want %s without %q", got, done.OmittedSettings, want, omitted)
			}
		}
	}

	check(`{"share":true}`, "tls_cert tls_key")
	if err := os.WriteFile(pem, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	check(string(saved), "")
}
