package main

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/relay/console"
)

// Automation settings reach the relay and are preserved when other settings change.
func TestAutomationSettings(t *testing.T) {
	folder := t.TempDir()
	text := `{"automations": {"webhooks": ["nas.local:443"], "programs": {"light": {"path": "/bin/true"}}, "runs_keep_days": 0, "web_hooks": 7}}`
	if err := os.WriteFile(filepath.Join(folder, fileName), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := load(settings_(folder, file_{}).overrides)
	if err != nil {
		t.Fatal(err)
	}
	o := s.saved.Automations.options()
	if o.Actions.Webhooks[0] != "nas.local:443" || o.Actions.Programs["light"].Path != "/bin/true" || o.Runs.For != 0 || o.Runs.Most != defaultKeepRuns {
		t.Errorf("unexpected options: %+v", o)
	}
	var log bytes.Buffer
	s.warnUnknownKeys(slog.New(slog.NewTextHandler(&log, nil)))
	if !strings.Contains(log.String(), "in=automations key=web_hooks meant=webhooks") {
		t.Errorf("log = %q, want a suggestion for the typo", &log)
	}
	if s, err = s.with(console.Change{Name: new("Home")}); err != nil {
		t.Fatal(err)
	}
	if err := s.saved.write(folder); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(folder, fileName))
	if plain := strings.Join(strings.Fields(string(data)), ""); err != nil ||
		plain != strings.ReplaceAll(strings.TrimSuffix(text, "}"), " ", "")+`,"name":"Home"}` {
		t.Errorf("unexpected file contents: %s, %v", data, err)
	}
	if o := (*automations_)(nil).options(); o.Runs.For != 30*24*time.Hour || o.Runs.Most != defaultKeepRuns {
		t.Errorf("unexpected default options: %+v", o)
	}
}

// Run retention can be changed on a running relay. Other automation settings are
// preserved as written.
func TestChangeRunRetention(t *testing.T) {
	srv := startServer(t, file_{Automations: &automations_{text: []byte(
		`{"later": {"a": [2.50, 1e3]}, "runs_keep": 5, "secrets": {"token": "a<b>&\u00fc"}}`,
	)}})
	for _, test := range []struct {
		change  console.RunChange
		message string
		kept    string
	}{
		{console.RunChange{RunsKeep: new(7)}, "for 30 days, up to the latest 7", `"runs_keep":7,"secrets":{"token":"a<b>&\u00fc"}}`},
		{console.RunChange{RunsKeepDays: new(0)}, "forever, up to the latest 7", `"runs_keep":7,"secrets":{"token":"a<b>&\u00fc"},"runs_keep_days":0}`},
		{console.RunChange{RunsKeepDays: new(9), RunsKeep: new(0)}, "for 9 days.", `"runs_keep":0,"secrets":{"token":"a<b>&\u00fc"},"runs_keep_days":9}`},
	} {
		if summary := mustChange(t, srv, console.Change{RunChange: test.change}); !strings.Contains(summary, test.message) {
			t.Errorf("summary = %q, want %q", summary, test.message)
		}
		data, err := os.ReadFile(filepath.Join(srv.settings.folder.Value, fileName))
		if plain := strings.Join(strings.Fields(string(data)), ""); err != nil || !strings.Contains(plain, `"automations":{"later":{"a":[2.50,1e3]},`+test.kept) {
			t.Errorf("unexpected file contents: %s, %v", data, err)
		}
	}
	wantOrigin(t, srv, func(v console.Values) console.Origin { return v.RunsKeepDays.Origin }, console.OriginFile)
	_, err := srv.Change(t.Context(), console.Change{RunChange: console.RunChange{RunsKeepDays: new(maxKeepDays + 1)}})
	if err == nil || !strings.Contains(err.Error(), "between 1 and 36500") {
		t.Errorf("got %v, want a range error", err)
	}
	if saved := readSaved(t, srv); *saved.Automations.RunsKeepDays != 9 {
		t.Errorf("saved %+v, want 9 days", saved.Automations)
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
		`{"webhooks": ["nas.local"]}`:             "write a host and its port",
		`{"programs": {"light": {"path": "ls"}}}`: "no absolute path",
		`{"secrets": {"token": 48151623}}`:        "must be text",
		`{"secrets": "48151623"}`:                 "secrets must be an object",
		`{"secrets": {"token": "abc"}}`:           `the secret "token" is shorter`,
		`{"runs_keep": -1}`:                       "to keep all",
		`{"runs_keep_days": 1e9}`:                 "must be a whole number",
		`["48151623"]`:                            "must be an object",
	} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, fileName), []byte(`{"automations": `+text+`}`), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := load(settings_(folder, file_{}).overrides)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "48151623") || hint_(err) == "" {
			t.Errorf("%s: unexpected error %v, hint %q", text, err, hint_(err))
		}
	}
}
