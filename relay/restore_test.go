package relay_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"filippo.io/age"
	"github.com/fxamacker/cbor/v2"
	"github.com/google/go-cmp/cmp"

	"hearth/relay"
	"hearth/relay/archive"
	"hearth/relay/backup"
	"hearth/relay/console"
)

// BackUp writes a backup to a new folder and returns its path.
func (h *testServer) BackUp(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	b, err := h.Console().BackUp(t.Context(), folder, nil)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(folder, b.Name)
}

// Stop shuts the relay down before the test ends.
func (h *testServer) Stop(t *testing.T) {
	t.Helper()
	if err := h.Shutdown(context.Background()); err != nil {
		t.Fatal(err)
	}
}

// Restore runs a restore that must succeed.
func testRestore(t *testing.T, o relay.Restore, dir string) relay.Restored {
	t.Helper()
	done, err := o.Run(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return done
}

// Cursor reads and verifies a whole stream and returns the cursor at its head.
func (h *testServer) Cursor(t *testing.T, stream string) string {
	t.Helper()
	f := &testFollower{Stream: stream}
	f.CatchUp(t, h.Client, h.URL)
	return fmt.Sprintf("%d.%x.%x", f.seq, f.identity, f.link)
}

// ReadCode reads after a cursor and returns the refusal code, or "" on success.
func (h *testServer) ReadCode(t *testing.T, stream, cursor string) string {
	t.Helper()
	response, err := h.Client.Get(h.URL + "/v1/streams/" + stream + "/entries?after=" + cursor)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode == http.StatusOK {
		return ""
	}
	var problem struct {
		Code string `cbor:"0,keyasint"`
	}
	if err := cbor.Unmarshal(body, &problem); err != nil {
		t.Fatal(err)
	}
	return problem.Code
}

// A restore reports the affected streams. Afterwards invalidated cursors get the
// protocol's refusals, their long polls return immediately, and rereading works.
func TestAfterRestore(t *testing.T) {
	dir := t.TempDir()
	h := testStart(t, dir)
	for _, stream := range []string{"same", "back", "diverged", "passed", "replaced"} {
		h.Append(t, stream, 1, []byte("one"), []byte("two"))
	}
	old := h.BackUp(t)
	for _, stream := range []string{"back", "diverged", "passed", "gone"} {
		h.Append(t, stream, 1, []byte("three"))
	}
	cursors := make(map[string]string)
	for _, stream := range []string{"same", "back", "gone"} {
		cursors[stream] = h.Cursor(t, stream)
	}
	validCursor := h.Cursor(t, "same")
	for _, stream := range []string{"diverged", "passed"} {
		cursors[stream] = h.Cursor(t, stream)
	}
	h.Stop(t)

	// A stream of that name with another identity.
	other := testStart(t, t.TempDir())
	other.Append(t, "replaced", 1, []byte("one"))
	cursors["replaced"] = other.Cursor(t, "replaced")

	if _, err := (relay.Restore{File: old}).Run(t.Context(), dir); !isA[*relay.NewerError](err) {
		t.Fatalf("restore over newer data: got %v, want a NewerError", err)
	}
	done := testRestore(t, relay.Restore{File: old, Force: true}, dir)
	fates := make(map[string]relay.Fate)
	for _, s := range done.Streams {
		fates[s.Name] = s.Fate
	}
	if diff := cmp.Diff(map[string]relay.Fate{
		"same": relay.FateSame, "replaced": relay.FateSame, "back": relay.FateBack, "diverged": relay.FateBack,
		"passed": relay.FateBack, "gone": relay.FateGone,
	}, fates); diff != "" {
		t.Errorf("fates (-want +got):\n%s", diff)
	}

	h = testStart(t, dir)
	// Write different histories: one up to the old head and one past it.
	h.Append(t, "diverged", 1, []byte("not three"))
	h.Append(t, "passed", 1, []byte("not three"), []byte("four"))
	for stream, want := range map[string]string{
		"same": "", "back": "cursor_ahead", "diverged": "cursor_diverged", "passed": "cursor_diverged",
		"replaced": "stream_replaced", "gone": "stream_not_found",
	} {
		if got := h.ReadCode(t, stream, cursors[stream]); got != want {
			t.Errorf("read of %s: got code %q, want %q", stream, got, want)
		}
		if stream == "same" || stream == "diverged" {
			continue // the head equals the cursor's position, so a long poll would block
		}
		var heads testHeads
		status, err := testRequest(h.Client, http.MethodGet, h.URL+"/v1/wait?timeout=60&watch="+url.QueryEscape(stream+":"+cursors[stream]), nil, &heads)
		if err != nil || status != http.StatusOK || len(heads.Heads) != 1 || heads.Heads[0].Stream != stream {
			t.Errorf("long poll on %s = %+v, status %d, %v", stream, heads, status, err)
		}
	}
	h.Append(t, "same", 1, []byte("three"))
	if got := h.ReadCode(t, "same", validCursor); got != "" {
		t.Errorf("valid cursor refused with %q", got)
	}
	for _, stream := range []string{"back", "diverged", "passed"} {
		h.Cursor(t, stream) // checks the chain from its start
	}

	// The old data is intact in the aside folder.
	aside, err := relay.OpenReadOnly(t.Context(), done.Aside)
	if err != nil {
		t.Fatal(err)
	}
	defer aside.Close()
	if s, err := aside.Stream(t.Context(), console.StreamRef{Space: "default", Name: "back"}); err != nil || s.Head != 3 {
		t.Errorf("Stream = %+v, %v; want head 3", s, err)
	}
	if v, err := aside.Verify(t.Context(), console.StreamRef{}, nil); err != nil || !v.Sound() || v.Streams != 6 {
		t.Errorf("Verify = %+v, %v", v, err)
	}
}

// A restore classifies every stream and requires Force only if it discards data.
func TestFates(t *testing.T) {
	dir := t.TempDir()
	h := testStart(t, dir)
	h.Append(t, "notes", 1, []byte("one"))
	early := h.BackUp(t)
	h.Append(t, "notes", 1, []byte("two"))
	h.Append(t, "tasks", 1, []byte("first"))
	late := h.BackUp(t)
	h.Stop(t)

	fates := func(done relay.Restored) (list []string) {
		for _, s := range done.Streams {
			list = append(list, fmt.Sprintf("%s %d→%d %s", s.Name, s.Before, s.Head, s.Fate))
		}
		return list
	}
	expect := func(done relay.Restored, want ...string) {
		t.Helper()
		if diff := cmp.Diff(want, fates(done)); diff != "" {
			t.Errorf("fates (-want +got):\n%s", diff)
		}
	}
	fresh := filepath.Join(t.TempDir(), "new")
	expect(testRestore(t, relay.Restore{File: early}, fresh), "notes 0→1 new")
	expect(testRestore(t, relay.Restore{File: late}, fresh), "notes 1→2 forward", "tasks 0→1 new")
	expect(testRestore(t, relay.Restore{File: late}, fresh), "notes 2→2 same", "tasks 1→1 same")
	refused := func(file string) relay.Restored {
		t.Helper()
		before := snapshot(t, fresh)
		_, err := (relay.Restore{File: file}).Run(t.Context(), fresh)
		newer, ok := errors.AsType[*relay.NewerError](err)
		if !ok {
			t.Fatalf("got %v, want a NewerError", err)
		}
		if diff := cmp.Diff(before, snapshot(t, fresh)); diff != "" {
			t.Errorf("a refused restore changed files:\n%s", diff)
		}
		return relay.Restored{Streams: newer.Streams}
	}
	expect(refused(early), "notes 2→1 back", "tasks 1→0 gone")

	// Diverge from the backup.
	expect(testRestore(t, relay.Restore{File: early, Force: true}, fresh), "notes 2→1 back", "tasks 1→0 gone")
	h = testStart(t, fresh)
	h.Append(t, "notes", 1, []byte("other"))
	h.Append(t, "tasks", 1, []byte("other"))
	h.Stop(t)
	expect(refused(late), "notes 2→2 diverged", "tasks 1→1 replaced")
	h = testStart(t, fresh)
	h.Append(t, "notes", 1, []byte("more"))
	h.Stop(t)
	expect(refused(late), "notes 3→2 diverged", "tasks 1→1 replaced")
	expect(testRestore(t, relay.Restore{File: late, Force: true}, fresh), "notes 3→2 diverged", "tasks 1→1 replaced")
}

// snapshot returns the contents of all files in dir except the lock.
func snapshot(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := make(map[string]string)
	if err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() == "hearth.lock" {
			return err
		}
		data, err := os.ReadFile(path)
		files[path] = string(data)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return files
}

// Only an encrypted backup carries the relay's identity to another machine. Existing
// settings are kept.
func TestRestoreElsewhere(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "settings.json"), []byte(`{"name": "Home"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	h := testStart(t, dir)
	h.Append(t, "notes", 1, []byte("one"))
	plain := h.BackUp(t)
	if err := h.PlanBackups(backup.Plan{Keep: 1, Recipient: key.Recipient().String()}, false); err != nil {
		t.Fatal(err)
	}
	locked := h.BackUp(t)
	id := h.ID()
	h.Stop(t)

	elsewhere := t.TempDir()
	done := testRestore(t, relay.Restore{File: plain}, elsewhere)
	if done.ID != "" || done.Aside != "" {
		t.Errorf("%+v", done)
	}
	if data, err := os.ReadFile(filepath.Join(elsewhere, "settings.json")); string(data) != `{"name": "Home"}` {
		t.Errorf("settings = %q, %v; want those of the backup", data, err)
	}
	if err := os.WriteFile(filepath.Join(elsewhere, "settings.json"), []byte(`{}`), 0o600); err != nil {
		t.Fatal(err)
	}
	h = testStart(t, elsewhere)
	other := h.ID()
	h.Stop(t)
	if other == id {
		t.Error("an unencrypted backup contained the identity key")
	}
	done = testRestore(t, relay.Restore{File: locked, Identities: []byte(key.String())}, elsewhere)
	if done.ID != id || done.OldID != other || done.Aside == "" {
		t.Errorf("%+v", done)
	}
	if data, err := os.ReadFile(filepath.Join(elsewhere, "settings.json")); string(data) != "{}" {
		t.Errorf("settings = %q, %v; want them unchanged", data, err)
	}
	if _, err := os.Stat(filepath.Join(done.Aside, "identity.pem")); err != nil {
		t.Error(err)
	}
	h = testStart(t, elsewhere)
	if h.ID() != id {
		t.Error("the relay ID was not restored")
	}
	if list := testReadNotes(t, h.Client, h.URL); len(list) != 1 {
		t.Errorf("got %d entries, want 1", len(list))
	}
}

// A restore changes nothing if the backup is corrupt or the relay is running.
func TestRestoreRefused(t *testing.T) {
	dir := t.TempDir()
	h := testStart(t, dir)
	h.Append(t, "notes", 1, []byte("one"), []byte("two"))
	file := h.BackUp(t)
	if _, err := (relay.Restore{File: file, Force: true}).Run(t.Context(), dir); !isA[*relay.InUseError](err) {
		t.Errorf("running relay: got %v, want an InUseError", err)
	}
	h.Stop(t)
	before := snapshot(t, dir)
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{
		"empty": nil, "truncated": whole[:len(whole)-1], "flipped": bytes.Replace(whole, []byte("two"), []byte("twO"), 1), "text": []byte("hello"),
	} {
		corrupt := filepath.Join(t.TempDir(), "hurt")
		if err := os.WriteFile(corrupt, data, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, into := range []string{dir, filepath.Join(t.TempDir(), "new")} {
			_, err := (relay.Restore{File: corrupt, Force: true}).Run(t.Context(), into)
			if !isA[*archive.DamagedError](err) {
				t.Errorf("%s: got %v, want a DamagedError", name, err)
			}
			if into != dir && !errors.Is(statError(into), fs.ErrNotExist) {
				t.Errorf("%s: the data folder was created", name)
			}
		}
	}
	if diff := cmp.Diff(before, snapshot(t, dir)); diff != "" {
		t.Errorf("a refused restore changed files:\n%s", diff)
	}
}

func statError(path string) error {
	_, err := os.Stat(path)
	return err
}

// An unreadable database is replaced only with Force, and is kept aside.
func TestRestoreOverCorruptDatabase(t *testing.T) {
	dir := t.TempDir()
	h := testStart(t, dir)
	h.Append(t, "notes", 1, []byte("one"))
	file := h.BackUp(t)
	h.Stop(t)
	broken := slices.Repeat([]byte("broken"), 1000)
	if err := os.WriteFile(filepath.Join(dir, "hearth.db"), broken, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := (relay.Restore{File: file}).Run(t.Context(), dir); !isA[*relay.NewerError](err) {
		t.Errorf("got %v, want a NewerError", err)
	}
	done := testRestore(t, relay.Restore{File: file, Force: true}, dir)
	if data, err := os.ReadFile(filepath.Join(done.Aside, "hearth.db")); !bytes.Equal(data, broken) {
		t.Errorf("the old database was not kept: %v", err)
	}
	h = testStart(t, dir)
	if list := testReadNotes(t, h.Client, h.URL); len(list) != 1 {
		t.Errorf("got %d entries, want 1", len(list))
	}
}
