package server

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/relay/admin"
	"hearth/relay/automation"
)

// Muting and unmuting apply immediately. An unknown kind is rejected.
func TestChangeMutedEvents(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{Port: new(0), MutedEvents: new(admin.SystemEventKinds())})
	published := func() []string {
		entries, err := srv.Entries(t.Context(), admin.StreamRef{Space: "default", Name: automation.RelayStream}, 0, 100)
		if err != nil {
			return nil // _relay does not exist yet
		}
		var types []string
		for _, e := range entries {
			data, err := srv.EntryData(t.Context(), admin.StreamRef{Space: "default", Name: automation.RelayStream}, e.Position)
			if err != nil {
				t.Fatal(err)
			}
			_, event, _ := strings.Cut(string(data), `"event":{"type":"`)
			name, _, _ := strings.Cut(event, `"`)
			types = append(types, name)
		}
		slices.Reverse(types)
		return types
	}
	publish := func(stream string) {
		t.Helper()
		r := &attach.Client{Folder: srv.settings.Folder.Value, Space: "default", Stderr: t.Output()}
		defer r.Close()
		err := r.Retry(t.Context(), func() error {
			_, _, err := r.Do(t.Context(), "POST", attach.StreamPath(stream, "events"), []byte(`{"type":"a"}`))
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	publish("first")
	summary := mustChange(t, srv, admin.Change{MutedEvents: &[]admin.SystemEventKind{admin.SystemEventMoved, admin.SystemEventChecks}})
	if summary != "System events are published to _relay, except streams_moved, checks." {
		t.Errorf("unexpected summary %q", summary)
	}
	if saved := readSaved(t, srv); saved.MutedEvents == nil || len(*saved.MutedEvents) != 2 {
		t.Errorf("saved %+v, want two muted kinds", saved)
	}
	wantOrigin(t, srv, func(v admin.Values) admin.Origin { return v.MutedEvents.Origin }, admin.OriginFile)
	publish("first")
	publish("second")
	apptest.Eventually(t, "stream_created is published", func() bool { return slices.Equal(published(), []string{"stream_created"}) })

	if _, err := srv.Change(context.Background(), admin.Change{MutedEvents: &[]admin.SystemEventKind{"gossip"}, Name: new("New")}); err == nil {
		t.Error("unknown kind accepted")
	}
	if v, err := srv.Settings(t.Context()); err != nil || len(v.MutedEvents.Value) != 2 || v.Name.Value == "New" {
		t.Errorf("got %+v, %v, want unchanged settings", v, err)
	}
	summary = mustChange(t, srv, admin.Change{MutedEvents: &[]admin.SystemEventKind{admin.SystemEventChecks}, Name: new("New")})
	if !strings.Contains(summary, `"New"`) {
		t.Errorf("unexpected summary %q", summary)
	}
	publish("second")
	apptest.Eventually(t, "stream_moved is published", func() bool { return slices.Equal(published(), []string{"stream_created", "stream_moved"}) })
}

// Interface changes apply immediately and appear in the network status.
func TestChangeInterfaces(t *testing.T) {
	srv := startServer(t, config.File{Port: new(0), Open: new(true)})
	missing := admin.UnusedInterface{Interface: "hearth-none", Reason: "it does not exist"}
	for _, names := range [][]string{{missing.Interface}, {}} {
		mustChange(t, srv, admin.Change{Interfaces: &names})
		for deadline := time.Now().Add(apptest.Timeout); ; time.Sleep(10 * time.Millisecond) {
			status, err := srv.Neighbourhood(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			named := len(names) > 0
			if len(status.Unused) > 0 && slices.Contains(status.Unused, missing) == named && strings.Contains(status.Quiet, missing.Interface) == named {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("interfaces %q: unexpected status %+v", names, status)
			}
		}
	}
}

// Run retention can be changed on a running relay. The remaining settings are
// preserved as written.
func TestChangeRunRetention(t *testing.T) {
	t.Parallel()
	var automations config.Automations
	if err := automations.UnmarshalJSON([]byte(
		`{"later": {"a": [2.50, 1e3]}, "runs_keep": 5, "secrets": {"token": "a<b>&\u00fc"}}`,
	)); err != nil {
		t.Fatal(err)
	}
	srv := startServer(t, config.File{Automations: &automations})
	for _, test := range []struct {
		change  admin.RunChange
		message string
		json    string
	}{
		{admin.RunChange{RunsKeep: new(7)}, "for 30 days, up to the latest 7", `"runs_keep":7,"secrets":{"token":"a<b>&\u00fc"}}`},
		{admin.RunChange{RunsKeepDays: new(0)}, "forever, up to the latest 7", `"runs_keep":7,"secrets":{"token":"a<b>&\u00fc"},"runs_keep_days":0}`},
		{admin.RunChange{RunsKeepDays: new(9), RunsKeep: new(0)}, "for 9 days.", `"runs_keep":0,"secrets":{"token":"a<b>&\u00fc"},"runs_keep_days":9}`},
	} {
		if summary := mustChange(t, srv, admin.Change{RunChange: test.change}); !strings.Contains(summary, test.message) {
			t.Errorf("summary = %q, want %q", summary, test.message)
		}
		data, err := os.ReadFile(filepath.Join(srv.settings.Folder.Value, config.FileName))
		if plain := strings.Join(strings.Fields(string(data)), ""); err != nil || !strings.Contains(plain, `"automations":{"later":{"a":[2.50,1e3]},`+test.json) {
			t.Errorf("unexpected file contents: %s, %v", data, err)
		}
	}
	wantOrigin(t, srv, func(v admin.Values) admin.Origin { return v.RunsKeepDays.Origin }, admin.OriginFile)
	_, err := srv.Change(t.Context(), admin.Change{RunsKeepDays: new(36_501)})
	if err == nil || !strings.Contains(err.Error(), "between 1 and 36500") {
		t.Errorf("got %v, want a range error", err)
	}
	if saved := readSaved(t, srv); *saved.Automations.RunsKeepDays != 9 {
		t.Errorf("saved %+v, want 9 days", saved.Automations)
	}
}

// Backup settings are saved, applied and reported. Invalid changes have no effect.
func TestBackupSettings(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{Port: new(0)})
	nas := t.TempDir()
	change := func(c admin.BackupChange) (string, error) {
		return srv.Change(t.Context(), admin.Change{BackupChange: c})
	}
	summary, err := change(admin.BackupChange{BackupFolder: &nas, BackupEvery: new(24 * time.Hour), BackupKeep: new(3)})
	if err != nil || summary != "Backing up every 24h to "+nas+", keeping the last 3, unencrypted." {
		t.Errorf("unexpected summary %q, %v", summary, err)
	}
	for name, invalid := range map[string]admin.BackupChange{
		"no such folder":    {BackupFolder: new(filepath.Join(nas, "none"))},
		"relative path":     {BackupFolder: new("nas")},
		"invalid recipient": {BackupRecipient: new("age1none")},
		"too often":         {BackupEvery: new(time.Second)},
		"keep zero":         {BackupKeep: new(0)},
	} {
		if summary, err := change(invalid); err == nil {
			t.Errorf("%s: got %q, want an error", name, summary)
		}
	}
	v, err := srv.Settings(t.Context())
	if err != nil || v.BackupFolder != (admin.Value[string]{Value: nas, Origin: admin.OriginFile}) || v.BackupKeep.Value != 3 {
		t.Errorf("unexpected settings: %+v, %v", v.BackupValues, err)
	}
	b, err := srv.Backups(t.Context())
	if err != nil || b.Folder != nas || b.Every != 24*time.Hour || b.Keep != 3 {
		t.Errorf("unexpected backup plan: %+v, %v", b, err)
	}
	saved, err := config.ReadFile(v.Folder.Value)
	if err != nil || *saved.BackupEvery != 24*time.Hour || *saved.BackupFolder != nas {
		t.Errorf("unexpected saved settings: %+v, %v", saved, err)
	}

	// Reset to the default folder.
	if _, err := change(admin.BackupChange{BackupFolder: new(""), BackupEvery: new(time.Duration(0))}); err != nil {
		t.Fatal(err)
	}
	if b, err := srv.Backups(t.Context()); err != nil || b.Folder != filepath.Join(v.Folder.Value, "backups") || b.Every != 0 {
		t.Errorf("unexpected backup plan: %+v, %v", b, err)
	}
	if _, err := srv.BackUp(t.Context(), "", nil); err != nil {
		t.Error(err)
	}
	if o, err := srv.Overview(t.Context()); err != nil || o.BackedUp.IsZero() || o.BackupFailed != "" {
		t.Errorf("got %+v, %v, want a successful backup", o, err)
	}
}

// A change that fails in its last part leaves the other settings as they were.
func TestFailedDesktopChange(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{Port: new(0)}) // cannot start at login
	change := admin.Change{Login: new(true), Tray: new(true)}
	if _, err := srv.Change(t.Context(), change); err == nil {
		t.Fatal("start at login accepted without a window")
	}

	if v, err := srv.Settings(t.Context()); err != nil || v.Tray.Value {
		t.Errorf("tray = %v, %v; want false", v.Tray.Value, err)
	}
	if saved := readSaved(t, srv); saved.Tray != nil {
		t.Errorf("saved tray = %v, want none", *saved.Tray)
	}
}
