package engine

import (
	"context"
	"fmt"
	"testing"

	"hearth/relay/automation"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// readCounter counts what a status reads.
type readCounter struct {
	*sqlite.Store
	rules int
}

func (c *readCounter) Rules(ctx context.Context, space string) ([]store.Rule, uint64, error) {
	list, revision, err := c.Store.Rules(ctx, space)
	c.rules += len(list)
	return list, revision, err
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
	list, err := l.service.RuleStatuses(l.t.Context(), automation.Caller{Space: home.Space}, stream)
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
