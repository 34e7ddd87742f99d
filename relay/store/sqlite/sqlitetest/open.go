// Package sqlitetest opens SQLite stores for tests.
package sqlitetest

import (
	"testing"

	"hearth/relay/store/sqlite"
)

// Open opens or creates the store at path and closes it when the test ends.
func Open(t testing.TB, path string, o sqlite.Options) *sqlite.Store {
	t.Helper()
	s, err := sqlite.Open(t.Context(), path, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}
