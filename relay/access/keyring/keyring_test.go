package keyring

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// faultyStore fails writes while err is set.
type faultyStore struct {
	Store
	err error
}

func (s *faultyStore) PutAccessKeys(ctx context.Context, keys ...store.AccessKey) error {
	if s.err != nil {
		return s.err
	}
	return s.Store.PutAccessKeys(ctx, keys...)
}

// setUp returns a keyring with one key, named "laptop".
func setUp(t *testing.T) (*Keyring, *faultyStore, admin.NewKey) {
	t.Helper()
	db, err := sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	s := &faultyStore{Store: db}
	k, err := Open(t.Context(), s, LoadAddresses(t.TempDir(), nil), func(Change, admin.Key) {})
	if err != nil {
		t.Fatal(err)
	}
	key, err := k.AddKey(t.Context(), admin.KeyRequest{Name: "laptop"})
	if err != nil {
		t.Fatal(err)
	}
	return k, s, key
}

func TestInvalidRequests(t *testing.T) {
	k, s, _ := setUp(t)
	for want, r := range map[string]admin.KeyRequest{
		"empty":         {Name: " "},
		"too long":      {Name: strings.Repeat("ä", 65)},
		"non-printable": {Name: "a\u202eb"},
		"is used":       {Name: " Laptop "},
		"invalid space": {Name: "a", Space: "_relay"},
		"read or write": {Name: "a", Access: "Read"},
		"future":        {Name: "a", Expires: time.Unix(0, 0)},
		"year":          {Name: "a", Expires: time.Now().AddDate(9000, 0, 0)},
		"rate":          {Name: "a", Rate: maxRate + 1},
	} {
		if _, err := k.AddKey(t.Context(), r); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("AddKey(%+v) = %v, want %q", r, err, want)
		}
	}
	if keys, _ := s.AccessKeys(t.Context()); len(keys) != 1 {
		t.Errorf("stored %d keys, want 1", len(keys))
	}
}

func TestNames(t *testing.T) {
	k, s, first := setUp(t)
	long := strings.Repeat("ä", 62)
	for _, tt := range [][2]string{{"laptop", "laptop 2"}, {"laptop", "laptop 3"}, {long + "ab", long + "ab"}, {long + "ab", long + " 2"}} {
		if key, err := k.Pair(t.Context(), Device{Name: tt[0]}); err != nil || key.Name != tt[1] {
			t.Errorf("Pair(%q) = %q, %v; want %q", tt[0], key.Name, err, tt[1])
		}
	}
	for name, ok := range map[string]bool{"laptop 2": false, "": false, "Laptop": true} {
		if err := k.RenameKey(t.Context(), first.ID, name); (err == nil) != ok {
			t.Errorf("RenameKey(%q) = %v", name, err)
		}
	}
	if keys, _ := s.AccessKeys(t.Context()); keys[0].Name != "Laptop" {
		t.Errorf("stored name = %q, want Laptop", keys[0].Name)
	}
}

func TestRevokeOnFullDisk(t *testing.T) {
	k, s, key := setUp(t)
	s.err = errors.New("disk full")
	for range 2 {
		if err := k.RevokeKey(t.Context(), key.ID); !errors.Is(err, s.err) {
			t.Errorf("RevokeKey = %v, want %v", err, s.err)
		}
	}
	auth := access.Authenticator{Lookup: k.Lookup}
	if _, err := auth.AuthenticateKey(access.Client{Loopback: true}, key.Secret); !errors.Is(err, access.ErrRevoked) {
		t.Errorf("Show = %v, want %v", err, access.ErrRevoked)
	}
	s.err = nil
	stopped, stop := context.WithCancel(t.Context())
	stop()
	k.Run(stopped, slog.Default())
	if keys, _ := s.AccessKeys(t.Context()); keys[0].Revoked.IsZero() {
		t.Error("the revocation was not saved at shutdown")
	}
}

func TestOnlyIdleUsageIsSavedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, s, key := setUp(t)
		grant := k.entries[0].grant
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go k.Run(ctx, slog.New(slog.DiscardHandler))

		poll := func() {
			grant.Admit()
			k.RecordSync(ctx, key.ID)
		}
		revokeOnFullDisk := func() {
			s.err = errors.New("disk full")
			k.RevokeKey(ctx, key.ID)
			k.mu.Lock()
			defer k.mu.Unlock()
			s.err = nil
		}
		for _, step := range []struct {
			name  string
			act   func()
			wait  time.Duration
			saved bool
		}{
			{"first use", func() { grant.Admit() }, saveInterval, true},
			{"first sync", poll, 0, true},
			{"poll", poll, 6 * time.Hour, false},
			{"later poll", poll, 2 * time.Hour, true},
			{"traffic", func() { grant.AddTraffic(1) }, saveInterval, true},
			{"revocation", revokeOnFullDisk, saveInterval, true},
			{"closed connection", grant.Watch(func() {}), saveInterval, false},
			{"stop", stop, 0, true},
		} {
			step.act()
			synctest.Sleep(step.wait + time.Second)

			stored, _ := s.AccessKeys(t.Context())
			current, _ := k.Keys(t.Context())
			current[0].Waiting = 0
			if saved := Describe(stored[0]) == current[0]; saved != step.saved {
				t.Errorf("%s: saved = %v after %v", step.name, saved, step.wait)
			}
		}
	})
}
