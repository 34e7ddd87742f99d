package main

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/testutil/porttest"
	"hearth/internal/testutil/waittest"
)

// The commands do not send a request for each stream, and show only their own space.
func TestRunsOfManyStreams(t *testing.T) {
	folder := t.TempDir()
	srv, err := server.Start(t.Context(), apptest.Settings(folder, config.File{Port: new(porttest.Reserve(t))}), server.Options{Logger: apptest.DiscardLogger()})
	check(t, err)
	t.Cleanup(func() { srv.Close() })

	run := func(folder, args string) string {
		t.Helper()
		out, code := runInFolder(folder, args)
		if code != exitOK {
			t.Fatalf("%s: exit code %d: %s", args, code, out)
		}
		return out
	}

	// Each event causes a run that fails. All runs have the same ID.
	t.Chdir(t.TempDir())
	const rule = `{"name": "broken", "streams": ["%s"], "when": {"filter": {"kind": "on", "types": ["reading"]}},
		"then": {"action": "publish", "params": {"event": {"type": "seen", "value": "{{ event.value }}"}}}}`
	fill := func(space string, streams ...string) {
		for _, stream := range streams {
			run(folder, "publish "+stream+` {"type":"start"} --space `+space)
			run(folder, "publish "+stream+` {"type":"start"} --space `+space)
		}
		check(t, os.WriteFile("rule.json", fmt.Appendf(nil, rule, strings.Join(streams, `", "`)), 0o600))
		run(folder, "rules apply rule.json --space "+space)

		for _, stream := range streams {
			run(folder, "publish "+stream+` {"type":"reading"} --space `+space)
			waittest.Eventually(t, 10*time.Millisecond, "a dead letter", func() bool {
				return strings.Contains(run(folder, "rules dead-letters --stream "+stream+" --space "+space), "fir_")
			})
		}
	}
	fill("default", "room-c", "room-a", "room-e", "room-b", "room-d")
	fill("other", "room-0")

	var requests atomic.Int64
	proxied, _ := behindProxy(t, folder, func(relay http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/reflex/") {
				requests.Add(1)
			}
			relay.ServeHTTP(w, r)
		})
	})

	id := regexp.MustCompile(`fir_\w+`).FindString(run(folder, "runs list --stream room-b"))
	onlyID := regexp.MustCompile(`fir_\w+`).FindString(run(folder, "runs list --space other"))
	newestFirst := []string{"room-d", "room-b", "room-e", "room-a", "room-c"}
	for _, c := range []struct {
		args     string
		streams  []string
		requests int64
	}{
		{"runs list", newestFirst, 1},
		{"runs list --json --rule broken", newestFirst, 1},
		{"runs list --limit 2", newestFirst[:2], 1},
		{"runs list --stream room-a", []string{"room-a"}, 1},
		{"runs list --space other", []string{"room-0"}, 1},
		{"rules dead-letters", newestFirst, 1},
		{"rules dead-letters --json --stream room-a", []string{"room-a"}, 1},
		{"rules dead-letters --space other", []string{"room-0"}, 1},
		{"runs show " + onlyID + " --space other", []string{"room-0"}, 2},
		{"runs show " + id + " --json --stream room-e", []string{"room-e"}, 1},
	} {
		requests.Store(0)
		streams := regexp.MustCompile(`room-\w`).FindAllString(run(proxied, c.args), -1)
		if !slices.Equal(streams, c.streams) || requests.Load() != c.requests {
			t.Errorf("%s: got %q in %d requests, want %q in %d", c.args, streams, requests.Load(), c.streams, c.requests)
		}
	}

	// A guess could repeat the action of another stream.
	for _, command := range []string{"show", "retry", "skip", "cancel"} {
		if out, code := runInFolder(folder, "runs "+command+" "+id); code == exitOK || !strings.Contains(out, "--stream") {
			t.Errorf("runs %s with an ambiguous ID: exit code %d: %s", command, code, out)
		}
	}
}
