package compat

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"filippo.io/age"
)

func TestReleasedData(t *testing.T) {
	t.Parallel()
	released, _ := programs(t)
	released.populate(t)
	var access credentials
	if !released.isFirstRelease() {
		access = released.populateAccess(t)
	}

	dir := t.TempDir()
	export, keyFile := filepath.Join(dir, "streams.hearth"), filepath.Join(dir, "key.txt")
	released.run(t, "export", "notes,house", export)
	key, err := age.GenerateX25519Identity()
	check(t, err)
	check(t, os.WriteFile(keyFile, []byte(key.String()), 0o600))
	plain := backUp(t, released)
	encrypted := backUp(t, released, "--recipient", key.Recipient().String())
	folder := t.TempDir()
	check(t, os.CopyFS(folder, os.DirFS(released.data)))
	released.serve(t)

	for _, test := range []struct {
		name        string
		load        []string // nil opens the data folder
		automations bool
		secrets     bool
	}{
		{"data folder", nil, true, true},
		{"backup", []string{"restore", plain}, true, false},
		{"encrypted backup", []string{"restore", "--identity", keyFile, encrypted}, true, true},
		{"export", []string{"import", export}, false, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, current := programs(t)
			if test.load == nil {
				current.data = folder
			} else {
				current.run(t, test.load...)
			}
			current.run(t, "verify")
			current.serve(t)
			for _, path := range []string{"/v1/streams/notes/entries", "/v1/streams/house/entries"} {
				if current.get(t, path) != released.get(t, path) {
					t.Errorf("GET %s differs from the release", path)
				}
			}
			if test.secrets {
				for _, name := range []string{"identity.pem", "settings.json"} {
					if readFile(t, current.data, name) != readFile(t, released.data, name) {
						t.Errorf("%s differs from the release", name)
					}
				}
			}
			if !test.automations {
				return
			}
			for _, path := range []string{"rules", "schedules", "types", "streams/house/dead-letters"} {
				path = "/reflex/v1/" + path
				compareJSON(t, path, released.get(t, path), current.get(t, path))
			}

			// The release counted one of the two events that fire the rule for this door.
			current.run(t, "publish", "house", `{"type":"door.opened","door":"back"}`)
			current.await(t, `"fired_seq"`, 2, "runs", "list", "--stream", "house", "--json")

			if !released.isFirstRelease() {
				checkAccess(t, current, access)
			}
		})
	}
}

// The current program lists the streams, entries, settings, types, rules, runs and schedules as the release does.
func TestReleasedRecords(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	released.populate(t)
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	compareCommands(t, released, current, "streams", "streams notes", "streams house")

	released.serve(t)
	current.serve(t)
	const notes = "?space=default&name=notes"
	compareRoutes(t, released, current, "entries"+notes, "epochs"+notes, "settings")

	const events = "/reflex/v1/streams/house/events"
	compareJSON(t, events, released.get(t, events), current.get(t, events))

	run := regexp.MustCompile(`fir_\w+`).FindString(released.run(t, "runs", "list", "--json"))
	compareCommands(t, released, current,
		"types list", "rules list", "rules show door", "rules show door --history", "runs list", "runs show "+run, "schedules list")
}

// The current program lists the keys, hooks, alerts, channels, secrets and allowed addresses as the release does.
func TestReleasedAccess(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFirstRelease(t)
	released.populate(t)
	released.populateAccess(t)
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	compareCommands(t, released, current, "keys list --all", "hooks list")

	released.serve(t)
	current.serve(t)
	compareCommands(t, released, current, "keys list --all", "hooks list")
	compareRoutes(t, released, current, "alerts", "resources")
	if released.hasBlobs() {
		compareCommands(t, released, current, "alerts list", "channels list", "secrets list", "allowlist list")
	}
}

// A run of the release has no stored cause, and expires by the time of its firing.
func TestReleasedRunExpires(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	current.data = released.data
	const rule = "name: garage\nstreams: [house]\nwhen: {filter: {kind: on, types: [car]}}\nthen: {action: worker}\n"

	stop := released.serve(t)
	released.applyRule(t, rule)
	released.run(t, "publish", "house", `{"type":"car"}`)
	released.await(t, `"pending"`, 1, "runs", "list", "--stream", "house", "--json")
	stop()

	current.serve(t)
	current.applyRule(t, rule+"expires: 0.001\n")
	current.await(t, `"expired: `, 1, "runs", "list", "--json")
}

func (p *program) applyRule(t *testing.T, rule string) {
	t.Helper()
	dir := t.TempDir()
	writeFile(t, dir, "rule.yaml", rule)
	p.run(t, "rules", "apply", filepath.Join(dir, "rule.yaml"))
}

// checkAccess checks that the keys and the hook of populateAccess keep their effect.
func checkAccess(t *testing.T, p *program, c credentials) {
	t.Helper()
	const events = "/reflex/v1/streams/porch/events"
	for _, test := range []struct {
		name, key, method, path, body string
		want                          int
	}{
		{"read with the read key", c.readKey, http.MethodGet, events, "", http.StatusOK},
		{"write with the read key", c.readKey, http.MethodPost, events, `{"type": "note"}`, http.StatusForbidden},
		{"read with the revoked key", c.revokedKey, http.MethodGet, events, "", http.StatusUnauthorized},
		{"call the hook", "", http.MethodPost, c.hookPath, `{"kind": "bell.stuck"}`, http.StatusOK},
	} {
		if got := p.send(t, test.key, test.method, test.path, test.body).StatusCode; got != test.want {
			t.Errorf("%s: got status %d, want %d", test.name, got, test.want)
		}
	}
	p.await(t, `"type":"bell.stuck"`, 1, "follow", "porch", "--once")
}

// backUp makes a backup in a new folder and returns the path of its file.
func backUp(t *testing.T, p *program, flags ...string) string {
	t.Helper()
	dir := t.TempDir()
	p.run(t, append([]string{"backup", dir}, flags...)...)
	files, err := filepath.Glob(filepath.Join(dir, "*.backup*"))
	if err != nil || len(files) != 1 {
		t.Fatalf("got backups %q (%v), want one", files, err)
	}
	return files[0]
}

// A migration cannot be undone, so a command that changes nothing must not cause one.
func TestReadingKeepsTheSchema(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	stop := released.serve(t)
	stop()

	current.data = released.data
	current.run(t, "keys", "list")
	current.run(t, "hooks", "list")
	if current.command(t, "keys", "revoke", "unknown").Run() == nil {
		t.Error("revoking an unknown key succeeded")
	}
	released.run(t, "verify")
}

// A state that began under the release ends under the current program, and a disabled rule keeps its backlog.
func TestReleasedState(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSixthRelease(t)
	current.data = released.data

	stop := released.serve(t)
	released.applyRule(t, `name: door
streams: [house]
when:
  filter: {kind: on, types: [door]}
  pattern: {kind: state, is: {kind: where, field: open, op: eq, value: true}, fire: both}
then: {action: worker}`)
	released.run(t, "publish", "house", `{"type":"door","open":true}`)
	runs := released.await(t, `"active": true`, 1, "runs", "list", "--json")
	released.run(t, "rules", "disable", "door")
	released.run(t, "publish", "house", `{"type":"door","open":false}`)

	const rule = `{"space": "default", "name": "door"}`
	backlog := released.request(t, http.MethodPost, "/admin/rules/backlog", rule)
	stop()

	current.serve(t)
	compareJSON(t, "runs list", runs, current.run(t, "runs", "list", "--json"))
	compareJSON(t, "/admin/rules/backlog", backlog, current.request(t, http.MethodPost, "/admin/rules/backlog", rule))
	current.run(t, "rules", "enable", "door")
	current.await(t, `"active": false`, 1, "runs", "list", "--json")

	// The command uses the route that skips a backlog.
	current.run(t, "rules", "disable", "door")
	current.run(t, "publish", "house", `{"type":"door","open":true}`)
	current.run(t, "rules", "enable", "door", "--from-now")
	current.await(t, `"lag": 0`, 1, "rules", "list", "--json")
	current.await(t, `"active": true`, 1, "runs", "list", "--json")
}

// The rules keep each value, member and firing that the release has remembered, also through a backup.
// Since release 0.12, the older items of such a list are stored in pages of 64.
func TestReleasedRememberedValues(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	const remembered = 150 // two pages and a rest

	stop := released.serve(t)
	released.run(t, "rules", "apply", "testdata/remembering.yaml")
	released.publishNumbers(t, remembered)
	released.wantFirings(t, map[string]int{"dedupe": remembered, "throttle": remembered})
	stop()

	restored := current.on(t.TempDir())
	restored.run(t, "restore", backUp(t, released))

	for _, p := range []*program{current.on(released.data), restored} {
		p.serve(t)
		p.publishNumbers(t, remembered+1)
		p.wantFirings(t, map[string]int{"dedupe": remembered + 1, "throttle": remembered + 1, "count": 1})
	}
}

// publishNumbers publishes events with the numbers from 0 to n-1 to the stream "house".
func (p *program) publishNumbers(t *testing.T, n int) {
	t.Helper()
	var events strings.Builder
	for i := range n {
		fmt.Fprintf(&events, `{"type":"number","n":%d}`+"\n", i)
	}

	publish := p.command(t, "publish", "house", "-")
	publish.Stdin = strings.NewReader(events.String())
	check(t, publish.Run())
}

// wantFirings waits for the rules of testdata/remembering.yaml, and checks how often each has fired.
func (p *program) wantFirings(t *testing.T, want map[string]int) {
	t.Helper()
	p.await(t, `"lag": 0`, 3, "rules", "list", "--json")

	got := map[string]int{}
	for line := range strings.Lines(p.run(t, "follow", "house", "--once")) {
		var envelope struct{ Event struct{ Type, Rule string } }
		check(t, json.Unmarshal([]byte(line), &envelope))
		if envelope.Event.Type == "rule_fired" {
			got[envelope.Event.Rule]++
		}
	}
	if !maps.Equal(got, want) {
		t.Fatalf("got the firings %v, want %v", got, want)
	}
}

// A device's last address and its refused request survive the upgrade.
func TestReleasedAddressesAndRefusals(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSeventhRelease(t)
	current.data = released.data

	stop := released.serve(t)
	key := field(t, released.run(t, "keys", "add", "tablet", "--json"), "key")
	released.send(t, key, http.MethodGet, "/v1/streams/missing/entries", "")
	refusals := released.await(t, `"path": "/v1/streams/missing/entries"`, 1, "refusals", "--json")
	stop()
	keys := released.await(t, `"address": "127.0.0.1"`, 1, "keys", "list", "--json")

	compare := func() {
		t.Helper()
		compareJSON(t, "keys list", keys, current.run(t, "keys", "list", "--json"))
		compareJSON(t, "refusals", refusals, current.run(t, "refusals", "--json"), "title", "cause", "advice", "details")
	}
	compare()
	current.serve(t)
	compare()
}

// A refusal keeps its mark for a cursor at position 0, which the position alone does not show.
func TestReleasedRefusalWithCursor(t *testing.T) {
	t.Parallel()
	released, current := programsAfterNinthRelease(t)
	current.data = released.data

	stop := released.serve(t)
	cursor := "0." + strings.Repeat("a", 32) + "." + strings.Repeat("b", 64)
	released.send(t, "", http.MethodGet, "/v1/streams/lost/entries?after="+cursor, "")
	released.await(t, `"stream": "lost"`, 1, "refusals", "--json")
	want := released.get(t, "/admin/refusals")
	if !strings.Contains(want, `"has_cursor":true`) {
		t.Fatalf("got %s, want a refusal with a cursor", want)
	}
	stop()

	current.serve(t)
	compareJSON(t, "/admin/refusals", want, current.get(t, "/admin/refusals"))
}
