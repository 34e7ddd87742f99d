package sqlite_test

import (
	"flag"
	"path/filepath"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/storetest"

	"go.uber.org/goleak"
)

// propertyChecks is lower than rapid's default of 100, because each check commits dozens
// of times. The -rapid.checks flag overrides it.
const propertyChecks = "40"

// TestMain checks for goroutine leaks.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", propertyChecks); err != nil { // before flag.Parse
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

func TestContract(t *testing.T) {
	t.Parallel()
	storetest.Run(t, func(t testing.TB, folder string, publish func([]store.Moved)) store.Store {
		t.Helper()
		s, err := sqlite.Open(t.Context(), filepath.Join(folder, "hearth.db"), sqlite.Options{Publish: publish})
		if err != nil {
			t.Fatal(err)
		}
		return s
	})
}
