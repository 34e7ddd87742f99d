package compat

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"
)

// A job of the release keeps its status and its URL.
func TestReleasedJob(t *testing.T) {
	t.Parallel()
	released, current := programsAfterThirdRelease(t)
	current.data = released.data
	list := []string{"jobs", "list", "--json"}

	stop := released.serve(t)
	cronLine := released.run(t, "jobs", "add", "backup", "--every", "1d")
	hook := regexp.MustCompile(`/hooks/hook_\w+`).FindString(cronLine)
	released.request(t, http.MethodPost, hook+"/0", "")
	released.await(t, `"status": "ok"`, 1, list...)
	want := released.await(t, `"due"`, 1, list...)
	stop()

	current.serve(t)
	compareJSON(t, "jobs list", want, current.run(t, list...))
	current.request(t, http.MethodPost, hook+"/1", "")
	current.await(t, `"status": "failed"`, 1, list...)
}

// Each job keeps the result that the release has stored, although its last report is a start.
func TestReleasedJobResults(t *testing.T) {
	t.Parallel()
	released, current := programsAfterNinthRelease(t)
	current.data = released.data
	list := []string{"jobs", "list", "--json"}

	stop := released.serve(t)
	for name, reports := range map[string][]string{
		"recovered": {"/1", "/0", "/start"},
		"broken":    {"/0", "?status=fail", "/start"},
		"new":       {"/start"},
	} {
		cronLine := released.run(t, "jobs", "add", name, "--every", "1d")
		hook := regexp.MustCompile(`/hooks/hook_\w+`).FindString(cronLine)
		for _, report := range reports {
			released.request(t, http.MethodPost, hook+report, "")
		}
	}

	// The relay finds the results for this request, and stores them when it stops.
	results := released.get(t, "/admin/jobs/results")
	compareJSON(t, "/admin/jobs/results", `{"recovered": "ok", "broken": "failed", "new": ""}`, results)
	released.await(t, `"lag": 0`, 9, "rules", "list", "--json")
	want := released.run(t, list...)
	stop()

	current.serve(t)
	compareJSON(t, "/admin/jobs/results", results, current.get(t, "/admin/jobs/results"))
	compareJSON(t, "jobs list", want, current.run(t, list...))
}

// The current relay holds the runs for the ticks between a backup and the release's restore.
func TestReleasedHeldTicks(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSeventhRelease(t)

	stop := released.serve(t)
	released.applyRule(t, `schedules: [{name: pulse, every: 1s, catch_up: all, streams: [house]}]
rules: [{name: pump, streams: [house], when: {filter: {kind: on, types: [tick]}}, then: {action: worker}}]`)
	released.awaitUnheldRun(t)
	stop()

	backup := backUp(t, released)
	time.Sleep(time.Second) // a tick becomes due
	released.on(current.data).run(t, "restore", backup)
	restored := time.Now()

	// The relay falls back on the file's time, which would hide that it cannot read the content.
	check(t, os.Chtimes(filepath.Join(current.data, "held-ticks.json"), longAgo, longAgo))

	current.serve(t)
	runs := current.awaitUnheldRun(t)
	isNewAndHeld := func(r listedRun) bool { return r.Held && r.Created.After(restored) }
	if !slices.ContainsFunc(runs, isNewAndHeld) {
		t.Errorf("got %+v, want a held run that was created after %v", runs, restored)
	}
}

// longAgo is a modification time that no program writes.
var longAgo = time.Date(2001, time.January, 1, 0, 0, 0, 0, time.UTC)

type listedRun struct {
	Held    bool      `json:"held"`
	Created time.Time `json:"created_at"`
}

// awaitUnheldRun returns the runs of the stream "house" once a run is not held.
func (p *program) awaitUnheldRun(t *testing.T) []listedRun {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		var runs []listedRun
		check(t, json.Unmarshal([]byte(p.get(t, "/reflex/v1/streams/house/runs")), &runs))
		if slices.ContainsFunc(runs, func(r listedRun) bool { return !r.Held }) {
			return runs
		}
		if time.Now().After(deadline) {
			t.Fatalf("got %+v, want a run that is not held", runs)
		}
	}
}
