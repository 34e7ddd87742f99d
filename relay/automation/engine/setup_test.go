package engine

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func init() { fasttest.CopyDatabases() }

// rapidChecks is below the default of 100 because each check creates two stores and
// commits dozens of times. The -rapid.checks flag overrides it.
const rapidChecks = "8"

// TestMain checks for leaked goroutines.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", rapidChecks); err != nil { // before flags are parsed
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

var (
	home     = store.Ref{Space: "default", Name: "home"}
	testUser = automation.Actor{Kind: automation.User, ID: "anna"}
)

// testEngine is an engine on a real store.
type testEngine struct {
	*Engine
	t        testing.TB
	store    *sqlite.Store
	hub      *store.Hub
	versions map[string]uint64 // latest version by rule name
}

// newTestEngine returns an engine on a temporary store.
func newTestEngine(t testing.TB, maxDepth int) *testEngine {
	t.Helper()
	return openTestEngine(t, filepath.Join(t.TempDir(), "hearth.db"), maxDepth)
}

// openTestEngine returns an engine on the store at path, which is created if needed.
func openTestEngine(t testing.TB, path string, maxDepth int) *testEngine {
	t.Helper()
	hub := new(store.Hub)
	s := sqlitetest.Open(t, path, sqlite.Options{Publish: hub.Publish})
	e := New(Options{Store: s, Hub: hub, Now: time.Now, Logger: slog.New(slog.DiscardHandler), MaxDepth: maxDepth})
	return &testEngine{Engine: e, t: t, store: s, hub: hub, versions: make(map[string]uint64)}
}

// start runs the engine until the returned function is called.
func (p *testEngine) start() (stop func()) {
	ctx, cancel := context.WithCancel(p.t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		p.Run(ctx)
	}()
	return func() {
		cancel()
		<-ended
	}
}

// put stores a rule for the test stream and returns its name.
func (p *testEngine) put(text string) string {
	p.t.Helper()
	var spec map[string]any
	if err := json.Unmarshal([]byte(text), &spec); err != nil {
		p.t.Fatal(err)
	}
	spec["streams"] = []string{home.Name}
	full, err := json.Marshal(spec)
	if err != nil {
		p.t.Fatal(err)
	}
	if _, err := rules.Parse(full); err != nil {
		p.t.Fatalf("%s: %v", full, err)
	}
	name, _ := spec["name"].(string)
	p.putVersion(store.Rule{Name: name, Spec: full})
	return name
}

// putVersion stores the next version of a rule.
func (p *testEngine) putVersion(r store.Rule) {
	p.t.Helper()
	p.versions[r.Name]++
	r.Space, r.Version = home.Space, p.versions[r.Name]
	if _, err := p.store.UpdateAutomation(p.t.Context(), store.AutomationUpdate{Ref: home, Rule: &r}); err != nil {
		p.t.Fatal(err)
	}
	p.RulesChanged(home.Space)
}

func (p *testEngine) archive(name string) {
	p.t.Helper()
	list, err := p.store.RuleHistory(p.t.Context(), home.Space, name, 0, 1)
	if err != nil {
		p.t.Fatal(err)
	}
	p.putVersion(store.Rule{Name: name, Spec: list[0].Spec, Archived: true})
}

// publish publishes events to the test stream.
func (p *testEngine) publish(events ...string) {
	p.t.Helper()
	origin, err := automation.Origin(home.Name, testUser, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	list := make([]store.Event, len(events))
	for i, e := range events {
		list[i].JSON = []byte(e)
	}
	if _, err := p.store.Publish(p.t.Context(), store.Publish{Ref: home, Origin: origin, Events: list}); err != nil {
		p.t.Fatal(err)
	}
}

// evaluate evaluates all pending events without appending rule_due.
func (p *testEngine) evaluate() {
	p.t.Helper()
	if err := p.reload(p.t.Context(), home.Space); err != nil {
		p.t.Fatal(err)
	}
	p.mu.Lock()
	v := p.evaluator(home)
	p.mu.Unlock()

	v.mu.Lock()
	defer v.mu.Unlock()
	if err := v.repeat(p.t.Context(), v.step); err != nil {
		p.t.Fatal(err)
	}
}

// logEvent is an event in the log.
type logEvent struct {
	Seq   uint64          `json:"seq"`
	TS    time.Time       `json:"ts"`
	Event json.RawMessage `json:"event"`
	Depth int             `json:"depth"`
	Chain string          `json:"chain"` // "#" and the position of the chain's first event
}

// log reads the whole log.
func (p *testEngine) log() (list []logEvent) {
	p.t.Helper()
	ids := make(map[string]uint64)
	for after := uint64(0); ; {
		page, err := p.store.Page(p.t.Context(), store.Read{Ref: home, Behind: after, Entries: 1000, Bytes: 1 << 20})
		if err != nil {
			p.t.Fatal(err)
		}
		if page.Count == 0 {
			return list
		}
		for entry, err := range page.All() {
			if err != nil {
				p.t.Fatal(err)
			}
			stored, err := store.ReadEnvelope(entry.Data)
			if err != nil {
				p.t.Fatal(err)
			}
			e, err := readEnvelope(entry.Data)
			if err != nil {
				p.t.Fatal(err)
			}
			ids[stored.ID] = e.Seq
			list = append(list, logEvent{
				Seq: e.Seq, TS: stored.TS, Event: append([]byte(nil), stored.Event...), Depth: e.Depth, Chain: fmt.Sprintf("#%d", ids[e.Chain]),
			})
			after = e.Seq
		}
		page.Release()
	}
}

// events returns the JSON of each event in the log.
func (p *testEngine) events() []string {
	p.t.Helper()
	var list []string
	for _, e := range p.log() {
		list = append(list, string(e.Event))
	}
	return list
}

// runs returns all runs, the oldest first.
func (p *testEngine) runs() (list []store.RuleRun) {
	p.t.Helper()
	newest, err := p.store.RuleRuns(p.t.Context(), home, store.RunFilter{}, 1_000_000)
	if err != nil {
		p.t.Fatal(err)
	}
	for i := range newest {
		list = append(list, newest[len(newest)-1-i])
	}
	return list
}

// status returns the head of the stream and the status of a rule.
func (p *testEngine) status(rule string) (head uint64, s store.RuleStanding) {
	p.t.Helper()
	all, err := p.store.Standing(p.t.Context(), home)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, row := range all.Rules {
		if row.Rule == rule {
			return all.Head, row
		}
	}
	return all.Head, s
}
