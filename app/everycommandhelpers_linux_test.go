package main

import (
	"bufio"
	"crypto/sha256"
	"fmt"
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

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/link"
	"hearth/relay/admin"
)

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
	o.check(config.File{MutedEvents: new(admin.SystemEventKinds())}.Write(o.relay.Folder))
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
	refuses := !ok && !hasNote && strings.Contains(out, `"hearth link --disconnect --data `)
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
var ownWrites = regexp.MustCompile(`^relay/\.?(hearth\.db|(addresses|fetches|announced|alerts|unsent)\.json)`)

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
