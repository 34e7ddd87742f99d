package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"

	"pgregory.net/rapid"
)

// append writes an opaque entry.
func (p *testEngine) append(data string) {
	p.t.Helper()
	batch := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte(data))}
	if _, err := p.store.Append(p.t.Context(), store.Append{Ref: home, Batch: batch}); err != nil {
		p.t.Fatal(err)
	}
}

// smallPageStore limits the events per page.
type smallPageStore struct {
	Store
	limit func() int
}

func (s smallPageStore) Page(ctx context.Context, r store.Read) (store.Page, error) {
	r.Entries = min(r.Entries, s.limit())
	return s.Store.Page(ctx, r)
}

var sampleRules = []string{
	onPing,
	quiet,
	`{"name":"count","when":{"filter":{"kind":"on","types":["ping","rule_fired"]},"pattern":{"kind":"count","at_least":3,"within":"PT5M"}},"then":{"action":"note"}}`,
	`{"name":"by n","when":{"filter":{"kind":"on","types":["ping"]},"dedupe":{"key":["m"],"within":"PT10M"},"throttle":{"at_most":2,"per":"PT10M"}},"scope":{"fields":["n"]},"then":{"action":"note"}}`,
	`{"name":"steps","when":{"filter":{"kind":"where","field":"type","op":"exists","value":true},"pattern":{"kind":"sequence","within":"PT20M",
		"steps":[{"kind":"on","types":["ping"]},{"kind":"on","types":["pong"]}]}},"then":{"action":"note"}}`,
	`{"name":"quiet n","when":{"filter":{"kind":"on","types":["ping","pong"]},"pattern":{"kind":"absence","within":"PT2M"}},"scope":{"fields":["n"]},"then":{"action":"note"}}`,
}

// The resulting log does not depend on batch sizes or engine restarts.
func TestLogIsIndependentOfBatchSize(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		events := rapid.SliceOfN(rapid.Custom(func(rt *rapid.T) string {
			return fmt.Sprintf(`{"type":%q,"n":%d,"m":%d}`, rapid.SampledFrom([]string{"ping", "pong", "other"}).Draw(rt, "type"),
				rapid.IntRange(0, 2).Draw(rt, "n"), rapid.IntRange(0, 2).Draw(rt, "m"))
		}), 1, 30).Draw(rt, "events")
		sizes := rapid.SliceOfN(rapid.IntRange(1, 7), 1, 20).Draw(rt, "sizes")
		rules := rapid.Permutation(sampleRules).Draw(rt, "rules")[:rapid.IntRange(1, len(sampleRules)).Draw(rt, "count")]
		var whole, parts []string
		synctest.Test(t, func(t *testing.T) {
			whole = evaluatedLog(t, rules, events, func() int { return maxBatch }, false)
		})
		synctest.Test(t, func(t *testing.T) {
			at := 0
			parts = evaluatedLog(t, rules, events, func() int { at++; return sizes[at%len(sizes)] }, true)
		})
		if !slices.Equal(whole, parts) {
			rt.Fatalf("full batches:\n%q\nsmall batches:\n%q", whole, parts)
		}
	})
}

// evaluatedLog publishes one event per minute, evaluates the rules and returns the log.
func evaluatedLog(t *testing.T, rules, events []string, limit func() int, restart bool) []string {
	p := newTestEngine(t, 0)
	p.Engine = New(Options{Store: smallPageStore{p.store, limit}, Hub: p.hub, Now: time.Now, Logger: p.logger})
	for _, r := range rules {
		p.put(r)
	}
	for i, e := range events {
		p.publish(e)
		time.Sleep(time.Minute)
		if i%7 == 6 {
			p.evaluate()
		}
		if restart {
			p.Engine = New(Options{Store: smallPageStore{p.store, limit}, Hub: p.hub, Now: time.Now, Logger: p.logger})
		}
	}
	p.evaluate()
	return p.events()
}

// fromBeginning formats a rule that fires for each event with the rule's name as its type.
const fromBeginning = `{"name":%q,"start":"beginning","when":{"filter":{"kind":"on","types":[%[1]q]}},"then":{"action":"note"}}`

// A job's messages rely on this order, and its last rule can start behind the others.
func TestLaggingRuleJoinsBeforeNextBatch(t *testing.T) {
	p := newTestEngine(t, 0)
	p.put(fmt.Sprintf(fromBeginning, "ping"))
	p.publish(`{"type":"other"}`)
	p.evaluate()

	p.put(fmt.Sprintf(fromBeginning, "pong"))
	want := []string{"pong", "ping", "pong", "ping"}
	for _, name := range want {
		p.publish(fmt.Sprintf(`{"type":%q}`, name))
	}
	p.evaluate()

	var got []string
	for _, run := range p.runs() {
		got = append(got, run.Rule)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got runs of %q, want %q", got, want)
	}
}

// damagedStore calls fail instead of reading the first event.
type damagedStore struct {
	Store
	fail func() error
}

func (s damagedStore) Page(ctx context.Context, r store.Read) (store.Page, error) {
	if r.Behind == 0 {
		return store.Page{}, s.fail()
	}
	return s.Store.Page(ctx, r)
}

func TestFailingLaggingRuleStopsNoOtherRule(t *testing.T) {
	failures := map[string]func() error{
		"an error": func() error { return errors.New("damaged") },
		"a panic":  func() error { panic("damaged") },
	}
	for name, fail := range failures {
		synctest.Test(t, func(t *testing.T) {
			p := newTestEngine(t, 0)
			p.put(fmt.Sprintf(fromBeginning, "ping"))
			p.publish(`{"type":"other"}`, `{"type":"other"}`)
			p.evaluate()

			p.Engine = New(Options{Store: damagedStore{p.store, fail}, Hub: p.hub, Now: time.Now, Logger: p.logger})
			p.put(fmt.Sprintf(fromBeginning, "pong"))
			defer p.start()()
			p.publish(`{"type":"ping"}`)
			time.Sleep(time.Minute)

			if runs := p.runs(); len(runs) != 1 {
				t.Errorf("got the runs %+v after %s, want one", runs, name)
			}
		})
	}
}
