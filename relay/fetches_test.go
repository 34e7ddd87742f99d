package relay_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/automation"
	"hearth/relay/client"
	"hearth/relay/datafolder"
	"hearth/relay/relaytest"
)

// fetchTest is a relay with four entries in "notes", and the access key "desktop".
type fetchTest struct {
	*relaytest.Server
	t   *testing.T
	dir string
	key admin.NewKey
}

func newFetchTest(t *testing.T) *fetchTest {
	f := &fetchTest{t: t, dir: t.TempDir()}
	f.Server = relaytest.Start(t, f.dir)
	f.addNotes(4)

	var err error
	if f.key, err = f.Owner().AddKey(t.Context(), admin.KeyRequest{Name: "desktop"}); err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fetchTest) addNotes(n int) {
	if status := f.Append(f.t, "notes", 0, slices.Repeat([][]byte{[]byte("note")}, n)...); status != http.StatusOK {
		f.t.Fatalf("appending: status %d", status)
	}
}

func (f *fetchTest) header() http.Header {
	return http.Header{"Authorization": {"Bearer " + f.key.Secret}}
}

// get returns once the handler has, because the relay notes a page after sending it.
func (f *fetchTest) get(header http.Header, path string) {
	r := httptest.NewRequestWithContext(f.t.Context(), http.MethodGet, f.URL+path, http.NoBody)
	r.RemoteAddr = "127.0.0.1:1234"
	maps.Copy(r.Header, header)
	f.ServeHTTP(httptest.NewRecorder(), r)
}

func (f *fetchTest) list(r admin.Reader) string {
	f.t.Helper()
	list, err := r.Fetches(f.t.Context(), admin.StreamRef{})
	if err != nil {
		f.t.Fatal(err)
	}

	var lines []string
	for _, fetch := range list {
		if fetch.Time.IsZero() { // only refused; see wantState
			continue
		}
		lines = append(lines, fmt.Sprintf("%s:%s %d/%d", fetch.Device, fetch.Name, fetch.Position, fetch.Head))
	}
	return strings.Join(lines, ", ")
}

func (f *fetchTest) want(after, want string) {
	f.t.Helper()
	if got := f.list(f.Owner()); got != want {
		f.t.Fatalf("after %s: got %q, want %q", after, got, want)
	}
}

func TestFetchesOfReadsAndPolls(t *testing.T) {
	f := newFetchTest(t)
	const entries, events, poll = "/v1/streams/notes/entries", "/reflex/v1/streams/notes/events", "/v1/wait?timeout=0&watch=notes"
	notes := f.Stream(t, "notes")
	head := "4." + notes.Identity + "." + notes.Link
	foreign := "4." + strings.Repeat("0", 32) + "." + strings.Repeat("0", 64)

	for _, step := range []struct{ path, want string }{
		{entries + "?limit=1", ""},
		{entries + "?after=" + foreign, ""},
		{events + "?data=none", ""},
		{events + "?last=0", ""},
		{events + "?after_seq=99", ""},
		{poll, ""},
		{poll + ":" + foreign, ""},
		{poll + ":9" + head, ""},
		{events + "?limit=2", "desktop:notes 2/4"},
		{entries + "?limit=3", "desktop:notes 3/4"},
		{events + "?limit=2", "desktop:notes 3/4"},
		{poll + ":" + head, "desktop:notes 4/4"},
	} {
		f.get(f.header(), step.path)
		f.want(step.path, step.want)
	}

	f.addNotes(40)
	owner := http.Header{"Authorization": {"Bearer " + f.OwnerToken()}}
	f.get(owner, entries)
	f.get(owner, events)
	f.want("the owner's reads", "desktop:notes 4/44")

	owner.Set("User-Agent", admin.SyncUserAgent)
	f.get(owner, entries+"?limit=5")
	f.want("the owner's folder sync", "desktop:notes 4/44, :notes 5/44")
	f.get(nil, entries)
	f.want("a read without a key", "desktop:notes 4/44, :notes 44/44")

	if err := f.Owner().RevokeKey(t.Context(), f.key.ID); err != nil {
		t.Fatal(err)
	}
	f.want("revoking", ":notes 44/44")
}

func TestKeyLookupIsNoFetch(t *testing.T) {
	f := newFetchTest(t)
	server := httptest.NewServer(f)
	defer server.Close()

	for _, passphrase := range []string{"first", "first!"} {
		app, err := client.Open(t.Context(), client.Options{
			Relay: client.Relay{URL: server.URL, AccessKey: f.key.Secret}, Stream: "diary", Passphrase: passphrase, Create: true,
		})
		if err != nil {
			t.Fatal(err)
		}
		defer app.Close()
		if err := app.ChangePassphrase(t.Context(), passphrase+"!"); err != nil {
			t.Fatal(err)
		}
	}
	server.Close() // waits for the handlers
	f.want("joining with a changed passphrase", "")

	const events = "/reflex/v1/streams/diary/events"
	f.get(f.header(), events+"?after_seq=0&before_seq=2&limit=1000")
	f.get(f.header(), events+"?after_seq=1&before_seq=4&last=1000")
	f.want("the reads of hearth append 0.6", "")

	f.get(f.header(), events+"?after_seq=1&before_seq=3&limit=1000")
	f.want("reading forward", "desktop:diary 2/3")
	f.get(f.header(), events+"?after_seq=0&before_seq=4&last=1000")
	f.want("reading backward", "desktop:diary 3/3")
}

func TestFetchOfAPlainFirstEntryIsKept(t *testing.T) {
	f := newFetchTest(t)
	f.get(f.header(), "/reflex/v1/streams/notes/events?before_seq=2")
	f.Stop(t)

	f.Server = relaytest.Start(t, f.dir)
	f.want("a restart", "desktop:notes 1/4")
}

// The stream does not exist at first, and its second event is filtered out.
func TestFetchesOfASocket(t *testing.T) {
	f := newFetchTest(t)
	options := &websocket.DialOptions{HTTPClient: f.Client, HTTPHeader: f.header(), Subprotocols: []string{automation.Protocol}}
	conn, _, err := websocket.Dial(t.Context(), f.URL+"/reflex/v1/streams/house/live", options)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.CloseNow()

	conn.Write(t.Context(), websocket.MessageText, []byte(`{"type":"hello","protocol":"reflexr.v1","types":["bell"]}`))
	if _, _, err := conn.Read(t.Context()); err != nil {
		t.Fatal(err)
	}

	for i, kind := range []string{"bell", "door"} {
		f.Publish(t, "house", kind)
		want := fmt.Sprintf("desktop:house %d/%[1]d", i+1)
		relaytest.Eventually(t, want, func() bool { return f.list(f.Owner()) == want })
	}
}

func TestFetchesSurviveARestartButNoRestore(t *testing.T) {
	f := newFetchTest(t)
	f.get(f.header(), "/v1/streams/notes/entries?limit=3")
	backup := f.BackUp(t)
	f.Stop(t)

	stopped, err := relay.OpenReadOnly(t.Context(), f.dir)
	if err != nil {
		t.Fatal(err)
	}
	if got := f.list(stopped); got != "desktop:notes 3/4" {
		t.Errorf("the stopped relay lists %q", got)
	}
	stopped.Close()

	f.Server = relaytest.Start(t, f.dir)
	f.want("a restart", "desktop:notes 3/4")
	f.Stop(t)

	relaytest.Restore(t, relay.Restore{File: backup}, f.dir)
	f.Server = relaytest.Start(t, f.dir)
	f.want("a restore", "")
}

func TestFetchesThatDoNotFitAreDropped(t *testing.T) {
	for old, changed := range map[string]string{`"position":4`: `"position":5`, `"identity":"`: `"identity":"0`, "]": ""} {
		f := newFetchTest(t)
		f.get(f.header(), "/v1/streams/notes/entries")
		f.Stop(t)

		path := filepath.Join(f.dir, datafolder.FetchesFile)
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		os.WriteFile(path, []byte(strings.Replace(string(data), old, changed, 1)), 0o600)

		f.Server = relaytest.Start(t, f.dir)
		f.want("changing "+old, "")
	}
}

func (f *fetchTest) wantState(after, want string) {
	f.t.Helper()
	list, err := f.Owner().Fetches(f.t.Context(), admin.StreamRef{})
	if err != nil {
		f.t.Fatal(err)
	}
	got := ""
	if len(list) > 0 {
		got = admin.DeviceState(list)
	}
	if got != want {
		f.t.Fatalf("after %s: got %q, want %q", after, got, want)
	}
}

func TestRefusedCursorLastsUntilARead(t *testing.T) {
	f := newFetchTest(t)
	const entries, refused = "/v1/streams/notes/entries", "refused at position 4 (cursor_diverged) in notes"
	diverged := "4." + f.Stream(t, "notes").Identity + "." + strings.Repeat("0", 64)

	folderSync := f.header()
	folderSync.Set("User-Agent", admin.SyncUserAgent)
	f.get(folderSync, entries+"?after="+diverged)
	f.get(f.header(), "/v1/streams/missing/entries")
	f.get(f.header(), "/reflex/v1/streams/missing/events?resume_cursor="+diverged)
	f.get(http.Header{"Authorization": {"Bearer " + f.OwnerToken()}}, entries+"?after="+diverged)
	f.wantState("routine refusals", "")

	f.get(f.header(), entries+"?after="+diverged)
	f.get(f.header(), "/v1/wait?timeout=0&watch=notes:"+diverged)
	f.get(f.header(), entries+"?limit=1")
	f.wantState("a long poll and a lookup", refused)

	command := f.header()
	command.Set("User-Agent", admin.CommandUserAgent)
	f.get(command, entries)
	f.get(command, "/reflex/v1/streams/notes/events")
	f.wantState("the reads of a command", refused)

	f.Stop(t)
	f.Server = relaytest.Start(t, f.dir)
	f.wantState("a restart", refused)

	f.get(f.header(), entries)
	f.wantState("a read", "up to date in 1 stream")
}

func TestRefusalsEndWithTheirStreamOrKey(t *testing.T) {
	f := newFetchTest(t)
	foreign := "/entries?after=9." + strings.Repeat("1", 32) + "." + strings.Repeat("0", 64)
	const missing = "refused at position 9 (stream_not_found) in log-20270101"
	f.get(f.header(), "/v1/streams/log-20270101"+foreign)
	f.get(f.header(), "/v1/streams/notes"+foreign)
	f.wantState("two refusals", missing+", refused at position 9 (stream_replaced) in notes")

	f.Stop(t)
	err := relay.Edit(t.Context(), f.dir, func(editor admin.StoppedEditor) error {
		return editor.EraseStream(t.Context(), relaytest.Ref("notes"))
	})
	if err != nil {
		t.Fatal(err)
	}
	f.Server = relaytest.Start(t, f.dir)
	f.get(f.header(), "/v1/streams/notes"+foreign)
	f.wantState("an erasure", missing)

	if err := f.Owner().RevokeKey(t.Context(), f.key.ID); err != nil {
		t.Fatal(err)
	}
	f.wantState("revoking", "")
}

func TestRefusedEpochLastsUntilAnAppend(t *testing.T) {
	f := newFetchTest(t)
	f.Append(t, "notes", 2, []byte("new"))
	f.Append(t, "notes", 1, []byte("old"))
	f.get(nil, "/v1/streams/notes/entries")
	f.wantState("a read", "refused for an epoch below 2 (epoch_behind) in notes")

	f.Append(t, "notes", 2, []byte("updated"))
	f.wantState("an append", "1 behind in notes")
}

func TestDeviceLearnsTheWindowsHealth(t *testing.T) {
	f := newFetchTest(t)
	f.get(f.header(), "/v1/streams/notes/entries?after=9."+strings.Repeat("1", 32)+"."+strings.Repeat("0", 64))

	status := admin.DeviceStatus{Codes: []admin.ProblemCode{problem.NoBackup}}
	f.AdminService().AddWindowHealth(t.Context(), &status)
	if !status.OnTrial || !status.RefusesDevice || status.Refused != nil {
		t.Errorf("another device got %+v", status)
	}

	status = admin.DeviceStatus{KeyID: f.key.ID}
	f.AdminService().AddWindowHealth(t.Context(), &status)
	if own := status.Refused; own == nil || own.Name != "notes" || own.Refusal.Position != 9 {
		t.Errorf("the refused device got %+v", own)
	}

	f.get(f.header(), "/v1/streams/tasks/entries?after=9."+strings.Repeat("1", 32)+"."+strings.Repeat("0", 64))
	status = admin.DeviceStatus{KeyID: f.key.ID}
	f.AdminService().AddWindowHealth(t.Context(), &status)
	if own := status.OwnRefusals(); len(own) != 2 || own[1].Name != "tasks" {
		t.Errorf("the device with two refused streams got %+v", own)
	}
}
