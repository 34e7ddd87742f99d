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
	addKey := func(o admin.Owner) error {
		_, err := o.AddKey(ctx, admin.KeyRequest{Name: "phone"})
		return err
	}
	wantError := func(mode Mode, want string, do func(admin.Owner) error) {
		t.Helper()
		if err := WithOwner(ctx, f, mode, do); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("mode %d: got %v, want %q", mode, err, want)
		}
	}

	wantError(Read, "no relay data", addKey)
	wantError(Edit, "no relay data", addKey)
	if _, err := os.Stat(f.Data); err == nil {
		t.Error("the data folder was created")
	}
	if err := WithOwner(ctx, f, Create, addKey); err != nil {
		t.Fatal(err)
	}

	// Operations outside the mode fail and name the cause.
	wantError(Read, "no relay is running", addKey)
	wantError(Read, "no relay is running", func(o admin.Owner) error { return o.DismissAlerts(ctx, nil) })
	wantError(Edit, "no relay is running", func(o admin.Owner) error { return o.ArchiveRule(ctx, admin.RuleRef{}) })
	wantError(Read, "no relay is running", func(o admin.Owner) error {
		_, err := o.Change(ctx, admin.Change{Name: new("attic")})
		return err
	})

	// Only backups need valid settings.
	if err := os.WriteFile(filepath.Join(f.Data, "settings.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantError(Read, "settings.json", func(o admin.Owner) error {
		if keys, err := o.Keys(ctx); err != nil || len(keys) != 1 {
			t.Errorf("Keys = %v, %v; want one key", keys, err)
		}
		_, err := o.Backups(ctx)
		return err
	})
}
