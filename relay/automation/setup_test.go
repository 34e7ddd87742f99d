package automation_test

import (
	"encoding/json"
	"flag"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func init() { fasttest.CopyDatabases() }

// rapidChecks is below the default of 100, because each check commits dozens of times.
// Use -rapid.checks for more.
const rapidChecks = "25"

func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", rapidChecks); err != nil { // before flag.Parse, so the command line overrides it
		panic(err)
	}
	flag.Parse()
	if checks := flag.Lookup("rapid.checks").Value; testing.Short() && checks.String() == rapidChecks { //nolint:forbidigo // rapid logs its checks
		if err := checks.Set("5"); err != nil {
			panic(err)
		}
	}
	goleak.VerifyTestMain(m)
}

// testService is a service on a real store.
type testService struct {
	*automation.Service
	store *sqlite.Store
	hub   *store.Hub
	path  string
}

// newService returns a service on a new store that is closed when the test ends.
func newService(t testing.TB) *testService {
	t.Helper()
	return openService(t, filepath.Join(t.TempDir(), "hearth.db"))
}

// openService returns a service on the store at path, creating it if necessary.
func openService(t testing.TB, path string) *testService {
	t.Helper()
	hub := new(store.Hub)
	s := sqlitetest.Open(t, path, sqlite.Options{Publish: hub.Publish})
	service := automation.New(automation.Options{Store: s, Hub: hub, Pages: guard.NewBudget(64 << 20)})
	return &testService{service, s, hub, path}
}

// Callers without and with owner rights.
var (
	user  = automation.Caller{Space: "default", Actor: automation.Actor{Kind: automation.User, ID: "anna"}}
	owner = automation.Caller{Space: "default", Actor: automation.Actor{Kind: automation.User, ID: "owner"}, Owner: true}
)

func mustDecode(t testing.TB, body string) automation.Publication {
	t.Helper()
	p, err := automation.DecodePublication([]byte(body))
	if err != nil {
		t.Fatalf("%s: %v", body, err)
	}
	return p
}

func (p *testService) publish(t testing.TB, stream, body string) []store.Published {
	t.Helper()
	done, err := p.Publish(t.Context(), user, stream, mustDecode(t, body))
	if err != nil {
		t.Fatalf("%s: %v", body, err)
	}
	return done
}

// do runs a command and returns its result as JSON.
func (p *testService) do(t testing.TB, c automation.Caller, stream, frame string) string {
	t.Helper()
	f, err := automation.DecodeFrame([]byte(frame))
	if err != nil {
		t.Fatalf("%s: %v", frame, err)
	}
	result, err := json.Marshal(p.Do(t.Context(), c, stream, f))
	if err != nil {
		t.Fatal(err)
	}
	return string(result)
}

// append writes opaque entries as one batch.
func (p *testService) append(t testing.TB, stream string, entries ...string) {
	t.Helper()
	data := make([][]byte, len(entries))
	for i, e := range entries {
		data[i] = []byte(e)
	}
	batch := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data...)}
	if _, err := p.store.Append(t.Context(), store.Append{Space: "default", Name: stream, Batch: batch}); err != nil {
		t.Fatal(err)
	}
}

// read reads and decodes a page.
func (p *testService) read(t testing.TB, stream string, q automation.Query) (list []automation.Envelope, page automation.Page) {
	t.Helper()
	page, err := p.Read(t.Context(), user, stream, q)
	if err != nil {
		t.Fatalf("%+v: %v", q, err)
	}
	var text []byte
	for _, piece := range page.Pieces {
		text = append(text, piece...)
	}
	page.Release()
	if err := json.Unmarshal(text, &list); err != nil {
		t.Fatalf("%+v: %v in %.200s", q, err, text)
	}
	if list == nil || len(list) != page.Count {
		t.Fatalf("got %d envelopes, want Count = %d: %.200s", len(list), page.Count, text)
	}
	for i, e := range list {
		if i > 0 && e.Seq <= list[i-1].Seq {
			t.Errorf("event %d follows event %d", e.Seq, list[i-1].Seq)
		}
	}
	return list, page
}

// seqs returns the positions of envelopes.
func seqs(list []automation.Envelope) []uint64 {
	found := make([]uint64, len(list))
	for i, e := range list {
		found[i] = e.Seq
	}
	return found
}
