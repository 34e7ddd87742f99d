package compat

import (
	"bufio"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestCommandsAndFlags(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	commands := "window,serve,streams,publish,follow,mcp,status,verify," +
		"backup,restore,export,import,find,version,types list,types show,types add,types drop," +
		"rules apply,rules list,rules show,rules test,rules explain,rules on,rules off," +
		"rules archive,rules replay,rules letters,rules acknowledge,runs list,runs show," +
		"runs retry,runs skip,runs cancel,schedules apply,schedules list,schedules drop"
	if !released.isFirstRelease() {
		commands += ",sync,history,pair,ca,link,keys list,keys add,keys revoke,hooks list,hooks add,hooks delete," +
			"types delete,rules enable,rules disable,rules dead-letters,schedules delete"
	}
	if released.hasBlobs() {
		commands += ",cleanup,erase,takeover,keys admin,alerts list,alerts dismiss," +
			"channels list,channels add,channels test,channels delete," +
			"secrets list,secrets add,secrets delete,allowlist list,allowlist add,allowlist delete"
	}

	options := regexp.MustCompile(`(?m)^ {6}--[a-z\[\]-]+|\$HEARTH_\w+`)
	for command := range strings.SplitSeq(commands, ",") {
		args := append(strings.Fields(command), "--help")
		got := options.FindAllString(current.run(t, args...), -1)
		for _, option := range options.FindAllString(released.run(t, args...), -1) {
			if !slices.Contains(got, option) {
				t.Errorf("hearth %s lost %s", command, strings.TrimSpace(option))
			}
		}
	}
}

func TestJSONOutput(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	released.populate(t)
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	compareCommands := func(commands ...string) {
		t.Helper()
		for _, command := range commands {
			args := append(strings.Fields(command), "--json")
			compareJSON(t, command, released.run(t, args...), current.run(t, args...))
		}
	}
	offline := []string{"streams", "streams notes", "streams house", "verify", "backup"}
	compareCommands(offline...)

	released.serve(t)
	current.serve(t)
	run := regexp.MustCompile(`fir_\w+`).FindString(released.run(t, "runs", "list", "--json"))
	compareCommands(offline...)
	const notes, house = "?space=default&name=notes", "?space=default&name=house"
	stream := released.get(t, "/admin/stream"+notes)
	cursor := "3." + field(t, stream, "identity") + "." + field(t, stream, "link")
	for _, route := range []string{
		"overview", "streams", "stream" + notes, "entries" + notes, "epochs" + notes,
		"events" + house, "refusals", "backups", "settings", "rules", "runs" + house,
		"run" + house + "&id=" + run, "deadletters", "schedules", "rule?space=default&name=door",
		"chain" + house + "&position=2", "check" + notes + "&cursor=" + cursor, "neighbourhood",
	} {
		route = "/admin/" + route
		compareJSON(t, route, released.get(t, route), current.get(t, route))
	}
	if entry := "/admin/entry" + notes + "&position=1"; current.get(t, entry) != released.get(t, entry) {
		t.Errorf("%s differs from the release", entry)
	}
	compareJSON(t, "/admin/changes", firstChange(t, released), firstChange(t, current))
	ask := "/admin/ask?address=" + released.address()
	compareJSON(t, "/admin/ask", released.get(t, ask), current.get(t, ask), "detail")

	// An export contains the time, so the release imports it instead of comparing bytes.
	dir := t.TempDir()
	writeFile(t, dir, "notes.hearth", current.get(t, "/admin/export?space=default&names=notes"))
	imported := released.on(t.TempDir())
	imported.run(t, "import", filepath.Join(dir, "notes.hearth"))
	compareJSON(t, "streams notes", released.run(t, "streams", "notes", "--json"), imported.run(t, "streams", "notes", "--json"))

	compareCommands("status", "types list", "rules list", "rules show door", "rules show door --history",
		"rules test testdata/rules.yaml", "rules explain door 4", "rules letters",
		"rules apply testdata/rules.yaml", "runs list", "runs show "+run, "schedules list",
		`publish house {"type":"light.on"} --id light-1`)
}

// firstChange returns the first line of /admin/changes, which never ends.
func firstChange(t *testing.T, p *program) string {
	t.Helper()
	resp := p.send(t, p.token, http.MethodGet, "/admin/changes", "")
	defer resp.Body.Close()
	line, err := bufio.NewReader(resp.Body).ReadString('\n')
	check(t, err)
	return line
}

// TestAccessOutput covers the output about keys, hooks, alerts and sharing.
func TestAccessOutput(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFirstRelease(t)
	released.populate(t)
	released.populateAccess(t)
	released.run(t, "ca")
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	compareCommand := func(command string, varying ...string) {
		t.Helper()
		args := append(strings.Fields(command), "--json")
		compareJSON(t, command, released.run(t, args...), current.run(t, args...), varying...)
	}
	compareRoute := func(route string, varying ...string) {
		t.Helper()
		route = "/admin/" + route
		compareJSON(t, route, released.get(t, route), current.get(t, route), varying...)
	}

	compareCommand("keys list --all")
	compareCommand("hooks list")

	released.serve(t, "--share")
	current.serve(t, "--share")
	compareCommand("keys list --all")
	compareCommand("hooks list")
	compareCommand("rules dead-letters")
	compareRoute("keys")
	compareRoute("hooks")
	compareRoute("alerts")
	compareRoute("resources")
	compareRoute("settings")
	compareRoute("sharing", "url", "page_url")
	if released.hasBlobs() {
		compareCommand("alerts list")
		compareCommand("channels list")
		compareCommand("secrets list")
		compareCommand("allowlist list")
	}

	compareCommand("keys add tablet --space family --expires 1d --rate 60", "id", "key", "created", "expires")
	compareCommand("hooks add job --stream home --id-header Job-Id", "url", "local_url", "created", "notes")
	compareCommand("pair --access read", "id", "code", "expires", "url")
	pairing := func(p *program) string {
		id := field(t, p.run(t, "pair", "--json"), "id")
		return p.get(t, "/admin/pairing?id="+id)
	}
	compareJSON(t, "/admin/pairing", pairing(released), pairing(current), "id", "code", "expires")
}

// TestProcessOutput covers the lists that each process fills by itself.
func TestProcessOutput(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	for _, p := range []*program{released, current} {
		p.serve(t, "--log-level", "info")
		p.request(t, http.MethodPost, "/v1/streams/notes/entries", "\xa2\x00\x01\x01\x81\x45hello")
		p.send(t, "", http.MethodGet, "/v1/streams/missing/entries", "")
		p.run(t, "rules", "apply", "testdata/alert.yaml")
		p.run(t, "publish", "porch", `{"type":"bell.rang"}`)
		p.await(t, `"run_succeeded"`, 1, "follow", "porch", "--once")
	}

	for _, route := range []string{"/admin/activity", "/admin/log", "/admin/refusals", "/admin/notices"} {
		wantMembers(t, route, released.get(t, route), current.get(t, route))
	}
}

// A command works with a relay of the other version, as during an upgrade.
func TestCommandsAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, other *program) {
		relay.serve(t)
		other.data = relay.data

		other.run(t, "keys", "add", "tablet")
		other.run(t, "hooks", "add", "bell", "--stream", "porch")
		relay.await(t, `"name": "tablet"`, 1, "keys", "list", "--json")
		relay.await(t, `"name": "bell"`, 1, "hooks", "list", "--json")

		other.run(t, "keys", "revoke", "tablet")
		other.run(t, "hooks", "delete", "bell")
		relay.await(t, `"name"`, 0, "keys", "list", "--json")
		relay.await(t, `"name"`, 0, "hooks", "list", "--json")

		other.run(t, "verify")
		backUp(t, other)
	})
}
