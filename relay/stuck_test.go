package relay_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/coder/websocket"

	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/client"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

const (
	stuckInNotes = "stuck at position 4, before epoch 2 in notes"
	upToDate     = "up to date in 1 stream"
)

// cursor returns the cursor at the head of "notes".
func (f *fetchTest) cursor() string { return admin.HeadCursor(f.Stream(f.t, "notes")) }

// raiseEpoch appends the positions 5 and 6 in epoch 2, and returns the cursors at 4 and 5.
func (f *fetchTest) raiseEpoch() (before, within string) {
	before = f.cursor()
	f.Append(f.t, "notes", 2, []byte("new"))
	within = f.cursor()
	f.Append(f.t, "notes", 2, []byte("newer"))
	return before, within
}

func (f *fetchTest) readPage(cursor string) {
	f.get(f.header(), "/v1/streams/notes/entries?after="+cursor)
}

func (f *fetchTest) readEvents(cursor string) {
	position, _, _ := strings.Cut(cursor, ".")
	f.get(f.header(), "/reflex/v1/streams/notes/events?after_seq="+position)
}

func (f *fetchTest) poll(cursor string) { f.get(f.header(), "/v1/wait?timeout=0&watch=notes:"+cursor) }

// follow returns once the relay has recorded that it has sent everything after a cursor.
func (f *fetchTest) follow(cursor string) {
	ctx := f.t.Context()
	options := &websocket.DialOptions{HTTPClient: f.Client, HTTPHeader: f.header(), Subprotocols: []string{automation.Protocol}}
	conn, _, err := websocket.Dial(ctx, f.URL+"/reflex/v1/streams/notes/live", options)
	if err != nil {
		f.t.Fatal(err)
	}
	defer conn.CloseNow()

	conn.Write(ctx, websocket.MessageText, fmt.Appendf(nil, `{"type":"hello","protocol":"reflexr.v1","resume_cursor":%q}`, cursor))
	if _, _, err := conn.Read(ctx); err != nil {
		f.t.Fatal(err)
	}
	relaytest.Eventually(f.t, "the socket is a fetch", func() bool { return f.list(f.Owner()) != "" })
}

func TestDeviceIsStuckBeforeANewerEpoch(t *testing.T) {
	for name, way := range map[string]struct{ ask, pass func(*fetchTest, string) }{
		"pages":  {(*fetchTest).readPage, (*fetchTest).readPage},
		"events": {(*fetchTest).readEvents, (*fetchTest).readEvents},
		"socket": {(*fetchTest).follow, (*fetchTest).follow},
		"polls":  {func(f *fetchTest, c string) { f.poll(c); f.readPage(c) }, (*fetchTest).poll},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFetchTest(t)
			before, within := f.raiseEpoch()
			f.get(f.header(), "/v1/streams/notes/entries")

			way.ask(f, before)
			way.ask(f, before)
			f.wantState("one retry", upToDate)

			f.Stop(t)
			f.Server = relaytest.Start(t, f.dir)
			way.ask(f, before)
			f.wantState("the third read", stuckInNotes)

			f.Stop(t)
			f.Server = relaytest.Start(t, f.dir)
			f.get(f.header(), "/v1/streams/notes/entries")
			way.ask(f, before)
			f.wantState("a restart and more reads", stuckInNotes)

			way.pass(f, within)
			f.wantState("a later cursor", upToDate)
		})
	}
}

func TestOtherRepeatedCursorsAreNoIssue(t *testing.T) {
	f := newFetchTest(t)
	earlier := f.cursor()
	f.addNotes(1)
	before, within := f.raiseEpoch()
	agent := func(name string) http.Header {
		header := f.header()
		header.Set("User-Agent", name)
		return header
	}

	for name, read := range map[string]func(){
		"an earlier cursor":     func() { f.readPage(earlier) },
		"a cursor in the epoch": func() { f.readPage(within) },
		"the head":              func() { f.readPage(f.cursor()) },
		"polls alone":           func() { f.poll(before) },
		"reading on":            func() { f.readPage(before); f.poll(within) },
		"the newest events":     func() { f.get(f.header(), "/reflex/v1/streams/notes/events?after_seq=5&last=1") },
		"no key":                func() { f.get(nil, "/v1/streams/notes/entries?after="+before) },
		"folder sync":           func() { f.get(agent(admin.SyncUserAgent), "/v1/streams/notes/entries?after="+before) },
		"a command":             func() { f.get(agent(admin.CommandUserAgent), "/reflex/v1/streams/notes/events?after_seq=5") },
	} {
		for range 7 {
			read()
			list, err := f.Owner().Fetches(t.Context(), admin.StreamRef{})
			if err != nil || len(list) > 0 && list[0].Refusal != nil {
				t.Fatalf("%s: got %+v, %v", name, list, err)
			}
		}
	}
}

func TestDismissedStuckDeviceIsBehind(t *testing.T) {
	f := newFetchTest(t)
	before, _ := f.raiseEpoch()
	for range 3 {
		f.readPage(before)
	}

	id := admin.FetchID{StreamRef: relaytest.Ref("notes"), KeyID: f.key.ID}
	if err := f.Owner().DismissRefusals(t.Context(), []admin.FetchID{id}); err != nil {
		t.Fatal(err)
	}
	f.readPage(before)
	f.wantState("dismissing", "2 behind in notes")

	f.readPage(before)
	f.readPage(before)
	f.wantState("three more reads", stuckInNotes)
}

// appTest runs apps on the Go client against a relay, and counts their long polls.
type appTest struct {
	*fetchTest
	polls atomic.Int32
}

// run opens the stream "diary" with the key "desktop", and calls use. It returns once the relay has recorded every request.
func (a *appTest) run(epoch uint32, state string, use func(*client.Stream) error) error {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/wait" {
			a.polls.Add(1)
		}
		a.ServeHTTP(w, r)
	}))
	defer server.Close()

	o := client.Options{Relay: client.Relay{URL: server.URL}, Stream: "diary", Passphrase: "words", Create: true, Epoch: epoch}
	if state != "" { // the other apps are writers without a key
		o.Relay.AccessKey = a.key.Secret
		o.State = filepath.Join(a.dir, state)
	}
	s, err := client.Open(a.t.Context(), o)
	if err != nil {
		a.t.Fatal(err)
	}
	defer s.Close()
	return use(s)
}

func (a *appTest) push(s *client.Stream) error {
	if err := s.Push([]byte("note")); err != nil {
		return err
	}
	return s.Flush(a.t.Context())
}

func (a *appTest) pull(s *client.Stream) error {
	for e, err := range s.Pull(a.t.Context()) {
		if err != nil {
			return err
		}
		s.Ack(e.Cursor)
	}
	return nil
}

func (a *appTest) step(name string, epoch uint32, state string, use func(*client.Stream) error, wantErr error, want string) {
	a.t.Helper()
	if err := a.run(epoch, state, use); !errors.Is(err, wantErr) {
		a.t.Fatalf("%s: got %v, want %v", name, err, wantErr)
	}
	a.wantState(name, want)
}

func TestGoClientPresentsItsCursor(t *testing.T) {
	const refused = "refused for an epoch below 2 (epoch_behind) in diary"
	a := &appTest{fetchTest: newFetchTest(t)}
	a.step("an old writer", 1, "", a.push, nil, "")
	a.step("a new writer", 2, "", a.push, nil, "")

	a.step("one pull of an old app", 1, "old", a.pull, client.ErrNewerEpoch, "stuck at position 2, before epoch 2 in diary")
	a.step("its append", 1, "old", a.push, client.ErrNewerEpoch, refused)
	a.step("its next pull", 1, "old", a.pull, client.ErrNewerEpoch, refused)

	a.step("the updated app", 2, "new", a.pull, nil, upToDate)
	a.step("its next pull", 2, "new", a.pull, nil, upToDate)
	if n := a.polls.Load(); n != 1 {
		t.Errorf("the apps have sent %d long polls, want 1", n)
	}

	reread := func(s *client.Stream) error {
		var from client.Cursor
		for range 5 {
			for e, err := range s.Read(t.Context(), from, 0) {
				if err != nil {
					return err
				}
				from = e.Previous
			}
		}
		return nil
	}
	a.step("reading the first new entry again", 2, "new", reread, nil, upToDate)
}

func TestOldReaderOfANewStreamIsStuck(t *testing.T) {
	const stuck = "stuck at position 1, before epoch 2 in diary"
	a := &appTest{fetchTest: newFetchTest(t)}
	readAll := func(s *client.Stream) error {
		for _, err := range s.Read(t.Context(), client.Cursor{}, 0) {
			if err != nil {
				return err
			}
		}
		return nil
	}

	a.step("a new app creates the stream", 2, "", a.push, nil, "")
	for name, read := range map[string]func(*client.Stream) error{"pull": a.pull, "read": readAll} {
		a.step("an old app's "+name, 1, name, read, client.ErrNewerEpoch, stuck)
		a.step("its next "+name, 1, name, read, client.ErrNewerEpoch, stuck)
		a.step("the updated app's "+name, 2, name, read, nil, upToDate)
	}
}

func TestInvalidStuckReportsAreIgnored(t *testing.T) {
	f := newFetchTest(t)
	_, within := f.raiseEpoch()
	for _, epoch := range []string{"0", "3", "-1", "two", "4294967298"} {
		header := f.header()
		header.Set(protocol.StuckHeader, epoch)
		f.get(header, "/v1/streams/notes/entries?after="+within)
		f.wantState("a report of epoch "+epoch, upToDate)
	}
}

func TestJoiningEndsNoRefusal(t *testing.T) {
	const refused = "refused for an epoch below 2 (epoch_behind) in diary"
	a := &appTest{fetchTest: newFetchTest(t)}
	a.step("a new app creates the stream", 2, "", a.push, nil, "")
	a.step("an old app appends", 1, "old", a.push, client.ErrNewerEpoch, refused)
	a.step("it reads after the key entry", 1, "old", a.pull, client.ErrNewerEpoch, refused)
}
