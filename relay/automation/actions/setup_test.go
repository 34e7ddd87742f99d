package actions

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"hearth/internal/testutil/fasttest"
	"hearth/relay/automation"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/guard"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/store/sqlite/sqlitetest"
)

func init() { fasttest.CopyDatabases() }

// helperArg, as the first argument, makes the test binary act as a rule's program.
const helperArg = "act"

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == helperArg {
		os.Exit(helperMain(os.Args[2], os.Args[3:]))
	}
	goleak.VerifyTestMain(m)
}

// helperMain implements the programs that the tests run.
func helperMain(mode string, args []string) int {
	switch mode {
	case "echo": // print arguments, environment and input
		input, _ := io.ReadAll(os.Stdin)
		out, _ := json.Marshal(map[string]any{"args": args, "env": os.Environ(), "input": string(input)})
		fmt.Println(string(out))
	case "flood":
		for range 1000 {
			fmt.Println(strings.Repeat("flood ", 100))
		}
	case "fail":
		fmt.Fprintln(os.Stderr, strings.Repeat("earlier output\n", 1000), "the disk is full, says", os.Getenv("TOKEN"))
		return 3
	case "nest": // run a child and wait for it
		if err := exec.Command(os.Args[0], helperArg, "hold", args[0]).Run(); err != nil {
			return 1
		}
	case "run": // run a child as the exec action does
		if err := runProcess(exec.CommandContext(context.Background(), os.Args[0], helperArg, "hold", args[0])); err != nil {
			return 1
		}
	case "hold": // keep a connection open until killed
		conn, err := net.Dial("tcp", args[0])
		if err != nil {
			return 1
		}
		_, _ = io.Copy(io.Discard, conn)
	}
	return 0
}

var home = store.Ref{Space: "default", Name: "home"}

// fixture is a Set on a real store.
type fixture struct {
	*Set
	t        *testing.T
	store    *sqlite.Store
	settings Settings

	mu            sync.Mutex
	notifications []Notification
	warnings      []string
}

// newFixture returns a fixture whose store is closed when the test ends.
func newFixture(t *testing.T, settings Settings) *fixture {
	t.Helper()
	if err := settings.Check(); err != nil {
		t.Fatal(err)
	}
	hub := new(store.Hub)
	s := sqlitetest.Open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{Publish: hub.Publish})
	p := &fixture{t: t, store: s, settings: settings}
	p.Set = New(Options{
		Log: s, Publish: automation.New(automation.Options{Store: s, Hub: hub, Pages: guard.NewBudget(64 << 20)}),
		Notify: func(_ context.Context, n Notification) error {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.notifications = append(p.notifications, n)
			return nil
		},
		Warn:     func(_ context.Context, _ *store.RuleRun, warning string) { p.warnings = append(p.warnings, warning) },
		Settings: func() Settings { return p.settings },
		Logger:   slog.New(slog.DiscardHandler), Version: "v1.2.3",
	})
	return p
}

// newRun publishes events and returns a run that matched all of them.
func (p *fixture) newRun(events ...string) store.RuleRun {
	p.t.Helper()
	caller := automation.Caller{Space: home.Space, Actor: automation.Actor{Kind: automation.User, ID: "anna"}}
	publication, err := automation.DecodePublication([]byte(`{"events":[{"event":` + strings.Join(events, `},{"event":`) + `}]}`))
	if err != nil {
		p.t.Fatal(err)
	}
	done, err := p.options.Publish.Publish(p.t.Context(), caller, home.Name, publication)
	if err != nil {
		p.t.Fatal(err)
	}
	run := store.RuleRun{Ref: home, ID: "fir_1", Rule: "errors", ScopeKey: `["auth"]`, Scope: []byte(`{"service":"auth"}`)}
	for _, e := range done {
		run.Matched = append(run.Matched, e.Seq)
		run.FiredSeq, run.Chain = e.Seq, e.ID
	}
	return run
}

// newAction builds an action from JSON parameters.
func newAction(t testing.TB, name, params string) rules.Action {
	t.Helper()
	a := rules.Action{Name: name}
	if err := json.Unmarshal([]byte(params), &a.Params); err != nil {
		t.Fatalf("%s: %v", params, err)
	}
	return a
}

// try executes one attempt of a valid action and saves its progress in run.
func (p *fixture) try(run *store.RuleRun, name, params string) (string, error) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	return p.tryUntil(ctx, run, name, params)
}

func (p *fixture) tryUntil(ctx context.Context, run *store.RuleRun, name, params string) (string, error) {
	p.t.Helper()
	a := newAction(p.t, name, params)
	if err := p.Check(a); err != nil {
		p.t.Fatalf("%s: %v", params, err)
	}
	task := &Task{Run: *run, Action: a, Attempt: 1, Key: run.ID, Earlier: outbox.DeliveryOf(run)}
	task.Save = func(_ context.Context, step string, state []byte) error {
		run.Step, run.Checkpoint = step, slices.Clone(state)
		run.Checkpoints++
		return nil
	}
	output, err := p.Do(ctx, task)
	run.Output = task.Delivery.Output()
	if len(output) > 0 && !json.Valid(output) || len(output) > store.MaxOutput {
		p.t.Errorf("output of %d bytes is too large or invalid JSON: %.200q", len(output), output)
	}
	return string(output), err
}

// wantFailure checks that err is a Failure with the given reason and permanence.
func wantFailure(t testing.TB, err error, reason string, permanent bool) *Failure {
	t.Helper()
	f, ok := errors.AsType[*Failure](err)
	if !ok || f.Reason != reason || f.Permanent != permanent {
		t.Fatalf("got %+v, want reason %s, permanent %t", err, reason, permanent)
	}
	return f
}
