package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
)

func TestParseFileValues(t *testing.T) {
	f, err := ParseFile([]byte(`{"log_level": "Warning", "backup_every": "P1D", "hosts": [" nas.lan"],
		"trusted_proxies": ["127.0.0.1", "::1", "::ffff:10.0.0.1", "10.1.0.0/16"]}`))
	if err != nil {
		t.Fatal(err)
	}
	const want = "WARN 24h [nas.lan] [127.0.0.1/32 ::1/128 10.0.0.1/32 10.1.0.0/16] []"
	if got := fmt.Sprint(f.LogLevel, Interval(*f.BackupEvery), f.Hosts, f.TrustedProxies, f.warnings); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestParseFileAcceptsQuotedNumbers(t *testing.T) {
	f, err := ParseFile([]byte(`{"name": "7", "port": "2451", "backup_keep": "3", "offsite_keep": "4", "automations": {"runs_keep": "5"}}`))
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprintln(*f.Name, *f.Port, *f.BackupKeep, *f.OffsiteKeep, *f.Automations.RunsKeep); got != "7 2451 3 4 5\n" {
		t.Errorf("got %s", got)
	}
}

func TestParseFileEncodings(t *testing.T) {
	const legacy = "{\"name\":\"K\xfcche\"}"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(legacy, ""), "\x00") + "\x00"
	for _, text := range []string{utf16, "\ufeff{\"name\":\"Küche\"}\r\n"} {
		if f, err := ParseFile([]byte(text)); err != nil || *f.Name != "Küche" {
			t.Errorf("%q: got %+v, %v", text, f, err)
		}
	}

	for _, text := range []string{legacy, utf16[2:], "{\"automations\": {\"secrets\": {\"a\": \"has\xb3o\"}}}"} {
		if _, err := ParseFile([]byte(text)); fmt.Sprint(err) != "line 1: unsupported text encoding: save it as UTF-8" {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestParseFileErrors(t *testing.T) {
	for member, want := range map[string]string{
		`"name": "x",`:                       `invalid JSON: remove the comma`,
		`"port": "24x"`:                      `key "port": must be a whole number`,
		`"port": "1.5"`:                      `key "port": must be a whole number`,
		`"open": "yes"`:                      `key "open": must be true or false`,
		`"log_level": 4`:                     `key "log_level": must be debug`,
		`"backup_every": 24`:                 `key "backup_every": must be a duration such as`,
		`"hosts": "nas.lan"`:                 `key "hosts": must be a list`,
		`"hosts": ["nas.lan:2451"]`:          `key "hosts": invalid host "nas.lan:2451"`,
		`"allowed_origins": ["nas.lan"]`:     `key "allowed_origins": "nas.lan" is not a web origin`,
		`"trusted_proxies": ["nas.lan"]`:     `key "trusted_proxies": invalid proxy "nas.lan"`,
		`"automations": {"webhooks": "a:1"}`: `key "automations": webhooks must be a list`,
	} {
		if _, err := ParseFile([]byte("{\n" + member + "}")); err == nil || !strings.HasPrefix(err.Error(), "line 2: "+want) {
			t.Errorf("%s: got %v, want %s", member, err, want)
		}
	}
}

func TestParseFileWarnings(t *testing.T) {
	for member, want := range map[string]string{
		`"hosts": ["*.example.com"]`:  "matches nothing",
		`"trusted_proxies": [""]`:     "matches nothing",
		`"port": "x", "port": 1`:      "replaces the same key",
		`"backup_every": "P5M"`:       "means 150 days",
		`"backup_every": "1m2d"`:      "means minutes",
		`"offsite_limit": "500Kb"`:    "not bits",
		`"quotas": {"a": "1.500 MB"}`: "means 1.5 MB",
		`"backup_folder": "b"`:        "use an absolute path",
	} {
		if f, err := ParseFile([]byte("{" + member + "}")); err != nil || len(f.warnings) != 1 || !strings.Contains(f.warnings[0], want) {
			t.Errorf("%s: got %q, %v; want %s", member, f.warnings, err, want)
		}
	}
}

// Load checks these keys, because a flag may replace them.
func TestLoadErrorsGiveLine(t *testing.T) {
	for key, value := range map[string]string{"name": `""`, "interfaces": `["!"]`, "advertise_addresses": `["nas"]`} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, FileName), fmt.Appendf(nil, "{\n%q: %s}", key, value), 0o600); err != nil {
			t.Fatal(err)
		}
		want := fmt.Sprintf("line 2: key %q", key)
		if _, err := Load(ForFolder(folder)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestDanglingSettingsAdvice(t *testing.T) {
	folder := t.TempDir()
	if err := os.Symlink("unmounted", filepath.Join(folder, FileName)); err != nil {
		needtest.Missing(t, "needs symbolic links: %v", err)
	}
	if _, err := ReadFile(folder); err == nil || !strings.Contains(err.Error(), "mount its disk") || cause.Hint(err) != "" {
		t.Errorf("got %v, hint %q; want only the advice to mount the disk", err, cause.Hint(err))
	}
}
