package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/relay/automation"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// readCounter counts what a status reads.
type readCounter struct {
	*sqlite.Store
	rules  int
	events int // of scans that read more than one
}

func (c *readCounter) Rules(ctx context.Context, space string) ([]store.Rule, uint64, error) {
	list, revision, err := c.Store.Rules(ctx, space)
	c.rules += len(list)
	return list, revision, err
}

func (c *readCounter) RulesSince(ctx context.Context, space string, since uint64) ([]store.Rule, uint64, error) {
	list, revision, err := c.Store.RulesSince(ctx, space, since)
	c.rules += len(list)
	return list, revision, err
}

func (c *readCounter) Page(ctx context.Context, r store.Read) (store.Page, error) {
	page, err := c.Store.Page(ctx, r)
	if page.Count > 1 {
		c.events += page.Count
	}
	return page, err
}

// statusLister lists the status of rules as the REST API does.
type statusLister struct {
	*testEngine
	service *automation.Service
	reads   *readCounter
}

func newStatusLister(t testing.TB) statusLister {
	p := newTestEngine(t, 0)
	reads := &readCounter{Store: p.store}
	p.Engine.store = reads

	service := automation.New(automation.Options{Store: reads, Hub: p.hub})
	service.Automate(automation.Automations{Rules: p.Engine})
	return statusLister{testEngine: p, service: service, reads: reads}
}

func (l statusLister) list(stream string) []automation.RuleStatus {
	l.t.Helper()
	list, err := l.service.RuleStatuses(l.t.Context(), automation.Caller{Space: home.Space}, stream, "")
	if err != nil {
		l.t.Fatal(err)
	}
	return list
}

// putIn stores a rule for one stream. The rule is invalid unless kind is a kind of pattern.
func (l statusLister) putIn(stream, name, kind string) {
	const rule = `{"name":%q,"streams":[%q],"when":{"filter":{"kind":"on","types":["r"]},"pattern":{"kind":%s}},"then":{"action":"x"}}`
	l.putVersion(store.Rule{Name: name, Spec: fmt.Appendf(nil, rule, name, stream, kind)})
}

// addRooms stores one rule for each of n streams, and returns the streams.
func (l statusLister) addRooms(n int) (streams []string) {
	for i := range n {
		stream := fmt.Sprint("room", i)
		l.putIn(stream, stream, `"each"`)
		streams = append(streams, stream)
	}
	return streams
}

func TestStatusReadsNoRulesOfOtherStreams(t *testing.T) {
	l := newStatusLister(t)
	streams := l.addRooms(30)
	for _, stream := range streams {
		equal(t, "rules of "+stream, 1, len(l.list(stream)))
	}

	if l.reads.rules > 2*len(streams) {
		t.Errorf("the statuses of %d rules have read %d rules", len(streams), l.reads.rules)
	}
}

func TestStatusListsRulesByName(t *testing.T) {
	l := newStatusLister(t)
	equal(t, "rules of an empty space", 0, len(l.list("hall")))
	equal(t, "loaded spaces", 0, len(l.sets))

	l.putIn("hall", "c", `"absence","within":"1h"`) // evaluated first
	l.putIn("hall", "b", `"unknown"`)
	l.putIn("hall", "a", `"each"`)
	l.putIn("attic", "invalid elsewhere", `"unknown"`)
	l.putIn("hall", "archived", `"each"`)
	l.putIn("hall", "moved", `"each"`)
	l.list("hall")
	l.archive("archived")
	l.putIn("attic", "moved", `"each"`)

	var names []string
	for _, status := range l.list("hall") {
		names = append(names, status.Rule)
	}
	equal(t, "rules", []string{"a", "b", "c"}, names)
}

// BenchmarkListRules lists the rules of all streams, as "hearth rules list" does.
func BenchmarkListRules(b *testing.B) {
	for _, n := range []int{40, 400} {
		b.Run(fmt.Sprint("streams=", n), func(b *testing.B) {
			l := newStatusLister(b)
			streams := l.addRooms(n)

			b.ReportAllocs()
			for b.Loop() {
				for _, stream := range streams {
					l.list(stream)
				}
			}
		})
	}
}

// addStates stores n state rules that start and end with a number in a report.
func (l statusLister) addStates(n int) {
	const rule = `{"name":"%d","start":"beginning","scope":{"fields":["room"]},"then":{"action":"x"},
		"when":{"filter":{"kind":"on","types":["r"]},"pattern":{"kind":"state",
			"is":{"kind":"where","field":"on","op":"gt","value":10},
			"until":{"kind":"where","field":"off","op":"gt","value":10}}}}`
	for i := range n {
		l.put(fmt.Sprintf(rule, i))
	}
}

// wrongReport causes a warning in the rules of addStates.
const wrongReport = `{"type":"r","room":"hall","on":"unavailable"}`

// wantRecalled checks that n rules warn of the value "unavailable".
func (l statusLister) wantRecalled(n int) {
	l.t.Helper()
	warned := 0
	for _, status := range l.list(home.Name) {
		if strings.Contains(status.Warning, `"unavailable"`) {
			warned++
		}
	}
	if warned != n {
		l.t.Errorf("%d rules warn, want %d", warned, n)
	}
}

func TestRulesShareRecalledEvents(t *testing.T) {
	const rules, reports = 20, 200
	l := newStatusLister(t)
	l.addStates(rules)
	l.publish(wrongReport)
	l.publish(slices.Repeat([]string{`{"type":"other"}`}, reports)...)

	l.wantRecalled(rules)
	l.wantRecalled(rules)
	equal(t, "events read", 1+reports, l.reads.events)
}

func TestCanceledRecallIsRepeated(t *testing.T) {
	l := newStatusLister(t)
	l.addStates(3)
	l.publish(wrongReport)
	set, err := l.current(t.Context(), home.Space)
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	l.recallWarnings(ctx, home, set.rules["0"], set)
	l.wantRecalled(3)
}

// Together, the rules exceed the limit on memory. Each rule must still see the last report.
func TestRecallSplitsLargeStates(t *testing.T) {
	const rules, reports = 40, 500
	l := newStatusLister(t)
	l.addStates(rules)

	events := make([]string, reports)
	for i := range events {
		events[i] = fmt.Sprintf(`{"type":"r","room":"%0900d","on":20}`, i)
	}
	l.publish(events...)
	l.publish(fmt.Sprintf(`{"type":"r","room":"%0900d","off":"unavailable"}`, 0))

	l.wantRecalled(rules)
	if l.reads.events <= reports+1 {
		t.Errorf("one scan of %d events has served all rules", l.reads.events)
	}
}

// BenchmarkFirstStatus lists the state rules of a busy stream for the first time after a start.
func BenchmarkFirstStatus(b *testing.B) {
	for _, n := range []int{4, 40} {
		b.Run(fmt.Sprint("rules=", n), func(b *testing.B) {
			l := newStatusLister(b)
			l.addStates(n)
			l.publish(wrongReport)
			l.publish(slices.Repeat([]string{`{"type":"other","on":1}`}, maxRecalledEvents-1)...)

			b.ReportAllocs()
			for b.Loop() {
				clear(l.sets)
				l.wantRecalled(n)
			}
		})
	}
}
