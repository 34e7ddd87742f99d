package sqlite_test

import (
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

func TestVerifyAutomations(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	intact := tempPath(t)
	s := open(t, intact, sqlite.Options{})
	publish(t, s, publishRequest("events", "", ""))
	seedAutomations(t, s)
	if v := mustVerify(t, s, store.Verify{}); !v.Sound() {
		t.Fatalf("Verify found faults: %v", v.Faults)
	}
	closeStore(t, s)
	for _, c := range []struct {
		name, trigger string
		statements    []string
		fault         string
	}{
		{"rule without versions", "version_never_goes", []string{"DELETE FROM version"}, `Rule "alarm" has no version.`},
		{"missing version", "version_never_goes", []string{"DELETE FROM version WHERE version = 1"}, `Rule "alarm" is missing a version.`},
		{"stream cursor past the head", "evaluation_rises_to_the_head", []string{"UPDATE evaluation SET cursor = 9"}, `The evaluation cursor of stream "events" is past its head.`},
		{"rule cursor past the head", "progress_goes_on", []string{"UPDATE progress SET cursor = 9"}, `The cursor of rule "alarm" is past the head of its stream.`},
		{"missing state", "", []string{"DELETE FROM scope WHERE scope = '[1]'"}, `Rule "alarm" has a wrong scope count.`},
		{"first run not due", "", []string{"UPDATE firing SET due = NULL WHERE id = 'first'"}, `Run "first" is scheduled out of order.`},
		{
			"second run due first", "",
			[]string{"UPDATE firing SET due = NULL WHERE id = 'first'", "UPDATE firing SET due = next_at WHERE id = 'second'"},
			`Run "first" is scheduled out of order.`,
		},
		{"unordered run not due", "", []string{"UPDATE firing SET due = NULL WHERE id = 'pending'"}, `Run "pending" is scheduled out of order.`},
		{"missing dead letter", "letter_stays_with_its_run", []string{"DELETE FROM letter"}, `Run "dead_lettered" is dead-lettered but has no dead letter.`},
		{
			"extra dead letter", "",
			[]string{"UPDATE firing SET status = 4 WHERE id = 'dead_lettered'"},
			`Run "dead_lettered" has a dead letter but is not dead-lettered.`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := snapshot(t, intact)
			if c.trigger == "" {
				execSQL(t, path, c.statements...)
			} else {
				execWithoutTrigger(t, path, c.trigger, c.statements...)
			}
			s := open(t, path, sqlite.Options{})
			wantFindings(t, findings{Faults: []string{c.fault}}, mustVerify(t, s, store.Verify{}))
		})
	}
}

// A corrupt page of runs fails only the operations that use runs.
func TestCorruptRuns(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	publish(t, s, publishRequest("events", "", ""))
	seedAutomations(t, s)
	closeStore(t, s)
	page := selectInt(t, path, "SELECT rootpage FROM sqlite_schema WHERE name = 'firing'")
	editFile(t, path, func(data []byte) []byte {
		for i := (page - 1) * pageSize; i < page*pageSize; i++ {
			data[i] = 0xff
		}
		return data
	})
	s = open(t, path, sqlite.Options{})
	ref := named("events")
	if _, err := s.RuleRuns(t.Context(), ref, store.RunFilter{}, 9); err == nil {
		t.Error("RuleRuns succeeded, want an error")
	}
	run := newRun("pending", false)
	if _, err := s.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{RuleRun: run, Was: 2}}}); err == nil {
		t.Error("updating a run succeeded, want an error")
	}
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Stream: &store.StreamProgress{Was: 1, Now: 2}})
	publish(t, s, publishRequest("events", ""))
	if v := mustVerify(t, s, store.Verify{}); v.Sound() || len(v.Damaged) > 0 {
		t.Errorf("got faults %v and corrupt streams %v, want only faults", v.Faults, v.Damaged)
	}
}
