//go:build unix

package faulttest_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// history is a household that has also erased a stream, restored a backup, synced and cleaned up a
// folder, and let rules measure time. Its backups are in its data folder.
type history struct {
	*household
	newest  string   // name of the last backup that the database continues
	earlier [][]byte // the database from before and after that backup, as far as they are the same file

	srv      *relaytest.Server
	computer computer
}

// historyRules watch the stream "rooms". Both fire after the last backup.
var historyRules = []string{
	"name: quiet\nwhen: {filter: {kind: on, types: [alive]}, pattern: {kind: absence, within: PT1S, grace: false}}",
	"name: heater\nscope: {fields: [room]}\nwhen: {filter: {kind: on, types: [air]}," +
		" pattern: {kind: state, is: {kind: where, field: degrees, op: lt, value: 5}, fire: both}}",
}

// newHistory erases and restores after the first backup or, if late is set, after the last.
func newHistory(t *testing.T, late bool) *history {
	t.Helper()
	h := &history{household: &household{dir: t.TempDir()}, computer: newComputer(t)}
	h.backups = relay.BackupFolder(h.dir)
	h.start(t)
	h.add(t, "laptop", "stolen", "retired")
	h.addRules(t)
	h.srv.Append(t, "secret", 1, []byte("erased by the owner"))
	for _, name := range []string{"f1", "f2", "Videos/v1", "Videos/v2"} {
		h.computer.write(t, name)
	}
	h.computer.sync(t, h.srv.URL)

	for round := range 3 {
		if round == 2 {
			h.snapshot(t)
			h.remove(t, "retired")
			h.computer.write(t, "f3")
			h.computer.sync(t, h.srv.URL)
			h.publish(t, "rooms", `{"type":"air","room":"cellar","degrees":2}`)
		}

		h.writeRound(t, round)
		h.newest = h.backUp(t)
		if round == 0 && !late || round == 2 && late {
			h.discardAndErase(t)
		}
	}

	h.snapshot(t)
	h.remove(t, "stolen")
	h.cleanUp(t)
	h.srv.Append(t, "recent", 1, []byte("in no backup"))
	h.publish(t, "rooms", `{"type":"alive"}`)
	h.writeRound(t, 3)
	h.publish(t, "rooms", fmt.Sprintf(`{"type":"air","room":"shed","degrees":1,"note":"%3000d"}`, 0))
	h.waitForAbsence(t)
	waitForCreation(t, h.srv, "recent")

	h.srv.Stop(t)
	h.database = h.read(t)
	return h
}

func (h *history) start(t *testing.T) {
	t.Helper()
	h.srv = relaytest.Start(t, h.dir)
	h.srv.SetSystemEvents([]automation.SystemEventKind{automation.StreamsCreated})
}

func (h *history) owner() admin.Service { return h.srv.Owner() }

func (h *history) read(t *testing.T) []byte {
	t.Helper()
	database, err := os.ReadFile(filepath.Join(h.dir, "hearth.db"))
	noError(t, err)
	return database
}

func (h *history) snapshot(t *testing.T) {
	t.Helper()
	h.srv.Stop(t)
	h.earlier = append(h.earlier, h.read(t))
	h.start(t)
}

// add adds a key, a hook and a rule for each name.
func (h *history) add(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		_, err := h.owner().AddKey(t.Context(), admin.KeyRequest{Name: name})
		noError(t, err)
		_, err = h.owner().AddHook(t.Context(), admin.HookSpec{Name: name, Stream: "doors"})
		noError(t, err)
		h.putRule(t, "doors", "name: "+name+"\nwhen: {filter: {kind: on, types: [rang]}}")
	}
}

// remove undoes add.
func (h *history) remove(t *testing.T, name string) {
	t.Helper()
	keys, err := h.owner().Keys(t.Context())
	noError(t, err)
	i := slices.IndexFunc(keys, func(k admin.Key) bool { return k.Name == name })
	noError(t, h.owner().RevokeKey(t.Context(), keys[i].ID))
	noError(t, h.owner().DeleteHook(t.Context(), name))
	noError(t, h.owner().ArchiveRule(t.Context(), admin.RuleRef{Space: "default", Name: name}))
}

func (h *history) putRule(t *testing.T, stream, rule string) {
	t.Helper()
	_, err := h.owner().PutRule(t.Context(), relaytest.Ref(stream), rule+"\nthen: {action: notify, params: {title: Home}}")
	noError(t, err)
}

func (h *history) addRules(t *testing.T) {
	t.Helper()
	h.putRule(t, "doors", "name: third\nwhen: {filter: {kind: on, types: [opened]}, pattern: {kind: count, at_least: 3, within: P1D}}")
	for _, rule := range historyRules {
		h.putRule(t, "rooms", rule)
	}
	_, err := h.owner().PutSchedule(t.Context(), relaytest.Ref("doors"), `{"name":"yearly","every":"P365D"}`)
	noError(t, err)
}

// writeRound adds batches of events with IDs of their own to the usual round.
func (h *history) writeRound(t *testing.T, round int) {
	t.Helper()
	for range 2 {
		h.publish(t, "power", slices.Repeat([]string{`{"type":"watts"}`}, 15)...)
	}
	writeEntries(t, h.srv, round)

	h.srv.Publish(t, "doors", slices.Repeat([]string{"opened"}, 5)...)
	h.srv.PublishCommand(t, "sensors", fmt.Sprint("command-", round), true)
	settleRules(t, h.srv, "doors", "rooms")
}

func (h *history) publish(t *testing.T, stream string, events ...string) {
	t.Helper()
	publishWithIDs(t, h.srv, stream, events...)
}

// publishWithIDs publishes a batch as the command does.
func publishWithIDs(t *testing.T, srv *relaytest.Server, stream string, events ...string) {
	t.Helper()
	var list []string
	for _, event := range events {
		list = append(list, fmt.Sprintf(`{"id":%q,"event":%s}`, rand.Text(), event))
	}

	response := srv.Automation(t, http.MethodPost, "streams/"+stream+"/events", `{"events":[`+strings.Join(list, ",")+`]}`)
	if !strings.HasPrefix(response, "200") {
		t.Fatalf("publishing to %s: %s", stream, response)
	}
}

// settleRules waits until the rules have evaluated the events so far, and their runs have ended.
func settleRules(t *testing.T, srv *relaytest.Server, streams ...string) {
	t.Helper()
	for _, stream := range streams {
		relaytest.Eventually(t, "the rules of "+stream+" are idle", func() bool {
			response := srv.Automation(t, http.MethodGet, "streams/"+stream+"/rules", "")
			var list []automation.RuleStatus
			noError(t, json.Unmarshal([]byte(strings.TrimPrefix(response, "200 ")), &list))
			return !slices.ContainsFunc(list, func(s automation.RuleStatus) bool { return s.Enabled && s.Lag+uint64(s.Waiting+s.Running) > 0 })
		})
	}
}

func (h *history) waitForAbsence(t *testing.T) {
	t.Helper()
	relaytest.Eventually(t, "the absence has fired", func() bool {
		list, err := h.srv.Owner().RuleRuns(t.Context(), admin.RunQuery{Rule: "quiet", Limit: 1})
		return err == nil && len(list.Runs) > 0
	})
	settleRules(t, h.srv, "rooms")
}

func (h *history) backUp(t *testing.T) (name string) {
	t.Helper()
	noError(t, h.srv.PlanBackups(backup.Plan{Keep: 10, Incremental: true}, false))
	made, err := h.owner().BackUp(t.Context(), "", nil)
	noError(t, err)
	return made.Name
}

// discardAndErase makes a later backup, goes back to the newest, and erases the stream "secret".
func (h *history) discardAndErase(t *testing.T) {
	t.Helper()
	h.srv.Append(t, "photos", 2, []byte("discarded by a restore"))
	h.srv.Append(t, "discarded", 1, []byte("discarded by a restore"))
	h.backUp(t)
	h.srv.Stop(t)

	done := relaytest.Restore(t, relay.Restore{File: filepath.Join(h.backups, h.newest), Force: true}, h.dir)
	noError(t, os.RemoveAll(done.Aside))
	noError(t, relay.Edit(t.Context(), h.dir, func(editor admin.StoppedEditor) error {
		return editor.EraseStream(t.Context(), relaytest.Ref("secret"))
	}))

	h.earlier = nil
	h.start(t)
}

// cleanUp moves the videos, which only the relay has afterwards, out of the blob that the backups hold.
func (h *history) cleanUp(t *testing.T) {
	t.Helper()
	h.srv.Stop(t)
	defer h.start(t)

	// Only the relay's own computer may clean up.
	c := newComputer(t)
	c.data = h.dir
	serve := c.command(t, "serve", "--listen", "127.0.0.1:0")
	noError(t, serve.Start())
	relaytest.Eventually(t, "the relay runs", func() bool {
		_, err := os.Stat(filepath.Join(h.dir, "run.json"))
		return err == nil
	})

	c.sync(t, "local")
	c.sync(t, "local", "--leave-off", "Videos")
	for _, name := range []string{"f1", "f2"} {
		noError(t, os.Remove(filepath.Join(c.folder, name)))
	}
	c.sync(t, "local")
	c.run(t, "cleanup", c.folder, "--keep", "0", "--yes")

	noError(t, serve.Process.Signal(os.Interrupt))
	noError(t, serve.Wait())
}

// computer syncs the folder "docs" with the real program.
type computer struct{ folder, data, passphrase string }

func newComputer(t *testing.T) computer {
	t.Helper()
	c := computer{folder: t.TempDir(), data: t.TempDir(), passphrase: filepath.Join(t.TempDir(), "passphrase")}
	noError(t, os.WriteFile(c.passphrase, []byte("correct horse"), 0o600))
	return c
}

func (c computer) command(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), needtest.Env(t, "HEARTH_BIN"), args...)
	cmd.Env = append(os.Environ(), "HEARTH_KEYRING=off", "HEARTH_DATA="+c.data)
	return cmd
}

func (c computer) run(t *testing.T, args ...string) {
	t.Helper()
	if output, err := c.command(t, args...).CombinedOutput(); err != nil {
		t.Fatalf("hearth %s: %v\n%s", args[0], err, output)
	}
}

func (c computer) sync(t *testing.T, url string, flags ...string) {
	t.Helper()
	args := []string{"sync", c.folder, "--once", "--yes", "--stream", "docs", "--relay", url, "--passphrase-file", c.passphrase}
	c.run(t, append(args, flags...)...)
}

func (c computer) write(t *testing.T, name string) {
	t.Helper()
	content := make([]byte, 30_000)
	_, _ = rand.Read(content) // it never fails

	path := filepath.Join(c.folder, name)
	noError(t, os.MkdirAll(filepath.Dir(path), 0o700))
	noError(t, os.WriteFile(path, content, 0o600))
}

// download returns the files that a new computer gets from a relay.
func download(t *testing.T, srv *relaytest.Server) map[string]string {
	t.Helper()
	c := newComputer(t)
	c.sync(t, srv.URL)

	files := make(map[string]string)
	folder := os.DirFS(c.folder)
	noError(t, fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(name, ".") {
			return err
		}
		content, err := fs.ReadFile(folder, name)
		files[name] = string(content)
		return err
	}))
	return files
}
