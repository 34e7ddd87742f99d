package compat

import (
	"bufio"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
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
	released, current := programsOfNewestRelease(t)
	const commands = "window,serve,streams,publish,follow,append,read,mcp,status,refusals,verify,version," +
		"backup,restore,export,import,erase,takeover,find,pair,ca,link,sync,history,cleanup," +
		"keys list,keys add,keys admin,keys alert,keys revoke,hooks list,hooks add,hooks delete," +
		"types list,types show,types add,types delete,schedules apply,schedules list,schedules delete," +
		"rules apply,rules list,rules show,rules test,rules explain,rules enable,rules disable," +
		"rules archive,rules replay,rules dead-letters,rules acknowledge," +
		"runs list,runs show,runs retry,runs skip,runs cancel,jobs list,jobs add,jobs edit,jobs delete," +
		"alerts list,alerts dismiss,channels list,channels add,channels test,channels delete," +
		"secrets list,secrets add,secrets delete,allowlist list,allowlist add,allowlist delete," +
		"phones list,phones add,phones password,phones revoke," +
		"recovery show,recovery create,recovery add,recovery confirm,recovery decline"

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

// compareCommand compares the JSON output of a command, whose arguments are separated by spaces.
func compareCommand(t *testing.T, released, current *program, command string, varying ...string) {
	t.Helper()
	args := append(strings.Fields(command), "--json")
	compareJSON(t, command, released.run(t, args...), current.run(t, args...), varying...)
}

func compareCommands(t *testing.T, released, current *program, commands ...string) {
	t.Helper()
	for _, command := range commands {
		compareCommand(t, released, current, command)
	}
}

// compareRoutes compares the answers of routes below /admin.
func compareRoutes(t *testing.T, released, current *program, routes ...string) {
	t.Helper()
	for _, route := range routes {
		route = "/admin/" + route
		compareJSON(t, route, released.get(t, route), current.get(t, route))
	}
}

// TestJSONOutput covers the output that TestReleasedRecords leaves out.
func TestJSONOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	released.populate(t)
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))

	// The status says that a data folder is a copy, so both programs get a copy.
	released.data = t.TempDir()
	check(t, os.CopyFS(released.data, os.DirFS(current.data)))
	compareCommands(t, released, current, "verify", "backup")

	released.serve(t)
	current.serve(t)
	run := regexp.MustCompile(`fir_\w+`).FindString(released.run(t, "runs", "list", "--json"))
	compareCommands(t, released, current, "streams", "streams notes", "streams house", "verify", "backup")
	const notes, house = "?space=default&name=notes", "?space=default&name=house"
	stream := released.get(t, "/admin/stream"+notes)
	cursor := "3." + field(t, stream, "identity") + "." + field(t, stream, "link")
	compareRoutes(t, released, current,
		"overview", "streams", "stream"+notes, "events"+house, "refusals", "backups", "rules", "runs"+house,
		"run"+house+"&id="+run, "deadletters", "schedules", "rule?space=default&name=door",
		"chain"+house+"&position=2", "check"+notes+"&cursor="+cursor, "neighbourhood")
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

	compareCommands(t, released, current,
		"status", "rules test testdata/rules.yaml", "rules explain door 4", "rules dead-letters",
		"rules apply testdata/rules.yaml", `publish house {"type":"light.on"} --id light-1`,
		"rules", "runs", "schedules", "types")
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

// TestAccessOutput covers the output about sharing, and about new keys, hooks and pairing codes.
func TestAccessOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	released.populate(t)
	released.populateAccess(t)
	released.run(t, "ca")
	check(t, os.CopyFS(current.data, os.DirFS(released.data)))

	released.serve(t, "--share")
	current.serve(t, "--share")
	compareCommand(t, released, current, "rules dead-letters")
	compareRoutes(t, released, current, "keys", "hooks", "settings")
	const sharing = "/admin/sharing"
	compareJSON(t, sharing, released.get(t, sharing), current.get(t, sharing), "url", "page_url")

	compareCommand(t, released, current, "keys add tablet --space family --expires 1d --rate 60", "id", "key", "created", "expires")
	compareCommand(t, released, current, "hooks add job --stream home --id-header Job-Id", "url", "local_url", "created", "notes")
	compareCommand(t, released, current, "pair --access read", "id", "code", "short_code", "expires", "url")
	pairing := func(p *program) string {
		id := field(t, p.run(t, "pair", "--json"), "id")
		return p.get(t, "/admin/pairing?id="+id)
	}
	compareJSON(t, "/admin/pairing", pairing(released), pairing(current), "id", "code", "short_code", "expires")
}

// TestStateOutput covers the output about an active state, a backlog and a schedule's next tick.
func TestStateOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	want := stateOutput(t, released)
	got := stateOutput(t, current)
	for name := range want {
		wantMembers(t, name, want[name], got[name])
	}
}

// stateOutput returns the JSON output of commands and routes by their names.
func stateOutput(t *testing.T, p *program) map[string]string {
	t.Helper()
	const house = "?space=default&name=house"
	output := map[string]string{}
	rule, err := json.Marshal(map[string]string{"text": readFile(t, "testdata", "state.json")})
	check(t, err)

	p.serve(t)
	p.run(t, "rules", "apply", "testdata/state.json")
	p.request(t, http.MethodPost, "/reflex/v1/streams/house/events", `{"events": [{"type": "window", "open": true}]}`)
	p.await(t, `"run_succeeded"`, 1, "follow", "house", "--once")
	output["rules list"] = p.await(t, `"lag": 0`, 1, "rules", "list", "--json")
	output["/admin/rules"] = p.get(t, "/admin/rules")
	output["/admin/tryrule"] = p.request(t, http.MethodPost, "/admin/tryrule"+house, string(rule))
	output["/admin/erased/preview"] = p.get(t, "/admin/erased/preview"+house)

	p.run(t, "rules", "disable", "window")
	p.run(t, "publish", "house", `{"type":"window","open":false}`)
	output["rules apply"] = p.run(t, "rules", "apply", "testdata/state.json", "--json")
	output["schedules apply"] = p.run(t, "schedules", "apply", "testdata/rules.yaml", "--json")
	return output
}

// TestDryRunOutput covers the counts of a dry run, with a test that no event passes.
func TestDryRunOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	current.data = released.data
	dryRun := []string{"rules", "test", "testdata/state.json", "--json"}

	stop := released.serve(t)
	released.run(t, "publish", "house", `{"type":"window","open":false}`)
	released.run(t, "publish", "house", `{"type":"window"}`)
	want := released.await(t, `"unmatched"`, 1, dryRun...)
	stop()

	current.serve(t)
	compareJSON(t, "rules test", want, current.run(t, dryRun...), "warnings")
}

// TestProtectionOutput covers the output about a folder's protection, repair and undo. Each
// program creates its own data, because a backup folder belongs to one data folder.
func TestProtectionOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	want := protectionOutput(t, released)
	got := protectionOutput(t, current)
	for name := range want {
		wantMembers(t, name, want[name], got[name])
	}
}

// protectionOutput returns the JSON output of commands and routes by their names.
func protectionOutput(t *testing.T, p *program) map[string]string {
	t.Helper()
	output := map[string]string{}
	command := func(name string, args ...string) {
		t.Helper()
		output[name] = p.run(t, slices.Concat(strings.Fields(name), args, []string{"--json"})...)
	}
	post := func(route, body string) {
		t.Helper()
		output[route] = p.request(t, http.MethodPost, route, body)
	}
	dir, backups := t.TempDir(), t.TempDir()
	file := filepath.Join(t.TempDir(), "recovery.txt")
	const notes = `{"space": "default", "name": "notes"}`

	p.serve(t)
	writeFile(t, dir, "photo.jpg", photo())
	p.join(t, dir)
	command("recovery show")
	command("recovery create", file, "--backups-only")
	command("backup", backups, "--every", "24h", "--keep-weekly", "4", "--keep-monthly", "12", "--incremental")
	command("status")
	output["/admin/protection"] = p.get(t, "/admin/protection?recheck=true")
	output["/admin/backups"] = p.get(t, "/admin/backups")
	post("/admin/backups/others", "{}")
	post("/admin/blobs/protected", notes)
	command("recovery add", file)

	// The relay loses the photo's blobs, and keeps the small files that mark its store.
	blobs := filepath.Join(p.data, "blobs")
	for name, size := range folderSizes(t, blobs) {
		if size > photoSize/10 {
			check(t, os.Remove(filepath.Join(blobs, name)))
		}
	}

	writeFile(t, dir, "photo.jpg", photo())
	p.run(t, "sync", dir, "--once")
	command("verify --repair")
	post("/admin/blobs/repair", "{}")
	command("history --undo 2", dir)
	return output
}

// TestProcessOutput covers the lists that each process fills by itself.
func TestProcessOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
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

// Both versions replace a list's element with its index in the header Hearth-Known.
func TestKnownElements(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	for _, p := range []*program{released, current} {
		p.serve(t)
		p.run(t, "append", "list", "buy milk")
		p.send(t, "", http.MethodGet, "/v1/streams/missing/entries", "")
		p.await(t, `"stream": "missing"`, 1, "refusals", "--json")

		// The relay's own stream can change between two requests.
		for _, route := range []string{"/admin/streams?after_space=default&after_name=_relay&limit=1", "/admin/refusals"} {
			var list []json.RawMessage
			check(t, json.Unmarshal([]byte(p.get(t, route)), &list))
			sum := sha256.Sum256(list[0])

			req, err := http.NewRequest(http.MethodGet, p.url+route, http.NoBody)
			check(t, err)
			req.Header.Set("Authorization", "Bearer "+p.token)
			req.Header.Set("Hearth-Known", "AAAAAAAA"+base64.RawURLEncoding.EncodeToString(sum[:6]))

			resp, err := http.DefaultClient.Do(req)
			check(t, err)
			err = json.NewDecoder(resp.Body).Decode(&list)
			resp.Body.Close()
			check(t, err)
			if string(list[0]) != "1" {
				t.Errorf("%s of %s: got %s, want the index 1", route, filepath.Base(p.build), list[0])
			}
		}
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

// The commands that protect a folder work with a relay of the other version.
func TestProtectionAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, other *program) {
		dir := t.TempDir()
		file := filepath.Join(t.TempDir(), "recovery.txt")
		files := map[string]string{"photo.jpg": photo()}

		relay.serve(t)
		other.data = relay.data
		writeTree(t, dir, files)
		other.join(t, dir)

		other.run(t, "recovery", "create", file)
		other.run(t, "backup", t.TempDir(), "--incremental", "--reread")
		other.run(t, "verify", "--repair")
		relay.wantRecovery(t, file, "notes", files)
	})
}
