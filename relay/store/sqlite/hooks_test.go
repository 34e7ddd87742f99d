package sqlite_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// An old database has no hooks. After migration it keeps them in order, and deletions are
// final.
func TestMigrateHooks(t *testing.T) {
	t.Parallel()
	path, _ := v1Fixture(t)
	check := func(want ...store.Hook) {
		t.Helper()
		r, err := sqlite.OpenReader(path)
		if err != nil {
			t.Fatal(err)
		}
		got, err := r.Hooks(t.Context())
		if err := errors.Join(err, r.Close()); err != nil || !cmp.Equal(got, want, cmpopts.EquateEmpty()) {
			t.Errorf("got %v, %v, want %v", got, err, want)
		}
	}
	check()
	hook := func(n byte, state string) store.Hook {
		return store.Hook{Digest: bytes.Repeat([]byte{n}, 32), State: []byte(state)}
	}
	s := open(t, path, sqlite.Options{})
	if err := s.PutHooks(t.Context(), hook(2, "{}"), hook(1, "{}"), hook(2, `{"rate":1}`), hook(1, ""), hook(1, "{}")); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	check(hook(2, `{"rate":1}`), hook(1, ""))
}
