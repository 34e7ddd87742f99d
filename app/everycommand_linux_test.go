package main

import (
	"bufio"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/link"
	"hearth/relay/console"
)

// effect says what a command does to the data in its folder.
type effect int

const (
	reads    effect = iota // or changes only this computer's folders and phones
	changes                // fails on leftover data
	recovers               // works on leftover data, with a note
	refused                // works on no copy
)

// trial is a command line for a copy of the data folder of [newOriginals].
type trial struct {
	effect effect
	line   string
	may    string // matches the parts of the originals that the command may change
}

// The documented exceptions.
const (
	addsBackup    = `^added backups/(copy-|backup-blobs/)`
	claimsBackups = `^changed backups/hearth-(owner|backups)\.json$`
	revokesKey    = `^changed table access_key$`
)

// trials runs in this order on the started copy, so a deletion follows the commands that need its object.
var trials = []trial{
	{effect: refused, line: "window"}, // the test's program has none
	{effect: recovers, line: "serve --port 0"},
	{effect: reads, line: "version"},
	{effect: reads, line: "find --timeout 100ms"},
	{effect: reads, line: "status"},
	{effect: reads, line: "status --dismiss-stopped"},
	{effect: changes, line: "status --accept-identity"},
	{effect: refused, line: "pair --json"}, // no copy is shared
	{effect: changes, line: "ca"},
	{effect: reads, line: "link --listen 127.0.0.1:0"},
	{effect: reads, line: "link --print-key"},
	{effect: reads, line: "keys list"},
	{effect: changes, line: "keys add tablet"},
	{effect: changes, line: "keys alert $device --off"},
	{effect: changes, line: "keys admin $device --off"},
	{effect: changes, line: "keys revoke phone"},

	{effect: reads, line: "streams"},
	{effect: changes, line: "append log more --epoch 9 --raise-epoch"},
	{effect: reads, line: "read log"},
	{effect: changes, line: `publish house {"type":"ring"}`},
	{effect: reads, line: "follow house --once"},
	{effect: reads, line: "types list"},
	{effect: reads, line: "types show ring"},
	{effect: changes, line: "types add knock $files/schema.json"},
	{effect: changes, line: "types delete ring"},
	{effect: changes, line: "types drop knock"},
	{effect: recovers, line: "export log $new"},
	{effect: changes, line: "import $files/other.hearth"},
	{effect: changes, line: "erase log --yes"},
	{effect: changes, line: "erase junk --release"},
	{effect: reads, line: "mcp"},

	{effect: reads, line: "alerts list"},
	{effect: changes, line: "alerts dismiss --all"},
	{effect: reads, line: "channels list"},
	{effect: changes, line: "channels add tablet http://127.0.0.1:1/tablet"},
	{effect: refused, line: "channels test pager"}, // its server is down
	{effect: changes, line: "channels delete pager --force"},
	{effect: reads, line: "jobs list"},
	{effect: changes, line: "jobs add weekly --every 7d"},
	{effect: changes, line: "jobs delete nightly"},
	{effect: reads, line: "hooks list"},
	{effect: changes, line: "hooks add gate --stream house"},
	{effect: changes, line: "hooks delete door"},
	{effect: reads, line: "runs list"},
	{effect: reads, line: "runs show $run"},
	{effect: changes, line: "runs cancel --rule work --all"},
	{effect: changes, line: "runs retry --rule work --all"},
	{effect: changes, line: "runs skip --rule work --all"},
	{effect: reads, line: "rules list"},
	{effect: reads, line: "rules show bell"},
	{effect: reads, line: "rules test $files/more.yaml"},
	{effect: reads, line: "rules explain bell 1 --stream house"},
	{effect: reads, line: "rules dead-letters"},
	{effect: reads, line: "rules letters"},
	{effect: changes, line: "rules acknowledge --all"},
	{effect: changes, line: "rules apply $files/more.yaml"},
	{effect: changes, line: "rules replay bell --stream house --refire"},
	{effect: changes, line: "rules disable bell"},
	{effect: changes, line: "rules enable bell"},
	{effect: changes, line: "rules off bell"},
	{effect: changes, line: "rules on bell"},
	{effect: changes, line: "rules archive bell"},
	{effect: reads, line: "schedules list"},
	{effect: changes, line: "schedules apply $files/more.yaml"},
	{effect: changes, line: "schedules delete yearly"},
	{effect: changes, line: "schedules drop later"},
	{effect: reads, line: "secrets list"},
	{effect: changes, line: "secrets add second"},
	{effect: changes, line: "secrets delete token"},
	{effect: reads, line: "allowlist list"},
	{effect: changes, line: "allowlist add 127.0.0.1:3"},
	{effect: changes, line: "allowlist delete 127.0.0.1:2"},

	{effect: refused, line: "sync $notes --once"},
	{effect: refused, line: "sync --all --once"},
	{effect: refused, line: "sync $notes --leave-off old --once --yes"},
	{effect: reads, line: "history $notes"},
	{effect: reads, line: "history $notes --before 2 --to $new"},
	{effect: refused, line: "history $notes/letter --restore 1"},
	{effect: refused, line: "history $notes --before 2 --yes"},
	{effect: changes, line: "cleanup $notes --purge thesis --yes"},
	{effect: reads, line: "phones list"},
	{effect: refused, line: "phones password anna"},
	{effect: reads, line: "phones add ben $notes --yes"},
	{effect: reads, line: "phones revoke anna"},

	{effect: reads, line: "verify"},
	{effect: recovers, line: "verify --repair"},
	{effect: reads, line: "restore $backups --list"},
	{effect: reads, line: "restore $backups --dry-run"},
	{effect: recovers, line: "restore $backups --force"},
	{effect: recovers, line: "backup $empty"},
	{effect: changes, line: "backup", may: addsBackup},
	{effect: changes, line: "backup $backups", may: addsBackup},
	{effect: changes, line: "backup --every 1d --keep 1", may: addsBackup},
	{effect: changes, line: "backup $empty --every 1d"},
	{effect: changes, line: "backup --delete-others --yes"},
	{effect: reads, line: "recovery show"},
	{effect: changes, line: "recovery decline"},
	{effect: changes, line: "recovery create $new --yes"},
	{effect: reads, line: "recovery add $files/recovery.txt --yes"},
	{effect: changes, line: "recovery confirm"},
	{effect: reads, line: "sync $notes --forget --yes"},
	{effect: recovers, line: "takeover $backups", may: claimsBackups},
	{effect: reads, line: "link --disconnect", may: revokesKey},
}

func TestEveryCommandHasTrial(t *testing.T) {
	parser, err := newParser(io.Discard, io.Discard, func(int) {})
	if err != nil {
		t.Fatal(err)
	}

	for _, leaf := range parser.Model.Leaves(false) {
		var words []string
		for node := leaf; node.Type == kong.CommandNode; node = node.Parent {
			words = slices.Insert(words, 0, node.Name)
		}
		prefix := strings.Join(words, " ") + " "
		if !slices.ContainsFunc(trials, func(c trial) bool { return strings.HasPrefix(c.line+" ", prefix) }) {
			t.Errorf("add %q to the trials", prefix)
		}
	}
}

// No command on a copy of a running relay or link reads or changes the original.
func TestEveryCommandOnCopy(t *testing.T) {
	t.Parallel()
	o := newOriginals(t)
	relay := copyOf(t, o.relay)
	linked := copyOf(t, o.link)
	o.relay.Run(0, "", "append", onlyOriginal, "1")
	o.relay.Run(0, "", "append", "log", onlyOriginal)
	worked := make(map[string]bool)

	o.link.Run(0, "uses the linked relay", "keys", "add", "watch")

	t.Log("on a stopped copy of the relay")
	for _, c := range trials {
		_, ok := o.try(c, copyOf(t, relay), o.relayNotes)
		worked[c.line] = ok
	}

	t.Log("on a started copy of the relay")
	started := copyOf(t, relay)
	process, prints := started.Start("serve", "--port", "0")
	prints("listening on")
	prints(`msg="this data folder is a copy" original=` + o.relay.Folder)
	started.Run(0, "This data folder is a copy of "+o.relay.Folder, "status")
	for _, c := range trials {
		if c.effect == recovers && c.may == "" { // most need a stopped relay, and wait for its lock
			continue
		}
		_, ok := o.try(c, started, o.relayNotes)
		worked[c.line] = worked[c.line] || ok
	}
	stopGracefully(t, process)

	t.Log("on a copy of the link, which is a linked computer with leftover data")
	for _, c := range trials {
		ok := o.tryOnLeftover(c, copyOf(t, linked))
		worked[c.line] = worked[c.line] || ok
	}

	for _, c := range trials { // a mistyped trial would prove nothing
		if worked[c.line] == (c.effect == refused) {
			t.Errorf("%s: has worked on a copy: %v", c.line, worked[c.line])
		}
	}
}

// onlyOriginal is a stream and an entry that the original gets after it was copied.
const onlyOriginal = "only-original"

// originals is a running relay with backups, and the running link of an administrator whose
// computer once had that relay. Each syncs a directory.
type originals struct {
	t                     *testing.T
	relay, link           apptest.Computer
	relayNotes, linkNotes string
	files, backups        string
	run, device           string // the ID of a run, and the name of the link's key
}

func newOriginals(t *testing.T) *originals {
	t.Helper()
	home, guest := apptest.NewNamespaces(t)
	o := &originals{
		t: t, relay: apptest.NewComputer(t, headlessBinary(t), home), link: apptest.NewComputer(t, headlessBinary(t), guest),
		relayNotes: t.TempDir(), linkNotes: t.TempDir(), files: t.TempDir(), backups: t.TempDir(),
	}
	o.check(config.File{MutedEvents: new(console.Happenings())}.Write(o.relay.Folder))
	o.write(o.files, map[string]string{
		"passphrase":  "correct horse battery staple",
		"schema.json": "{}",
		"rules.yaml": `{rules: [{name: bell, streams: [house], when: {filter: {kind: on, types: [ring]}}, then: {action: notify, params: {text: ring}}},
  {name: work, streams: [house], when: {filter: {kind: on, types: [ring]}}, then: {action: worker}}],
  schedules: [{name: yearly, streams: [clock], cron: "0 0 29 2 *"}]}`,
		"more.yaml": `{rules: [{name: more, streams: [house], when: {filter: {kind: on, types: [knock]}}, then: {action: worker}}],
  schedules: [{name: later, streams: [clock], cron: "0 1 29 2 *"}]}`,
	})
	o.write(o.relayNotes, map[string]string{"letter": "first", "thesis": strings.Repeat("thesis ", 20_000), "old/photo": "photo"})

	other := apptest.NewComputer(t, headlessBinary(t), home)
	process, prints := other.Start("serve")
	prints("listening on")
	o.setUp(other, "append other 1", "export other $files/other.hearth",
		"append junk 1", "export junk $files/junk.hearth", "recovery create $files/recovery.txt --yes")
	stopGracefully(t, process)

	o.setUp(o.relay, "import $files/junk.hearth", "erase junk --yes")
	startShared(o.relay)
	o.setUp(o.relay, "keys add phone", "append log one", "types add ring $files/schema.json", "rules apply $files/rules.yaml",
		`publish house {"type":"ring"}`, "hooks add door --stream house", "jobs add nightly --every 1d", "secrets add token",
		"channels add pager http://127.0.0.1:1/pager", "allowlist add 127.0.0.1:2",
		"sync $notes --stream notes --once --yes --passphrase-file $files/passphrase", "phones add anna $notes --yes")
	o.write(o.relayNotes, map[string]string{"letter": "second"})
	o.check(os.Remove(filepath.Join(o.relayNotes, "thesis")))
	o.setUp(o.relay, "sync $notes --once")
	apptest.Eventually(t, "the rules have fired", func() bool {
		o.run = jsonField(o.relay.Run(0, "", "runs", "list", "--rule", "work", "--json"), "id")
		return o.run != "" && strings.Contains(string(o.relay.Run(0, "", "alerts")), "ring")
	})

	code := jsonField(o.relay.Run(0, "", "pair", "--admin", "--json"), "code")
	o.leaveData()
	_, prints = o.link.Start("link", code, "--relay", apptest.HomeAddr)
	prints("msg=connected")
	credentials, err := link.Load(o.link.Folder)
	o.check(err)
	o.device = credentials.Name

	o.link.Run(0, "", "sync", o.linkNotes, "--stream", "notes", "--once", "--yes", "--passphrase-file", filepath.Join(o.files, "passphrase"))
	o.setUp(o.relay, "backup $backups --every 1d --keep 4", "backup")
	copyFiles(t, filepath.Join(o.relay.Folder, config.FileName), o.link.Folder)
	return o
}

// leaveData gives the link's folder the relay's data, as a move of the relay does.
func (o *originals) leaveData() {
	o.t.Helper()
	for _, name := range []string{"hearth.db", "hearth.db-wal", "identity.pem", "accepted-id.json", "settings.json", "blobs"} {
		copyFiles(o.t, filepath.Join(o.relay.Folder, name), o.link.Folder)
	}
}

func (o *originals) check(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

func (o *originals) write(dir string, files map[string]string) {
	o.t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		o.check(os.MkdirAll(filepath.Dir(path), 0o700))
		o.check(os.WriteFile(path, []byte(text), 0o600))
	}
}

func (o *originals) setUp(c apptest.Computer, lines ...string) {
	o.t.Helper()
	for _, line := range lines {
		if out, code := o.execute(c, line, o.relayNotes); code != exitOK {
			o.t.Fatalf("%s: %s", line, out)
		}
	}
}

// execute runs a command line, and stops a server once it listens.
func (o *originals) execute(c apptest.Computer, line, notes string) (out string, code int) {
	o.t.Helper()
	values := map[string]string{"files": o.files, "backups": o.backups, "notes": notes, "run": o.run, "device": o.device, "empty": o.t.TempDir()}
	values["new"] = filepath.Join(values["empty"], "new")
	cmd := c.Command(strings.Fields(os.Expand(line, func(name string) string { return values[name] }))...)
	if strings.HasPrefix(line, "secrets add") {
		cmd.Stdin = strings.NewReader("a secret")
	}

	pipe, err := cmd.StdoutPipe()
	o.check(err)
	cmd.Stderr = cmd.Stdout
	o.check(cmd.Start())
	defer time.AfterFunc(apptest.Timeout, func() { cmd.Process.Kill() }).Stop()

	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		out += lines.Text() + "\n"
		if strings.HasPrefix(lines.Text(), "listening on") {
			cmd.Process.Signal(syscall.SIGTERM)
		}
	}
	cmd.Wait()
	return out, cmd.ProcessState.ExitCode()
}

// try runs a trial on a copy, and checks that the originals stay as they are.
func (o *originals) try(c trial, on apptest.Computer, notes string) (out string, ok bool) {
	o.t.Helper()
	before := o.state()
	out, code := o.execute(on, c.line, notes)
	if code != exitOK && code != exitError || strings.Contains(out, onlyOriginal) {
		o.t.Errorf("%s: exit code %d: %s", c.line, code, out)
	}

	for _, change := range differences(before, o.state()) {
		if c.may == "" || !regexp.MustCompile(c.may).MatchString(change) {
			o.t.Errorf("%s has reached the original: %s", c.line, change)
		}
	}
	if c.may == claimsBackups {
		o.relay.Run(0, "", "takeover")
	}
	return out, code == exitOK
}

// tryOnLeftover is like try, and also checks the trial's effect on the copy of the link.
func (o *originals) tryOnLeftover(c trial, on apptest.Computer) (ok bool) {
	o.t.Helper()
	leftover := func() map[string]string {
		state := o.readTables(on.Folder)
		o.readFiles(state, "settings", filepath.Join(on.Folder, config.FileName))
		o.readFiles(state, "blobs", filepath.Join(on.Folder, "blobs"))
		return state
	}
	before := leftover()
	if c.effect == changes {
		c.may = ""
	}
	out, ok := o.try(c, on, o.linkNotes)

	hasNote := strings.Contains(out, "this computer's own data")
	refuses := !ok && !hasNote && strings.Contains(out, `"hearth link --disconnect"`)
	switch list := differences(before, leftover()); {
	case c.effect != recovers && len(list) > 0:
		o.t.Errorf("%s has changed leftover data: %q", c.line, list)
	case c.effect == changes && !refuses:
		o.t.Errorf("%s does not refuse leftover data: %s", c.line, out)
	case c.effect == recovers && (!ok || !hasNote):
		o.t.Errorf("%s does not recover leftover data with a note: %s", c.line, out)
	}
	return ok
}

// state returns the content of the originals, by table and by file.
func (o *originals) state() map[string]string {
	o.t.Helper()
	state := o.readTables(o.relay.Folder)
	for name, dir := range map[string]string{
		"relay": o.relay.Folder, "link": o.link.Folder, "backups": o.backups, "relay's notes": o.relayNotes, "link's notes": o.linkNotes,
	} {
		o.readFiles(state, name, dir)
	}
	return state
}

// ownWrites matches the files that the running relay writes by itself, and their temporary files.
var ownWrites = regexp.MustCompile(`^relay/\.?(hearth\.db|(fetches|announced|alerts|unsent)\.json)`)

func (o *originals) readFiles(state map[string]string, label, root string) {
	o.t.Helper()
	o.check(filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		name := label + strings.TrimPrefix(path, root)
		if err != nil || entry.IsDir() || ownWrites.MatchString(name) {
			return err
		}
		data, err := os.ReadFile(path)
		state[name] = fmt.Sprintf("%x", sha256.Sum256(data))
		return err
	}))
}

// lateColumns hold the use of access keys, which the relay saves on a timer.
var lateColumns = []string{"seen_at", "traffic", "synced_at", "counted_at"}

// readTables also leaves out the cursors of rules, which the relay saves late too.
func (o *originals) readTables(folder string) map[string]string {
	o.t.Helper()
	db, err := sqlite.OpenConn(filepath.Join(folder, "hearth.db"), sqlite.OpenReadOnly)
	o.check(err)
	defer db.Close()
	each := func(query string, do func(*sqlite.Stmt)) {
		o.check(sqlitex.ExecuteTransient(db, query, &sqlitex.ExecOptions{ResultFunc: func(row *sqlite.Stmt) error {
			do(row)
			return nil
		}}))
	}

	tables := make(map[string]string)
	each("SELECT name FROM sqlite_schema WHERE type = 'table' AND name != 'progress'", func(table *sqlite.Stmt) {
		name := table.ColumnText(0)
		each("SELECT * FROM "+name, func(row *sqlite.Stmt) {
			for i := range row.ColumnCount() {
				if !slices.Contains(lateColumns, row.ColumnName(i)) {
					tables["table "+name] += row.ColumnText(i) + "\x00"
				}
			}
		})
	})
	return tables
}

// jsonField returns the first string with a name in a command's output, or "".
func jsonField(out []byte, name string) string {
	match := regexp.MustCompile(`"` + name + `": ?"(.*?)"`).FindSubmatch(out)
	if match == nil {
		return ""
	}
	return string(match[1])
}

func differences(before, after map[string]string) (list []string) {
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if old, existed := before[name]; !existed {
			list = append(list, "added "+name)
		} else if old != after[name] {
			list = append(list, "changed "+name)
		}
	}
	for name := range before {
		if _, exists := after[name]; !exists {
			list = append(list, "deleted "+name)
		}
	}
	return list
}

// copyOf returns the same computer with a copy of its data folder.
func copyOf(t *testing.T, c apptest.Computer) apptest.Computer {
	t.Helper()
	original := c.Folder
	c.Folder = t.TempDir()
	copyFiles(t, original+"/.", c.Folder)
	return c
}

func copyFiles(t *testing.T, from, to string) {
	t.Helper()
	if out, err := exec.Command("cp", "-a", from, to).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}
