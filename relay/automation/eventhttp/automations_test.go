package eventhttp_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Stored rules. They are disabled, so that their runs do not change.
const (
	oldRule   = `{"name":"alarm","streams":["kitchen"],"when":{"filter":{"kind":"on","types":["smoke"]}},"then":{"action":"notify"},"enabled":false}`
	alarmRule = `{"name":"alarm","streams":["kitchen"],"when":{"filter":{"kind":"on","types":["smoke","fire"]}},"scope":{"fields":["room"]},` +
		`"then":{"action":"worker","params":{"loud":true}},"enabled":false}`
	otherRule = `{"name":"a/b","streams":["hall"],"when":{"filter":{"kind":"on","types":["x"]}},"then":{"action":"worker"},"enabled":false}`
)

// startWithRuns starts a relay whose stream kitchen has two dead letters and the runs
// run-1 to run-6. Even-numbered runs have scope "b".
func startWithRuns(t testing.TB) *testRelay {
	t.Helper()
	dir := t.TempDir()
	h := open(t, dir, relay.Options{})
	h.publishMany(t, "kitchen", 6)
	h.stop()
	s, err := sqlite.Open(t.Context(), filepath.Join(dir, "hearth.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	ref := store.Ref{Space: "default", Name: "kitchen"}
	applyUpdate := func(r store.AutomationUpdate) {
		t.Helper()
		r.Ref = ref
		if _, err := s.UpdateAutomation(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}
	actor := []byte(`{"kind":"user","id":"owner"}`)
	for _, r := range []store.Rule{
		{Name: "alarm", Version: 1, Spec: []byte(oldRule), Actor: actor},
		{Name: "alarm", Version: 2, Spec: []byte(alarmRule), Actor: actor, Provenance: []byte(`{"by":"hand"}`)},
		{Name: "a/b", Version: 1, Spec: []byte(otherRule), Actor: actor},
		{Name: "gone", Version: 1, Spec: []byte(strings.ReplaceAll(otherRule, "a/b", "gone")), Actor: actor},
		{Name: "gone", Version: 2, Spec: []byte(strings.ReplaceAll(otherRule, "a/b", "gone")), Actor: actor, Archived: true, Reason: "not needed"},
	} {
		applyUpdate(store.AutomationUpdate{Rule: &r})
	}
	applyUpdate(store.AutomationUpdate{Schedule: &store.ScheduleChange{Name: "hourly", Spec: []byte(`{"name":"hourly","every":"PT1H","streams":["kitchen"]}`), Tick: time.Now()}})
	applyUpdate(store.AutomationUpdate{Schedule: &store.ScheduleChange{Name: "leap", Spec: []byte(`{"name":"leap","cron":"0 0 29 2 *","streams":["kitchen"]}`), Tick: time.Now()}})
	applyUpdate(store.AutomationUpdate{
		Rules:       []store.RuleProgress{{Rule: "alarm", Now: store.Progress{Cursor: 4, Definition: "d"}}},
		DeadLetters: []store.DeadLetter{{Rule: "alarm", Seq: 5, Error: "missing field"}},
	})
	for i := range uint64(6) {
		scope := [...]string{"a", "b"}[i%2]
		applyUpdate(store.AutomationUpdate{NewRuns: []store.RuleRun{{
			ID: fmt.Sprint("run-", i+1), Rule: "alarm", ScopeKey: `["` + scope + `"]`, Scope: []byte(`{"room":"` + scope + `"}`),
			FiredSeq: i + 1, Matched: []uint64{i + 1}, Chain: "evt",
		}}})
	}
	change := func(id string, change func(*store.RuleRun)) {
		t.Helper()
		run, err := s.RuleRun(t.Context(), ref, id)
		if err != nil {
			t.Fatal(err)
		}
		was := run.Epoch
		change(&run)
		applyUpdate(store.AutomationUpdate{Runs: []store.RunChange{{RuleRun: run, Was: was}}})
	}
	change("run-1", func(r *store.RuleRun) {
		r.Status, r.Tried, r.Lease = store.Running, 1, time.Now().Add(time.Hour)
		r.Attempts = []store.Attempt{{Number: 1, Started: time.Now()}}
	})
	change("run-1", func(r *store.RuleRun) {
		r.Step, r.Checkpoints, r.Checkpoint = "half", 1, []byte(`{"at":"`+strings.Repeat("x", 2000)+`"}`)
	})
	change("run-1", func(r *store.RuleRun) {
		r.Status, r.Output, r.Lease, r.Attempts[0].Ended = store.Succeeded, []byte(`{"ok":true}`), time.Time{}, time.Now()
	})
	change("run-2", func(r *store.RuleRun) {
		r.Status, r.Tried, r.Lease = store.Running, 1, time.Now().Add(time.Hour)
		r.Attempts = []store.Attempt{{Number: 1, Started: time.Now()}}
	})
	change("run-2", func(r *store.RuleRun) {
		r.Status, r.Error, r.Reason, r.Lease = store.DeadLettered, "no response", "timeout", time.Time{}
		r.Attempts[0].Ended, r.Attempts[0].Error, r.Attempts[0].Reason = time.Now(), "no response", "timeout"
	})
	change("run-3", func(r *store.RuleRun) { r.Status = store.Skipped })
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return open(t, dir, relay.Options{})
}

// get decodes a successful response into M and ignores unknown fields.
func get[M any](t testing.TB, h *testRelay, path string) (m M, header http.Header) {
	t.Helper()
	a := h.do(t, http.MethodGet, "/reflex/v1"+path, nil, nil)
	if err := json.Unmarshal(a.body, &m); a.status != http.StatusOK || err != nil {
		t.Fatalf("%s: got %d %s, %v, want 200", path, a.status, a.body, err)
	}
	return m, a.header
}

// list follows all pages and collects one field of each element.
func list(t *testing.T, h *testRelay, path, member string) (all []any, pages int) {
	t.Helper()
	for path = "/reflex/v1" + path; path != ""; pages++ {
		page, header := get[[]map[string]any](t, h, strings.TrimPrefix(path, "/reflex/v1"))
		for _, element := range page {
			all = append(all, element[member])
		}
		if path = linkTarget(t, header, "next"); pages > 10 {
			t.Fatal("pagination does not end")
		}
	}
	return all, pages
}

// Runs, dead letters and rule versions are filtered and paginated, newest first.
func TestAutomationLists(t *testing.T) {
	h := startWithRuns(t)
	runs := func(numbers ...int) (ids []any) {
		for _, n := range numbers {
			ids = append(ids, fmt.Sprint("run-", n))
		}
		return ids
	}
	for _, test := range []struct {
		path, member string
		want         []any
		pages        int
	}{
		{"/streams/kitchen/runs", "id", runs(6, 5, 4, 3, 2, 1), 1},
		{"/streams/kitchen/runs?limit=4", "id", runs(6, 5, 4, 3, 2, 1), 2},
		{"/streams/kitchen/runs?scope=b&limit=1", "id", runs(6, 4, 2), 4},
		{"/streams/kitchen/runs?scope=%5B%22b%22%5D", "id", runs(6, 4, 2), 1},
		{"/streams/kitchen/runs?rule=alarm&status=pending&status=succeeded", "id", runs(6, 5, 4, 1), 1},
		{"/streams/kitchen/runs?status=dead_lettered", "id", runs(2), 1},
		{"/streams/kitchen/runs?held=true", "id", nil, 1},
		{"/streams/kitchen/runs?rule=other", "id", nil, 1},
		{"/streams/nothing/runs", "id", nil, 1},
		{"/streams/kitchen/dead-letters", "run_id", []any{"run-2", nil}, 1},
		{"/streams/kitchen/dead-letters?rule=alarm&limit=1", "run_id", []any{"run-2", nil}, 3},
		{"/streams/hall/dead-letters", "run_id", nil, 1},
		{"/rules", "name", []any{"a/b", "alarm"}, 1},
		{"/rules/alarm/history", "version", []any{2.0, 1.0}, 1},
		{"/rules/alarm/history?limit=1", "version", []any{2.0, 1.0}, 2},
		{"/streams/kitchen/rules", "rule", []any{"alarm"}, 1},
		{"/streams/nothing/rules", "rule", nil, 1},
	} {
		got, pages := list(t, h, test.path, test.member)
		if diff := cmp.Diff(test.want, got); diff != "" || pages != test.pages {
			t.Errorf("%s: %d pages, want %d (-want +got)\n%s", test.path, pages, test.pages, diff)
		}
	}
}

// A run includes its full checkpoint only on request. A rule returns its newest version,
// even if archived.
func TestRunsAndRules(t *testing.T) {
	h := startWithRuns(t)
	type run struct {
		Status     string
		Output     json.RawMessage
		Attempts   []map[string]any
		Checkpoint struct {
			Size    int
			Summary string
			State   map[string]string
		}
	}
	const path = "/streams/kitchen/runs/run-1"
	if r, _ := get[run](t, h, path); r.Status != "succeeded" || string(r.Output) != `{"ok":true}` || len(r.Attempts) != 1 ||
		r.Checkpoint.Size != 2009 || len(r.Checkpoint.Summary) > 600 || r.Checkpoint.State != nil {
		t.Errorf("got %+v, want a succeeded run with a checkpoint summary", r)
	}
	if r, _ := get[run](t, h, path+"?checkpoint=whole"); len(r.Checkpoint.State["at"]) != 2000 {
		t.Errorf("got %+v, want the full checkpoint", r)
	}
	type version struct {
		Rule       struct{ Name string }
		Version    int
		Archived   bool
		Provenance map[string]string
		Reason     *string
	}
	if v, _ := get[version](t, h, "/rules/alarm"); v.Rule.Name != "alarm" || v.Version != 2 || v.Archived || v.Provenance["by"] != "hand" || v.Reason != nil {
		t.Errorf("got %+v, want version 2 of alarm", v)
	}
	if v, _ := get[version](t, h, "/rules/gone"); !v.Archived || v.Reason == nil || *v.Reason != "not needed" {
		t.Errorf("got %+v, want an archived rule with its reason", v)
	}
	if v, _ := get[version](t, h, "/rules/a%2Fb"); v.Rule.Name != "a/b" {
		t.Errorf("got %+v, want rule a/b", v)
	}
	if streams, _ := get[[]string](t, h, "/watched-streams"); !slices.Equal(streams, []string{"hall", "kitchen"}) {
		t.Errorf("got watched streams %q, want hall and kitchen", streams)
	}
	type schedule struct {
		NextTick  time.Time            `json:"next_tick"`
		LastTicks map[string]time.Time `json:"last_ticks"`
	}
	if s, _ := get[[]schedule](t, h, "/schedules"); len(s) != 2 || len(s[0].LastTicks)+len(s[1].LastTicks) != 0 || time.Until(s[0].NextTick) > time.Hour {
		t.Errorf("got %+v, want two schedules without ticks", s)
	}
}

// The run in a command's outcome equals the stored run, including its timestamp.
func TestOutcomeMatchesStoredRun(t *testing.T) {
	h := startWithRuns(t)
	type run struct {
		Status    string
		UpdatedAt string `json:"updated_at"`
	}
	var result struct{ Outcome struct{ Run run } }
	a := h.do(t, http.MethodPost, commandsOf("kitchen"), jsonHeader, strings.NewReader(`{"command_id":"skip","command":{"type":"skip_run","run_id":"run-4"}}`))
	if err := json.Unmarshal(a.body, &result); a.status != http.StatusOK || err != nil {
		t.Fatalf("got %d %s, %v, want 200", a.status, a.body, err)
	}
	if stored, _ := get[run](t, h, "/streams/kitchen/runs/run-4"); result.Outcome.Run != stored || stored.Status != "skipped" {
		t.Errorf("got outcome %+v and stored run %+v, want the same skipped run", result.Outcome.Run, stored)
	}
}

// The rejection of an invalid query names the parameter.
func TestBadAutomationQueries(t *testing.T) {
	h := startWithRuns(t)
	for _, test := range []struct {
		path, at string // at is the query parameter; empty for an error in the path
		reason   string
	}{
		{"/streams/kitchen/runs?status=done", "status", "validation_failed"},
		{"/streams/kitchen/runs?status=", "status", "validation_failed"},
		{"/streams/kitchen/runs?limit=0", "limit", "validation_failed"},
		{"/streams/kitchen/runs?limit=1001", "limit", "validation_failed"},
		{"/streams/kitchen/runs?before=0", "before", "validation_failed"},
		{"/streams/kitchen/runs?before=9223372036854775808", "before", "validation_failed"},
		{"/streams/kitchen/runs?held=false", "held", "validation_failed"},
		{"/streams/kitchen/runs?rule=", "rule", "validation_failed"},
		{"/streams/kitchen/runs?rule=a&rule=b", "rule", "validation_failed"},
		{"/streams/kitchen/runs?scope=", "scope", "validation_failed"},
		{"/streams/kitchen/runs?after=1", "after", "validation_failed"},
		{"/streams/Kitchen/runs", "", "validation_failed"},
		{"/streams/Kitchen/rules", "", "validation_failed"},
		{"/streams/Kitchen/dead-letters", "", "validation_failed"},
		{"/streams/kitchen/runs/run-1?checkpoint=all", "checkpoint", "validation_failed"},
		{"/streams/kitchen/runs/run-7", "", "not_found"},
		{"/streams/nothing/runs/run-1", "", "not_found"},
		{"/streams/kitchen/dead-letters?status=pending", "status", "validation_failed"},
		{"/rules/alarm/history?before=x", "before", "validation_failed"},
		{"/rules/alarm/history?limit=101", "limit", "validation_failed"},
		{"/rules/none", "", "not_found"},
		{"/rules/none/history", "", "not_found"},
		{"/streams/kitchen/rules/alarm/explain", "seq", "validation_failed"},
		{"/streams/kitchen/rules/alarm/explain?seq=0", "seq", "validation_failed"},
	} {
		a := h.do(t, http.MethodGet, "/reflex/v1"+test.path, nil, nil)
		r := a.rejection(t)
		if r.Type != test.reason || test.at != "" && !slices.Equal(r.Errors[0].Loc, []string{"query", test.at}) {
			t.Errorf("%s: unexpected response %d %s", test.path, a.status, a.body)
		}
	}
}
