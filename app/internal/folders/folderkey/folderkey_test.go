package folderkey

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"testing/synctest"

	"github.com/zalando/go-keyring"
)

// mockKeyring installs an in-memory keyring that fails with err, if not nil.
func mockKeyring(t *testing.T, setting string, err error) {
	keyring.MockInitWithError(err)
	t.Setenv("HEARTH_KEYRING", setting)
	t.Setenv("DBUS_SESSION_BUS_ADDRESS", "disabled:")
}

func TestSaveLoadDelete(t *testing.T) {
	for _, c := range []struct {
		name, setting string
		err           error
		wantFile      bool
	}{
		{"keyring", "", nil, false},
		{"failing keyring", "", errors.New("no such service"), true},
		{"disabled keyring", "off", nil, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			mockKeyring(t, c.setting, c.err)
			synctest.Test(t, func(t *testing.T) {
				ctx, state := t.Context(), t.TempDir()
				for _, want := range []string{"first\x00\xff", "second"} {
					if err := Save(ctx, state, []byte(want)); err != nil {
						t.Fatal(err)
					}
					if got, err := Load(ctx, state); string(got) != want {
						t.Errorf("got %q, %v; want %q", got, err, want)
					}
					keyring.MockInit() // a keyring that appears later must not leave a stale file
				}
				if err := Save(ctx, state, []byte("third")); err != nil {
					t.Fatal(err)
				}
				info, err := os.Stat(filepath.Join(state, fileName))
				if (err == nil) != c.wantFile || err == nil && runtime.GOOS != "windows" && info.Mode() != 0o600 {
					t.Errorf("key file: %v, %v", info, err)
				}
				if err := Delete(ctx, state); err != nil {
					t.Fatal(err)
				}
				if _, err := Load(ctx, state); !errors.Is(err, ErrNoKey) {
					t.Errorf("after Delete: %v", err)
				}
			})
		})
	}
}

func TestLockedKeyringTimesOut(t *testing.T) {
	mockKeyring(t, "", nil)
	synctest.Test(t, func(t *testing.T) {
		prompt := make(chan string)
		defer close(prompt)
		if _, err := callKeyring(t.Context(), readTimeout, "state", func(string) (string, error) { return <-prompt, nil }); err == nil {
			t.Error("want an error")
		}
	})
}

func TestKeyFollowsDataFolder(t *testing.T) {
	mockKeyring(t, "", nil)
	ctx := t.Context()
	original, copied := t.TempDir(), t.TempDir()
	moved := filepath.Join(t.TempDir(), "moved")
	wantKey := func(state string) {
		t.Helper()
		if got, err := Load(ctx, state); string(got) != "key" {
			t.Fatalf("got %q, %v", got, err)
		}
	}

	// Release 0.7 records no account.
	if err := errors.Join(Save(ctx, original, []byte("key")), os.Remove(filepath.Join(original, accountFile))); err != nil {
		t.Fatal(err)
	}
	wantKey(original)

	if err := os.CopyFS(copied, os.DirFS(original)); err != nil {
		t.Fatal(err)
	}
	wantKey(copied)
	if err := errors.Join(Delete(ctx, copied), os.Rename(original, moved)); err != nil {
		t.Fatal(err)
	}
	wantKey(moved)
}
