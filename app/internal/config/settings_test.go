package config

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// Each setting follows the precedence and reports its origin. A listen address fixes the
// port and network access.
func TestValues(t *testing.T) {
	const flag, env, file, byDefault = admin.OriginFlag, admin.OriginEnvironment, admin.OriginFile, admin.OriginDefault
	at := func(text string) *ListenAddr {
		var p ListenAddr
		if err := p.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
		return &p
	}
	everything := File{Name: new("file"), Port: new(4000), Open: new(true)}
	tests := []struct {
		name      string
		overrides Overrides
		saved     File
		want      admin.Values
		listen    string
	}{
		{
			name: "defaults",
			want: admin.Values{
				Name: admin.Value[string]{Value: defaultName(), Origin: byDefault},
				Port: admin.Value[int]{Value: 2451, Origin: byDefault},
				Open: admin.Value[bool]{Value: false, Origin: byDefault},
			},
			listen: "127.0.0.1:2451",
		},
		{
			name: "file", saved: everything,
			want: admin.Values{
				Name: admin.Value[string]{Value: "file", Origin: file},
				Port: admin.Value[int]{Value: 4000, Origin: file},
				Open: admin.Value[bool]{Value: true, Origin: file},
			},
			listen: ":4000",
		},
		{
			name: "environment over file", saved: everything,
			overrides: Overrides{Name: Override[string]{new("env"), env}, open: Override[bool]{new(false), env}},
			want: admin.Values{
				Name: admin.Value[string]{Value: "env", Origin: env},
				Port: admin.Value[int]{Value: 4000, Origin: file},
				Open: admin.Value[bool]{Value: false, Origin: env},
			},
			listen: "127.0.0.1:4000",
		},
		{
			name: "loopback address", saved: everything,
			overrides: Overrides{Listen: Override[ListenAddr]{at("127.0.0.1:0"), flag}},
			want: admin.Values{
				Name: admin.Value[string]{Value: "file", Origin: file},
				Port: admin.Value[int]{Value: 0, Origin: flag},
				Open: admin.Value[bool]{Value: false, Origin: flag},
			},
			listen: "127.0.0.1:0",
		},
		{
			name: "wildcard address, opened in the file", saved: everything,
			overrides: Overrides{Listen: Override[ListenAddr]{at(":80"), env}},
			want: admin.Values{
				Name: admin.Value[string]{Value: "file", Origin: file},
				Port: admin.Value[int]{Value: 80, Origin: env},
				Open: admin.Value[bool]{Value: true, Origin: env},
			},
			listen: ":80",
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			test.want.Interfaces.Origin, test.want.Advertise.Origin, test.want.MutedEvents.Origin = byDefault, byDefault, byDefault
			test.want.Share.Origin = byDefault
			test.want.ExtraAddresses.Origin = byDefault
			if listen := test.overrides.Listen; listen.Value != nil {
				test.want.Share.Origin = listen.Origin
			}
			test.want.Desktop = admin.Desktop{
				Tray:     admin.Value[bool]{Origin: byDefault},
				Theme:    admin.Value[admin.Theme]{Value: admin.ThemeSystem, Origin: byDefault},
				LogLevel: admin.Value[slog.Level]{Value: slog.LevelInfo, Origin: byDefault},
			}
			test.want.BackupValues = admin.BackupValues{
				BackupFolder: admin.Value[string]{Value: "backups", Origin: byDefault},
				BackupEvery:  admin.Value[time.Duration]{Origin: byDefault},
				BackupKeep:   admin.Value[int]{Value: 7, Origin: byDefault}, BackupRecipient: admin.Value[string]{Origin: byDefault},
				BackupIncremental: admin.Value[bool]{Origin: byDefault}, BackupAt: admin.Value[string]{Origin: byDefault},
				BackupAcceptSameDisk: admin.Value[bool]{Origin: byDefault},
				BackupKeepWeekly:     admin.Value[int]{Origin: byDefault}, BackupKeepMonthly: admin.Value[int]{Origin: byDefault},
			}
			test.want.RunValues = admin.RunValues{
				RunsKeepDays: admin.Value[int]{Value: 30, Origin: byDefault}, RunsKeep: admin.Value[int]{Value: 100_000, Origin: byDefault},
			}
			s := Settings{test.overrides, test.saved}
			if diff := cmp.Diff(test.want, s.Values()); diff != "" {
				t.Error(diff)
			}
			if got := s.ListenAddr().String(); got != test.listen {
				t.Errorf("listen address = %s, want %s", got, test.listen)
			}
		})
	}
}

// Unknown keys are preserved, and only the owner can read the file.
func TestSettingsFile(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, FileName)
	before := "\uFEFF" + `{"later": {"a": [1, 2.50]}, "port": 4000, "name": null}` // with a byte order mark
	if err := os.WriteFile(path, []byte(before), 0o644); err != nil {
		t.Fatal(err)
	}
	saved, err := ReadFile(folder)
	if err != nil {
		t.Fatal(err)
	}
	if saved.Name != nil || saved.Open != nil || *saved.Port != 4000 {
		t.Errorf("got %+v, want only port 4000", saved)
	}
	saved.Name = new("Küche \"2\"")
	if err := saved.Write(folder); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want := "{\n  \"later\": {\n    \"a\": [\n      1,\n      2.50\n    ]\n  },\n  \"name\": \"Küche \\\"2\\\"\",\n  \"port\": 4000\n}\n"
	if diff := cmp.Diff(want, string(data)); diff != "" {
		t.Error(diff)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("mode = %v, want 0600", info.Mode())
	}
	again, err := ReadFile(folder)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(saved.fields(), again.fields()); diff != "" {
		t.Error(diff)
	}
	if names, err := filepath.Glob(filepath.Join(folder, ".*")); err != nil || len(names) > 0 {
		t.Errorf("temporary files remain: %v, %v", names, err)
	}
}

// Every parse error names the file and has a hint.
func TestInvalidSettingsFile(t *testing.T) {
	for name, text := range map[string]string{
		"empty":           "",
		"not an object":   "[]",
		"two":             "{} {}",
		"truncated":       `{"name": "a`,
		"wrong type":      `{"name": 1}`,
		"port too big":    `{"port": 65536}`,
		"fractional port": `{"port": 1.5}`,
		"invalid bool":    `{"open": "yes"}`,
		"invalid theme":   `{"theme": "pink"}`,
		"invalid level":   `{"log_level": "loud"}`,
		"too large":       `{"a": "` + strings.Repeat("x", maxFileBytes) + `"}`,
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			path := filepath.Join(folder, FileName)
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if _, err := ReadFile(folder); err == nil || !strings.Contains(err.Error(), path) || cause.Hint(err) == "" {
				t.Errorf("got %v, hint %q, want the path and a hint", err, cause.Hint(err))
			}
		})
	}
}

// Unreadable files and invalid values get a hint that fits their origin.
func TestSettingsHints(t *testing.T) {
	folder := t.TempDir()
	base := ForFolder(folder)
	path := filepath.Join(folder, FileName)
	if err := os.Mkdir(path, 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(base); err == nil || !strings.Contains(cause.Hint(err), "move it away") {
		t.Errorf("directory instead of a file: %v, hint %q", err, cause.Hint(err))
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	long := strings.Repeat("ä", MaxNameBytes)
	for origin, hint := range map[admin.Origin]string{
		admin.OriginFile: "change it in " + path, admin.OriginFlag: "another value", admin.OriginEnvironment: "HEARTH_",
	} {
		g, saved := base, File{Name: &long}
		if origin != admin.OriginFile {
			g.Name.Value, g.Name.Origin, saved = &long, origin, File{}
		}
		if err := saved.Write(folder); err != nil {
			t.Fatal(err)
		}
		_, err := Load(g)
		if err == nil || !strings.Contains(err.Error(), "too long") || !strings.Contains(cause.Hint(err), hint) {
			t.Errorf("from the %s: %v, hint %q", origin, err, cause.Hint(err))
		}
	}
}

// Unknown keys are logged, with a suggestion for likely typos.
func TestUnknownKeys(t *testing.T) {
	saved, err := ParseFile([]byte(`{"naem": 1, "Port": 2, "allowed_orgins": [], "later": {}, "name": "a"}`))
	if err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	Settings{Saved: saved}.WarnUnknownKeys(slog.New(slog.NewTextHandler(&log, nil)))
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	want := []string{"key=Port meant=port", "key=allowed_orgins meant=allowed_origins", "key=later", "key=naem meant=name"}
	for i := range max(len(lines), len(want)) {
		if i >= len(lines) || i >= len(want) || !strings.HasSuffix(lines[i], want[i]) {
			t.Errorf("unexpected log:\n%s", &log)
			break
		}
	}
	if got := nearest(strings.Repeat("name", 1<<16), []string{"name"}); got != "" {
		t.Errorf("nearest of a very long key = %q, want none", got)
	}
}

// A name must be printable and fit in a DNS label.
func TestCheckName(t *testing.T) {
	for name, ok := range map[string]bool{
		"Hearth": true, "Küche": true, "a": true, strings.Repeat("x", MaxNameBytes): true,
		"": false, " ": false, "a\nb": false, "\x1b[31m": false, "\xff": false, strings.Repeat("x", MaxNameBytes+1): false,
	} {
		if err := checkName(name); (err == nil) != ok {
			t.Errorf("%q: %v", name, err)
		}
	}
	if err := checkName(defaultName()); err != nil {
		t.Error(err)
	}
}

func TestGuardSettingsAreChecked(t *testing.T) {
	for _, text := range []string{`{"hosts": "nas.example"}`, `{"trusted_proxies": ["proxy.example"]}`} {
		if _, err := ParseFile([]byte(text)); err == nil {
			t.Errorf("%s accepted, want an error", text)
		}
	}
}
