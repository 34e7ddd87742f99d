package runs_test

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/engine"
	"hearth/relay/automation/runs"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func init() { fasttest.CopyDatabases() }

// rapidChecks is below the default of 100 because each check creates stores and commits
// dozens of times. The -rapid.checks flag overrides it.
const rapidChecks = "5"

// TestMain checks for leaked goroutines.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", rapidChecks); err != nil { // before flags are parsed
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

var (
	home     = store.Ref{Space: "default", Name: "home"}
	testUser = automation.Caller{Space: "default", Actor: automation.Actor{Kind: automation.User, ID: "anna"}}
)

// testActions maps action names to implementations.
type testActions map[string]func(ctx context.Context, task *actions.Task) ([]byte, error)

func (a testActions) Do(ctx context.Context, task *actions.Task) ([]byte, error) {
	do := a[task.Action.Name]
	if do == nil {
		return nil, &actions.Failure{Permanent: true, Err: &actions.UnknownError{Name: task.Action.Name}}
	}
	return do(ctx, task)
}

func works(context.Context, *actions.Task) ([]byte, error) { return []byte(`{"ok": true}`), nil }

func fails(context.Context, *actions.Task) ([]byte, error) { return nil, errors.New("no answer") }

// hangs blocks until it is cancelled.
func hangs(ctx context.Context, _ *actions.Task) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// testPool is a pool on a real store. An engine supplies its rules.
type testPool struct {
	*runs.Pool
	t          testing.TB
	path       string
	store      *sqlite.Store
	engine     *engine.Engine
	versions   map[string]uint64 // latest version by rule name
	lastID     int
	dueQueries atomic.Int64
	retention  atomic.Pointer[store.Retention]
	stop       func()
}

// newTestPool starts a pool on a temporary store. It runs until the test ends.
func newTestPool(t testing.TB, do testActions) *testPool {
	t.Helper()
	p := openTestPool(t, filepath.Join(t.TempDir(), "hearth.db"), do)
	p.publish()
	return p
}

// openTestPool starts a pool on the store at path, which is created if needed.
func openTestPool(t testing.TB, path string, do testActions) *testPool {
	t.Helper()
	hub := new(store.Hub)
	s := sqlitetest.Open(t, path, sqlite.Options{Publish: hub.Publish})
	logger := slog.New(slog.DiscardHandler)
	e := engine.New(engine.Options{Store: s, Hub: hub, Now: time.Now, Logger: logger})
	p := &testPool{t: t, path: path, store: s, engine: e, versions: make(map[string]uint64)}
	p.retention.Store(new(store.Retention))
	p.Pool = runs.New(runs.Options{
		Store: countingStore{s, &p.dueQueries}, Rules: e, Actions: do, Now: time.Now, Logger: logger, Random: func() float64 { return 1 },
		Retention: func() store.Retention { return *p.retention.Load() },
	})
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		p.Run(ctx)
	}()
	p.stop = sync.OnceFunc(func() {
		cancel()
		<-ended
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(p.stop)
	return p
}

// countingStore counts calls to DueRuns.
type countingStore struct {
	*sqlite.Store
	dueQueries *atomic.Int64
}

func (w countingStore) DueRuns(ctx context.Context, d store.Due) ([]store.RuleRun, time.Time, error) {
	w.dueQueries.Add(1)
	return w.Store.DueRuns(ctx, d)
}

// crashCopy copies the open database, as a crash would leave it, to a temporary directory
// of tb.
func (p *testPool) crashCopy(tb testing.TB) (path string) {
	p.t.Helper()
	path = filepath.Join(tb.TempDir(), "hearth.db")
	for _, suffix := range []string{"", "-wal"} {
		file, err := os.Open(p.path + suffix)
		if err != nil {
			p.t.Fatal(err)
		}
		data, err := io.ReadAll(file)
		if err == nil {
			err = errors.Join(file.Close(), os.WriteFile(path+suffix, data, 0o600))
		}
		if err != nil {
			p.t.Fatal(err)
		}
	}
	return path
}

// publish publishes an event to the test stream.
func (p *testPool) publish() {
	p.t.Helper()
	origin, err := automation.Origin(home.Name, testUser.Actor, nil)
	if err == nil {
		_, err = p.store.Publish(p.t.Context(), store.Publish{Ref: home, Origin: origin, Events: []store.Event{{JSON: []byte(`{"type":"ping"}`)}}})
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

// put stores a rule whose action has the same name. members is appended to the rule's
// JSON object.
func (p *testPool) put(name, members string) { p.putVersion(name, name, members, false) }

func (p *testPool) putVersion(name, action, members string, archived bool) {
	p.t.Helper()
	p.putRule(name, fmt.Sprintf(`{"action":%q}`, action), members, archived)
}

func (p *testPool) putRule(name, then, members string, archived bool) {
	p.t.Helper()
	spec := fmt.Sprintf(`{"name":%q,"streams":["home"],"when":{"filter":{"kind":"on","types":["ping"]}},"then":%s%s}`, name, then, members)
	p.putSpec(name, spec, archived)
}

func (p *testPool) putSpec(name, spec string, archived bool) {
	p.t.Helper()
	p.versions[name]++
	r := store.Rule{Space: home.Space, Name: name, Version: p.versions[name], Spec: []byte(spec), Archived: archived}
	if _, err := p.store.UpdateAutomation(p.t.Context(), store.AutomationUpdate{Ref: home, Rule: &r}); err != nil {
		p.t.Fatal(err)
	}
	p.engine.RulesChanged(home.Space)
	if _, _, err := p.engine.Rule(p.t.Context(), home.Space, name); err != nil {
		p.t.Fatal(err)
	}
	p.RulesChanged()
}

// fire creates runs in one scope and returns their IDs.
func (p *testPool) fire(rule, scope string, times int, ordered bool) (ids []string) {
	p.t.Helper()
	return p.fireIn(rule, times, ordered, func(int) string { return scope })
}

func (p *testPool) fireIn(rule string, times int, ordered bool, scopeOf func(int) string) (ids []string) {
	p.t.Helper()
	r := store.AutomationUpdate{Ref: home}
	for i := range times {
		p.lastID++
		scope := scopeOf(i)
		id := fmt.Sprintf("fir_%04d", p.lastID)
		ids = append(ids, id)
		r.NewRuns = append(r.NewRuns, store.RuleRun{
			ID: id, Rule: rule, ScopeKey: fmt.Sprintf("[%q]", scope), Scope: fmt.Appendf(nil, `{"at":%q}`, scope), FiredSeq: 1, Matched: []uint64{1},
			Chain: "chain", Ordered: ordered,
		})
	}
	if _, err := p.store.UpdateAutomation(p.t.Context(), r); err != nil {
		p.t.Fatal(err)
	}
	p.Wake()
	return ids
}

// hold marks a run as held, as a restore does.
func (p *testPool) hold(id string) {
	p.t.Helper()
	run := p.run(id)
	run.Held = true
	if _, err := p.store.UpdateAutomation(p.t.Context(), store.AutomationUpdate{Ref: home, Runs: []store.RunChange{{RuleRun: run, Was: run.Epoch}}}); err != nil {
		p.t.Fatal(err)
	}
}

func (p *testPool) run(id string) store.RuleRun {
	p.t.Helper()
	run, err := p.store.RuleRun(p.t.Context(), home, id)
	if err != nil {
		p.t.Fatal(err)
	}
	return run
}

// waitStatus polls until the run has the status. In a synctest bubble this can advance
// the clock by hours.
func (p *testPool) waitStatus(id string, status store.RunStatus) store.RuleRun {
	p.t.Helper()
	pause := time.Millisecond
	time.Sleep(pause) // in a bubble, waits until actions have started and the pool is idle
	for begin := time.Now(); ; time.Sleep(pause) {
		run := p.run(id)
		if run.Status == status {
			return run
		}
		if time.Since(begin) > 3*time.Hour {
			p.t.Fatalf("run %s is %v, want %v: %s", id, run.Status, status, run.Error)
		}
		pause = min(2*pause, 5*time.Minute)
	}
}

// operate runs a command with a new ID.
func (p *testPool) operate(cmd any) error {
	p.lastID++
	command := store.Command{Space: home.Space, Actor: testUser.Actor.Participant(), Stream: home.Name, ID: fmt.Sprint("cmd ", p.lastID)}
	_, _, err := p.Operate(p.t.Context(), testUser, command, cmd)
	return err
}

// runEvent is a logged event about a run.
type runEvent struct {
	Type    string          `json:"type"`
	RunID   string          `json:"run_id"`
	Attempt int             `json:"attempt"`
	Error   string          `json:"error"`
	Reason  string          `json:"reason"`
	Step    string          `json:"step"`
	Output  json.RawMessage `json:"output"`
}

// runEvents returns all run events in the log.
func (p *testPool) runEvents() (list []runEvent) {
	p.t.Helper()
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
			e, err := store.ReadEnvelope(entry.Data)
			if err != nil {
				p.t.Fatal(err)
			}
			var f runEvent
			if err := json.Unmarshal(e.Event, &f); err != nil {
				p.t.Fatal(err)
			}
			if f.RunID != "" {
				list = append(list, f)
			}
			after = entry.Seq
		}
		page.Release()
	}
}
