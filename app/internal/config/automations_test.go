package config

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// Automation settings reach the relay and are preserved when other settings change.
func TestAutomationSettings(t *testing.T) {
	folder := t.TempDir()
	text := `{"automations": {"webhooks": ["nas.local:443"], "programs": {"light": {"path": "/bin/true"}}, "runs_keep_days": 0, "web_hooks": 7}}`
	if err := os.WriteFile(filepath.Join(folder, FileName), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := Load(ForFolder(folder))
	if err != nil {
		t.Fatal(err)
	}
	o := s.Saved.Automations.Options()
	if o.Actions.Webhooks[0] != "nas.local:443" || o.Actions.Programs["light"].Path != "/bin/true" || o.Runs.For != 0 || o.Runs.Most != defaultKeepRuns {
		t.Errorf("unexpected options: %+v", o)
	}
	var log bytes.Buffer
	s.WarnUnknownKeys(slog.New(slog.NewTextHandler(&log, nil)))
	if !strings.Contains(log.String(), "in=automations key=web_hooks meant=webhooks") {
		t.Errorf("log = %q, want a suggestion for the typo", &log)
	}
	if s, err = s.With(admin.Change{Name: new("Home")}); err != nil {
		t.Fatal(err)
	}
	if err := s.Saved.Write(folder); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(folder, FileName))
	if plain := strings.Join(strings.Fields(string(data)), ""); err != nil ||
		plain != strings.ReplaceAll(strings.TrimSuffix(text, "}"), " ", "")+`,"name":"Home"}` {
		t.Errorf("unexpected file contents: %s, %v", data, err)
	}
	if o := (*Automations)(nil).Options(); o.Runs.For != 30*24*time.Hour || o.Runs.Most != defaultKeepRuns {
		t.Errorf("unexpected default options: %+v", o)
	}
}

// setMember adds a missing member and changes the last of several duplicates.
func TestSetMember(t *testing.T) {
	for object, want := range map[string]string{
		`{}`: `{"n": 1}`, `{ }`: `{"n": 1 }`, `{"a" : 2 }`: `{"a" : 2, "n": 1 }`, `{"a": 2, "b": []}`: `{"a": 2, "b": [], "n": 1}`,
		`{"n" :  7, "a": {"n": 3}}`: `{"n" :  1, "a": {"n": 3}}`, `{"n": 7, "n": 8, "a": 2}`: `{"n": 7, "n": 1, "a": 2}`,
	} {
		if got, err := setMember([]byte(object), "n", 1); err != nil || string(got) != want {
			t.Errorf("setMember(%s) = %s, want %s; error %v", object, got, want, err)
		}
	}
}

// Errors have a hint and never quote a secret.
func TestInvalidAutomationSettings(t *testing.T) {
	for text, want := range map[string]string{
		`{"webhooks": ["nas.local"]}`:             "use host:port",
		`{"programs": {"light": {"path": "ls"}}}`: "not an absolute path",
		`{"secrets": {"token": 48151623}}`:        "must be text",
		`{"secrets": "48151623"}`:                 "secrets must be an object",
		`{"secrets": {"token": "abc"}}`:           `secret "token" must be at least`,
		`{"runs_keep": -1}`:                       "to keep all",
		`{"runs_keep_days": 1e9}`:                 "must be a whole number",
		`["48151623"]`:                            "must be an object",
	} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, FileName), []byte(`{"automations": `+text+`}`), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := Load(ForFolder(folder))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "48151623") || cause.Hint(err) == "" {
			t.Errorf("%s: unexpected error %v, hint %q", text, err, cause.Hint(err))
		}
	}
}
