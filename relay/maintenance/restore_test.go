package maintenance_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
	"hearth/relay/store/archive"
)

// A restore reports the affected streams. Afterwards invalidated cursors get the
// protocol's refusals, their long polls return immediately, and rereading works.
func TestAfterRestore(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	for _, stream := range []string{"same", "back", "diverged", "passed", "replaced"} {
		srv.Append(t, stream, 1, []byte("one"), []byte("two"))
	}
	old := srv.BackUp(t)
	for _, stream := range []string{"back", "diverged", "passed", "gone"} {
		srv.Append(t, stream, 1, []byte("three"))
	}
	cursors := make(map[string]string)
	for _, stream := range []string{"same", "back", "gone"} {
		cursors[stream] = srv.Cursor(t, stream)
	}
	validCursor := srv.Cursor(t, "same")
	for _, stream := range []string{"diverged", "passed"} {
		cursors[stream] = srv.Cursor(t, stream)
	}
	srv.Stop(t)

	// A stream of that name with another identity.
	other := relaytest.Start(t, t.TempDir())
	other.Append(t, "replaced", 1, []byte("one"))
	cursors["replaced"] = other.Cursor(t, "replaced")

	if _, err := (relay.Restore{File: old}).Run(t.Context(), dir); !cause.Has[*relay.NewerError](err) {
		t.Fatalf("restore over newer data: got %v, want a NewerError", err)
	}
	done := relaytest.Restore(t, relay.Restore{File: old, Force: true}, dir)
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

	srv = relaytest.Start(t, dir)
	// Write different histories: one up to the old head and one past it.
	srv.Append(t, "diverged", 1, []byte("not three"))
	srv.Append(t, "passed", 1, []byte("not three"), []byte("four"))
	for stream, want := range map[string]string{
		"same": "", "back": "cursor_ahead", "diverged": "cursor_diverged", "passed": "cursor_diverged",
		"replaced": "stream_replaced", "gone": "stream_not_found",
	} {
		if got := srv.ReadCode(t, stream, cursors[stream]); got != want {
			t.Errorf("read of %s: got code %q, want %q", stream, got, want)
		}
		if stream == "same" || stream == "diverged" {
			continue // the head equals the cursor's position, so a long poll would block
		}
		var heads relaytest.Heads
		status, err := relaytest.Request(srv.Client, http.MethodGet, srv.URL+"/v1/wait?timeout=60&watch="+url.QueryEscape(stream+":"+cursors[stream]), nil, &heads)
		if err != nil || status != http.StatusOK || len(heads.Heads) != 1 || heads.Heads[0].Stream != stream {
			t.Errorf("long poll on %s = %+v, status %d, %v", stream, heads, status, err)
		}
	}
	srv.Append(t, "same", 1, []byte("three"))
	if got := srv.ReadCode(t, "same", validCursor); got != "" {
		t.Errorf("valid cursor refused with %q", got)
	}
	for _, stream := range []string{"back", "diverged", "passed"} {
		srv.Cursor(t, stream) // checks the chain from its start
	}

	// The old data is intact in the aside folder.
	aside, err := relay.OpenReadOnly(t.Context(), done.Aside)
	if err != nil {
		t.Fatal(err)
	}
	defer aside.Close()
	if s, err := aside.Stream(t.Context(), admin.StreamRef{Space: "default", Name: "back"}); err != nil || s.Head != 3 {
		t.Errorf("Stream = %+v, %v; want head 3", s, err)
	}
	if v, err := aside.Verify(t.Context(), admin.StreamRef{}, nil); err != nil || !v.Sound() || v.Streams != 6 {
		t.Errorf("Verify = %+v, %v", v, err)
	}
}

// A restore classifies every stream and requires Force only if it discards data.
func TestRestoreOutcomes(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("one"))
	early := srv.BackUp(t)
	srv.Append(t, "notes", 1, []byte("two"))
	srv.Append(t, "tasks", 1, []byte("first"))
	late := srv.BackUp(t)
	srv.Stop(t)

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
	expect(relaytest.Restore(t, relay.Restore{File: early}, fresh), "notes 0→1 new")
	expect(relaytest.Restore(t, relay.Restore{File: late}, fresh), "notes 1→2 forward", "tasks 0→1 new")
	expect(relaytest.Restore(t, relay.Restore{File: late}, fresh), "notes 2→2 same", "tasks 1→1 same")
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
	expect(relaytest.Restore(t, relay.Restore{File: early, Force: true}, fresh), "notes 2→1 back", "tasks 1→0 gone")
	srv = relaytest.Start(t, fresh)
	srv.Append(t, "notes", 1, []byte("other"))
	srv.Append(t, "tasks", 1, []byte("other"))
	srv.Stop(t)
	expect(refused(late), "notes 2→2 diverged", "tasks 1→1 replaced")
	srv = relaytest.Start(t, fresh)
	srv.Append(t, "notes", 1, []byte("more"))
	srv.Stop(t)
	expect(refused(late), "notes 3→2 diverged", "tasks 1→1 replaced")
	expect(relaytest.Restore(t, relay.Restore{File: late, Force: true}, fresh), "notes 3→2 diverged", "tasks 1→1 replaced")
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

// Only an encrypted backup carries the relay's identity to another computer. Existing
// settings are kept.
func TestRestoreToNewFolder(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "settings.json"), []byte(`{"name": "Home"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("one"))
	plain := srv.BackUp(t)
	if err := srv.PlanBackups(backup.Plan{Keep: 1, Recipient: key.Recipient().String()}, false); err != nil {
		t.Fatal(err)
	}
	locked := srv.BackUp(t)
	id := srv.ID()
	srv.Stop(t)

	elsewhere := t.TempDir()
	done := relaytest.Restore(t, relay.Restore{File: plain}, elsewhere)
	if done.ID != "" || done.Aside != "" {
		t.Errorf("%+v", done)
	}
	if data, err := os.ReadFile(filepath.Join(elsewhere, "settings.json")); string(data) != `{"name": "Home"}` {
		t.Errorf("settings = %q, %v; want those of the backup", data, err)
	}
	if err := os.WriteFile(filepath.Join(elsewhere, "settings.json"), []byte(`{}`), 0o600); err != nil {
		t.Fatal(err)
	}
	srv = relaytest.Start(t, elsewhere)
	other := srv.ID()
	srv.Stop(t)
	if other == id {
		t.Error("an unencrypted backup contained the identity key")
	}
	done = relaytest.Restore(t, relay.Restore{File: locked, Identities: []byte(key.String())}, elsewhere)
	if done.ID != id || done.OldID != other || done.Aside == "" {
		t.Errorf("%+v", done)
	}
	if data, err := os.ReadFile(filepath.Join(elsewhere, "settings.json")); string(data) != "{}" {
		t.Errorf("settings = %q, %v; want them unchanged", data, err)
	}
	if _, err := os.Stat(filepath.Join(done.Aside, "identity.pem")); err != nil {
		t.Error(err)
	}
	srv = relaytest.Start(t, elsewhere)
	if srv.ID() != id {
		t.Error("the relay ID was not restored")
	}
	if list := relaytest.ReadNotes(t, srv.Client, srv.URL); len(list) != 1 {
		t.Errorf("got %d entries, want 1", len(list))
	}
}

// A restore changes nothing if the backup is corrupt or the relay is running.
func TestRestoreRefused(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("one"), []byte("two"))
	file := srv.BackUp(t)
	if _, err := (relay.Restore{File: file, Force: true}).Run(t.Context(), dir); !cause.Has[*relay.InUseError](err) {
		t.Errorf("running relay: got %v, want an InUseError", err)
	}
	srv.Stop(t)
	before := snapshot(t, dir)
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	flipped := bytes.Clone(whole)
	flipped[len(flipped)/2] ^= 1
	for name, data := range map[string][]byte{
		"empty": nil, "truncated": whole[:len(whole)-1], "flipped": flipped, "text": []byte("hello"),
	} {
		corrupt := filepath.Join(t.TempDir(), "corrupt")
		if err := os.WriteFile(corrupt, data, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, into := range []string{dir, filepath.Join(t.TempDir(), "new")} {
			_, err := (relay.Restore{File: corrupt, Force: true}).Run(t.Context(), into)
			if !cause.Has[*archive.CorruptError](err) {
				t.Errorf("%s: got %v, want a CorruptError", name, err)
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
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("one"))
	file := srv.BackUp(t)
	srv.Stop(t)
	broken := slices.Repeat([]byte("broken"), 1000)
	if err := os.WriteFile(filepath.Join(dir, "hearth.db"), broken, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := (relay.Restore{File: file}).Run(t.Context(), dir); !cause.Has[*relay.NewerError](err) {
		t.Errorf("got %v, want a NewerError", err)
	}
	done := relaytest.Restore(t, relay.Restore{File: file, Force: true}, dir)
	if data, err := os.ReadFile(filepath.Join(done.Aside, "hearth.db")); !bytes.Equal(data, broken) {
		t.Errorf("the old database was not kept: %v", err)
	}
	srv = relaytest.Start(t, dir)
	if list := relaytest.ReadNotes(t, srv.Client, srv.URL); len(list) != 1 {
		t.Errorf("got %d entries, want 1", len(list))
	}
}
