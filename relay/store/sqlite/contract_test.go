package sqlite_test

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"go.uber.org/goleak"
)

// TestMain checks for goroutine leaks. It also lowers the default number of
// property checks, because each commits dozens of times.
func TestMain(m *testing.M) {
	flag.Parse()
	checks := "40"
	if testing.Short() { //nolint:forbidigo // rapid logs its checks
		checks = "5"
	}
	flag.Visit(func(f *flag.Flag) {
		if f.Name == "rapid.checks" {
			checks = f.Value.String()
		}
	})
	if err := flag.Set("rapid.checks", checks); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

func TestContract(t *testing.T) {
	t.Parallel()
	// Copying an empty database is faster than migrating one for each subtest.
	template := tempPath(t)
	closeStore(t, open(t, template, sqlite.Options{}))
	empty := readFile(t, template)

	runContract(t, func(t testing.TB, folder string, publish func([]store.Moved)) *sqlite.Store {
		t.Helper()
		path := filepath.Join(folder, "hearth.db")
		if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
			if err := os.WriteFile(path, empty, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s, err := sqlite.Open(t.Context(), path, sqlite.Options{Publish: publish})
		if err != nil {
			t.Fatal(err)
		}
		return s
	})
}
