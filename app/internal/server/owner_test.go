package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/config"
	"hearth/relay/admin"
)

func TestWithOwnerStopped(t *testing.T) {
	ctx := t.Context()
	f := config.FolderFlag{Data: filepath.Join(t.TempDir(), "data")}
	addKey := func(e Editor) error {
		_, err := e.AddKey(ctx, admin.KeyRequest{Name: "phone"})
		return err
	}
	wantError := func(want string, do func(admin.Owner) error) {
		t.Helper()
		if err := WithOwner(ctx, f, Read, do); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	wantError("no relay data", func(o admin.Owner) error { return addKey(o) })
	if err := WithEditor(ctx, f, Edit, addKey); err == nil || !strings.Contains(err.Error(), "no relay data") {
		t.Errorf("editing a missing folder: %v", err)
	}
	if _, err := os.Stat(f.Data); err == nil {
		t.Error("the data folder was created")
	}
	if err := WithEditor(ctx, f, Create, addKey); err != nil {
		t.Fatal(err)
	}

	// Operations that a stopped relay lacks fail and name the cause.
	wantError("no relay is running", func(o admin.Owner) error { return addKey(o) })
	wantError("no relay is running", func(o admin.Owner) error { return o.DismissAlerts(ctx, nil) })
	wantError("no relay is running", func(o admin.Owner) error { return o.ArchiveRule(ctx, admin.RuleRef{}) })
	wantError("no relay is running", func(o admin.Owner) error {
		_, err := o.Change(ctx, admin.Change{Name: new("attic")})
		return err
	})

	// Only backups need valid settings.
	if err := os.WriteFile(filepath.Join(f.Data, "settings.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantError("settings.json", func(o admin.Owner) error {
		if keys, err := o.Keys(ctx); err != nil || len(keys) != 1 {
			t.Errorf("Keys = %v, %v; want one key", keys, err)
		}
		_, err := o.Backups(ctx)
		return err
	})
}
