package compat

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/mounttest"
)

func TestCommandsAndFlags(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	const commands = "window,serve,streams,publish,follow,append,read,mcp,status,refusals,verify,version," +
		"backup,restore,export,import,erase,takeover,find,pair,ca,link,sync,history,cleanup," +
		"keys list,keys add,keys admin,keys alert,keys dismiss,keys revoke,hooks list,hooks add,hooks delete," +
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
	compareCommands(t, released, current, "streams", "streams notes", "streams house", "verify", "backup")

	// An export contains the time, so the release imports it instead of comparing bytes.
	dir := t.TempDir()
	current.run(t, "export", "notes", filepath.Join(dir, "notes.hearth"))
	imported := released.on(t.TempDir())
	imported.run(t, "import", filepath.Join(dir, "notes.hearth"))
	compareJSON(t, "streams notes", released.run(t, "streams", "notes", "--json"), imported.run(t, "streams", "notes", "--json"))

	// A hint names the data folder.
	status := strings.ReplaceAll(released.run(t, "status", "--json"), released.data, current.data)
	compareJSON(t, "status", status, current.run(t, "status", "--json"))

	compareCommands(t, released, current,
		"rules test testdata/rules.yaml", "rules explain door 4", "rules dead-letters",
		"rules apply testdata/rules.yaml", `publish house {"type":"light.on"} --id light-1`,
		"rules", "runs", "schedules", "types")
}

// TestAccessOutput covers the output about new keys, hooks and pairing codes.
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

	compareCommand(t, released, current, "keys add tablet --space family --expires 1d --rate 60", "id", "key", "created", "expires")
	compareCommand(t, released, current, "hooks add job --stream home --id-header Job-Id", "url", "local_url", "created", "notes")
	compareCommand(t, released, current, "pair --access read", "id", "code", "short_code", "expires", "url")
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

// stateOutput returns the JSON output of commands by their names.
func stateOutput(t *testing.T, p *program) map[string]string {
	t.Helper()
	output := map[string]string{}

	p.serve(t)
	p.run(t, "rules", "apply", "testdata/state.json")
	p.request(t, http.MethodPost, "/reflex/v1/streams/house/events", `{"events": [{"type": "window", "open": true}]}`)
	p.await(t, `"run_succeeded"`, 1, "follow", "house", "--once")
	output["rules list"] = p.await(t, `"lag": 0`, 1, "rules", "list", "--json")

	p.run(t, "rules", "disable", "window")
	p.run(t, "publish", "house", `{"type":"window","open":false}`)
	output["rules apply"] = p.run(t, "rules", "apply", "testdata/state.json", "--json")
	output["schedules apply"] = p.run(t, "schedules", "apply", "testdata/rules.yaml", "--json")
	return output
}

// TestApplyOutput covers the defaults that a new rule gets, and the backlog that an enabled rule skips.
func TestApplyOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	dir := t.TempDir()
	writeFile(t, dir, "enabled.yaml", readFile(t, "testdata", "alert.yaml")+"enabled: true\n")

	apply := func(p *program) (created, enabled string) {
		p.serve(t)
		created = p.run(t, "rules", "apply", "testdata/rules.yaml", "--json") // its absence gets a default

		p.run(t, "rules", "apply", "testdata/alert.yaml")
		p.run(t, "rules", "disable", "ring")
		p.run(t, "publish", "porch", `{"type":"bell.rang"}`)
		enabled = p.run(t, "rules", "apply", filepath.Join(dir, "enabled.yaml"), "--json")
		return created, enabled
	}

	wantCreated, wantEnabled := apply(released)
	if !strings.Contains(wantCreated, `"defaults"`) || !strings.Contains(wantEnabled, `"skips_waiting"`) {
		t.Fatalf("got %s and %s, want defaults and a skipped backlog", wantCreated, wantEnabled)
	}

	created, enabled := apply(current)
	wantMembers(t, "rules apply of a new rule", wantCreated, created)
	wantMembers(t, "rules apply of an enabled rule", wantEnabled, enabled)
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

// protectionOutput returns the JSON output of commands by their names.
func protectionOutput(t *testing.T, p *program) map[string]string {
	t.Helper()
	output := map[string]string{}
	command := func(name string, args ...string) {
		t.Helper()
		output[name] = p.run(t, slices.Concat(strings.Fields(name), args, []string{"--json"})...)
	}
	dir, backups := t.TempDir(), mounttest.OtherDisk(t)
	file := filepath.Join(t.TempDir(), "recovery.txt")

	p.serve(t)
	writeFile(t, dir, "photo.jpg", photo())
	p.join(t, dir)
	command("recovery show")
	command("recovery create", file, "--backups-only")
	command("backup", backups, "--every", "24h", "--keep-weekly", "4", "--keep-monthly", "12", "--incremental")
	command("status")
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
	command("history --undo 2", dir)
	return output
}
