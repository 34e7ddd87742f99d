package sqlite_test

import (
	"slices"
	"testing"
	"time"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// Automation state survives AutomationRecords and Load. Finished runs are dropped and unfinished ones
// are held.
func TestLoadAutomations(t *testing.T) {
	t.Parallel()
	from := open(t, tempPath(t), sqlite.Options{})
	publish(t, from, publishRequest("events", "", ""))
	seedAutomations(t, from)
	ref := named("events")
	actual, records, err := from.AutomationRecords(t.Context(), ref)
	if err != nil {
		t.Fatal(err)
	}
	history, err := from.RuleHistory(t.Context(), ref.Space, "alarm", 0, 9)
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range slices.Backward(history) {
		records = append(records, store.AutomationRecord{Rule: &v})
	}
	schedules, err := from.Schedules(t.Context(), ref.Space)
	if err != nil {
		t.Fatal(err)
	}
	records = append(records, store.AutomationRecord{Schedule: &schedules[0]})

	path := tempPath(t)
	l, err := sqlite.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	do := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	do(l.Stream(actual))
	segments, err := from.Segments(t.Context(), ref, 0, actual.Head)
	do(err)
	job, err := store.NewChainVerifier(ref, actual.Kind, actual.Identity).Take(segments)
	do(err)
	for i, run := range segments {
		keyed := job.Keyed
		if i > 0 {
			keyed = nil
		}
		do(l.Segment(run, keyed))
	}
	do(l.End(actual))
	for _, c := range records {
		do(l.Automation(c))
	}
	do(l.Close())

	to := open(t, path, sqlite.Options{})
	if v := mustVerify(t, to, store.Verify{}); !v.Sound() {
		t.Errorf("Verify found faults: %v", v.Faults)
	}
	got, loaded, err := to.AutomationRecords(t.Context(), ref)
	do(err)
	if diff := cmp.Diff(actual, got); diff != "" {
		t.Errorf("stream (-want +got):\n%s", diff)
	}
	held := 0
	for i := range loaded {
		if run := loaded[i].Run; run != nil && run.Status.Unfinished() != run.Held {
			t.Errorf("got %+v, want Held only if unfinished", run)
		} else if run != nil && run.Held {
			run.Held = false
			held++
		}
	}
	if held != 5 { // two ordered runs, and one each pending, running and retrying
		t.Errorf("got %d held runs, want 5", held)
	}
	if diff := cmp.Diff(records[:len(records)-len(history)-1], loaded, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("records (-want +got):\n%s", diff)
	}
	again, err := to.RuleHistory(t.Context(), ref.Space, "alarm", 0, 9)
	do(err)
	ticks, err := to.Schedules(t.Context(), ref.Space)
	do(err)
	if diff := cmp.Diff([]any{history, schedules}, []any{again, ticks}); diff != "" {
		t.Errorf("rules and schedules (-want +got):\n%s", diff)
	}
	if due, _, err := to.DueRuns(t.Context(), store.Due{At: time.Now(), Each: 9}); err != nil || len(due) > 0 {
		t.Errorf("got due runs %+v, %v, want none", due, err)
	}
	// Release one run.
	run, err := to.RuleRun(t.Context(), ref, "first")
	do(err)
	run.Held = false
	applyUpdate(t, to, store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{RuleRun: run, Was: run.Epoch}}})
	due, _, err := to.DueRuns(t.Context(), store.Due{At: time.Now(), Each: 9})
	if err != nil || len(due) != 1 || due[0].ID != "first" {
		t.Errorf("got due runs %+v, %v, want the released one", due, err)
	}
	applyUpdate(t, to, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{newRun("new", false)}})
}
