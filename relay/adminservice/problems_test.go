package adminservice_test

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/relay/admin/problem"
	"hearth/relay/adminservice"
	"hearth/relay/relaytest"
)

// openWithJob opens a relay that watches one job.
func openWithJob(t testing.TB) admin.Owner {
	t.Helper()
	r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	})

	if _, err := jobs.Add(t.Context(), r.Owner(), jobs.Spec{Name: "backup", Limit: time.Hour}); err != nil {
		t.Fatal(err)
	}
	return r.Owner()
}

// addRooms adds streams that each have a rule with a successful run.
func addRooms(t testing.TB, owner admin.Owner, from, to int) {
	t.Helper()
	const rule = `{"name":%q,"when":{"filter":{"kind":"on","types":["door"]}},"then":{"action":"publish","params":{"event":{"type":"seen"}}}}`
	for i := from; i < to; i++ {
		room := relaytest.Ref(fmt.Sprint("room", i))
		if _, err := owner.PutRule(t.Context(), room, fmt.Sprintf(rule, room.Name)); err != nil {
			t.Fatal(err)
		}
		if _, err := owner.PublishEvent(t.Context(), room, `{"type":"door"}`); err != nil {
			t.Fatal(err)
		}
	}

	query := admin.RunQuery{Status: []admin.RunStatus{admin.RunSucceeded}, Limit: to}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(5 * time.Millisecond) {
		list, err := owner.RuleRuns(t.Context(), query)
		if err != nil || time.Now().After(deadline) {
			t.Fatalf("%d of %d runs have succeeded: %v", len(list.Runs), to, err)
		}
		if len(list.Runs) == to {
			return
		}
	}
}

// The window looks for problems after every change, so rules that work must cost nothing.
func TestProblemsIgnoreWorkingRules(t *testing.T) {
	owner := openWithJob(t)
	allocations := func() float64 {
		least := math.Inf(1) // the relay's background work allocates too
		for range 10 {
			least = min(least, testing.AllocsPerRun(1, func() { adminservice.Problems(t.Context(), owner) }))
		}
		return least
	}

	addRooms(t, owner, 0, 10)
	few := allocations()
	addRooms(t, owner, 10, 60)
	many := allocations()
	if many > few+50 {
		t.Errorf("the search for problems allocates %.0f times with 10 rules, and %.0f times with 60", few, many)
	}

	const failing = `{"name":"failing","when":{"filter":{"kind":"on","types":["bell"]}},
		"then":{"action":"publish","params":{"event":{"type":"{{ event.missing }}"}}},"retry":{"max_attempts":1}}`
	if _, err := owner.PutRule(t.Context(), relaytest.Ref("room30"), failing); err != nil {
		t.Fatal(err)
	}
	if _, err := owner.PublishEvent(t.Context(), relaytest.Ref("room30"), `{"type":"bell"}`); err != nil {
		t.Fatal(err)
	}
	relaytest.Eventually(t, "a dead letter", func() bool { return adminservice.Problems(t.Context(), owner).Has(problem.DeadLetters) })
}

func TestStreamRules(t *testing.T) {
	owner := openWithJob(t)
	addRooms(t, owner, 0, 2)

	for stream, want := range map[admin.StreamRef][]string{
		relaytest.Ref("room1"):          {"room1"},
		relaytest.Ref("attic"):          nil,
		{Space: "other", Name: "room1"}: nil,
	} {
		list, err := owner.StreamRules(t.Context(), stream)
		var names []string
		for _, r := range list {
			names = append(names, r.Name)
		}
		if err != nil || !slices.Equal(names, want) {
			t.Errorf("StreamRules(%v) = %q, %v; want %q", stream, names, err, want)
		}
	}
}

// BenchmarkProblems looks for problems, as the window does at each reload.
func BenchmarkProblems(b *testing.B) {
	for _, n := range []int{40, 400} {
		b.Run(fmt.Sprint("streams=", n), func(b *testing.B) {
			owner := openWithJob(b)
			addRooms(b, owner, 0, n)

			b.ReportAllocs()
			for b.Loop() {
				adminservice.Problems(b.Context(), owner)
			}
		})
	}
}
