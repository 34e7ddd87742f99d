package restore

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

func TestSelectionAndPassphrase(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a/1": "1", "ab": "2", "é/3": "3"})
	h.sync(foldersync.Options{Stream: "photos"}, files{"a/4": "4"})
	h.syncFormat1("old", files{"5": "5"})
	app, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: h.url}, Stream: "app", Passphrase: passphrase, Create: true, Initial: [][]byte{{1}}})
	h.must(err)
	h.must(app.Close())
	r := h.backUp(backup.Plan{Incremental: true})

	dir := t.TempDir()
	e := h.get(r, computer.BackupSelection{}, dir)
	if e.Complete() || len(e.Locked) != 3 || e.Locked[0].Name != "photos" || e.Locked[0].Unlisted || !e.Locked[1].Unlisted {
		t.Errorf("got %+v, want three locked streams", e)
	}

	for text, s := range map[string]computer.BackupSelection{
		"opens none":                 {Passphrase: "wrong"},
		"the passphrase is wrong":    {Stream: stream("photos"), Passphrase: "wrong"},
		"needs its passphrase":       {Stream: stream("photos")},
		"it has: notes, photos, old": {Stream: stream("letters")},
		`has "missing"`:              {Paths: []string{"a", "missing"}},
		`"../a" is not a path`:       {Paths: []string{"../a"}},
		`"/a" is not a path`:         {Paths: []string{"/a"}},
	} {
		to := filepath.Join(dir, "unused")
		_, err := h.reader.GetFiles(t.Context(), r, s, to, nil)
		h.wantError(err, text)
		if _, err := os.Stat(to); err == nil {
			t.Errorf("%+v has created the directory", s)
		}
	}

	e = h.get(r, computer.BackupSelection{Passphrase: " " + passphrase}, dir)
	if !e.Complete() || e.Folders[0].Present != 3 || e.Folders[0].Written != 0 {
		t.Errorf("got %+v, want the rest", e)
	}
	h.wantFiles(dir, files{"Notes/a/1": "1", "Notes/ab": "2", "Notes/é/3": "3", "photos/a/4": "4", "old/5": "5"})

	dir = t.TempDir()
	h.get(r, computer.BackupSelection{Paths: []string{"./a/"}}, dir)
	h.get(r, computer.BackupSelection{Stream: stream("notes"), Paths: []string{"e\u0301/3", "ab"}}, dir)
	h.wantFiles(dir, files{"Notes/a/1": "1", "photos/a/4": "4", "é/3": "3", "ab": "2"})

	list, err := h.reader.ListBackupFiles(t.Context(), r, computer.BackupSelection{Stream: stream("notes")})
	if err != nil || len(list) != 3 || list[1].Path != "ab" || list[1].Size != 1 || !list[1].Modified.Equal(modified) {
		t.Errorf("got %+v, %v", list, err)
	}
}

func TestSnapshotsAreNoLockedFolder(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a": "1"})
	putSnapshot := func(name string) {
		s, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: h.url}, Stream: name, Passphrase: passphrase, Create: true})
		h.must(err)
		defer s.Close()
		plain, err := client.OpenPlain(client.Relay{URL: h.url}, name)
		h.must(err)
		defer plain.Close()
		head, err := plain.Head(t.Context())
		h.must(err)
		_, err = s.PutBlob(t.Context(), slices.Concat(make([]byte, 8), head.ID[:], []byte("link and state")))
		h.must(err)
	}

	putSnapshot("app")
	for _, incremental := range []bool{false, true} {
		e := h.get(h.backUp(backup.Plan{Incremental: incremental}), computer.BackupSelection{}, t.TempDir())
		if !e.Complete() || len(e.Locked) != 1 {
			t.Errorf("incremental %t: got %+v, want all files, and the app named", incremental, e)
		}
	}

	h.sync(foldersync.Options{Stream: "photos"}, files{"b": random(1, 100_000)})
	putSnapshot("photos")
	if e := h.get(h.backUp(backup.Plan{Incremental: true}), computer.BackupSelection{}, t.TempDir()); e.Complete() {
		t.Errorf("a snapshot has hidden a locked folder: %+v", e)
	}
}

// Any writer can wrap a folder under any name.
func TestFolderNamesStayInsideAndApart(t *testing.T) {
	h := newHome(t)
	h.sync(foldersync.Options{Stream: "notes"}, files{"f": "first"})
	for i, name := range []string{"NOTES", "../outside", "..", `C:\x`, "con", ".hearth-sync", "link"} {
		h.covered(fmt.Sprint("s", i), name, files{"f": name})
	}
	h.covered("guests/notes", "Notes", files{"f": "guest"})
	r := h.backUp(backup.Plan{})

	top := t.TempDir()
	dir := filepath.Join(top, "to")
	h.must(os.Mkdir(dir, 0o700))
	if err := os.Symlink(top, filepath.Join(dir, "link")); err != nil {
		needtest.Missing(t, "needs symbolic links: %v", err)
	}

	h.get(r, computer.BackupSelection{}, dir)
	e := h.get(r, computer.BackupSelection{Passphrase: passphrase}, dir)
	h.wantFiles(top, files{
		"to/notes/f": "first", "to/NOTES (2)/f": "NOTES", "to/_outside/f": "../outside", "to/folder/f": "..", "to/C__x/f": `C:\x`,
		"to/folder con/f": "con", "to/hearth-sync/f": ".hearth-sync", "to/Notes (3)/f": "guest",
	})
	if e.Complete() {
		t.Errorf("got %+v, want a failure for the link", e)
	}
}

func TestGetFilesReplacesNothing(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"edited": "backup", "same": "same", "dir": "file", "file/below": "x", "new": "new"})
	r := h.backUp(backup.Plan{})

	dir := t.TempDir()
	want := files{"edited": "mine!!", "same": "same", "dir/mine": "mine", "file": "mine"}
	h.write(dir, want)
	got := h.get(r, computer.BackupSelection{Stream: stream("notes")}, dir).Folders[0]

	want["new"] = "new"
	h.wantFiles(dir, want)
	var failed []string
	for _, f := range got.Failed {
		failed = append(failed, f.Path)
	}
	slices.Sort(failed)
	if got.Written != 1 || got.Present != 1 || !slices.Equal(failed, []string{"dir", "edited", "file", "file/below"}) {
		t.Errorf("got %+v", got)
	}
}

func TestInterruptedRunIsRepeated(t *testing.T) {
	h := newHome(t)
	want := files{"a": "small", "b": random(1, 2<<20), "c": random(2, 2<<20)}
	h.covered("notes", "Notes", want)
	r := h.backUp(backup.Plan{Incremental: true})
	h.check(r)

	// A crash leaves the directory as it is during the download.
	dir := t.TempDir()
	var crashed files
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := computer.BackupSelection{Stream: stream("notes")}
	_, err := h.reader.GetFiles(ctx, r, s, dir, func(done, total uint64) {
		if done > total/4 && crashed == nil {
			crashed = h.read(dir)
			cancel()
		}
	})
	if len(crashed) == 0 || err != nil && !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v with %d temporary files", err, len(crashed))
	}

	afterCrash := t.TempDir()
	h.write(afterCrash, crashed)
	for _, dir := range []string{dir, afterCrash} {
		if e := h.get(r, s, dir); !e.Complete() {
			t.Errorf("got %+v", e)
		}
		h.wantFiles(dir, want)
	}
}

func TestMovedFolderIsWrittenOnce(t *testing.T) {
	h := newHome(t)
	notes := h.covered("notes", "Notes", files{"a": "old"})
	h.must(notes.Move(t.Context(), "notes-2", "another passphrase"))
	h.change(notes, files{"a": "newer"})

	dir := t.TempDir()
	e := h.get(h.backUp(backup.Plan{}), computer.BackupSelection{}, dir)
	if e.Complete() || e.Folders[0].MovedTo != "notes-2" || e.Locked[0].Name != "notes-2" {
		t.Errorf("while only the old stream is covered: got %+v", e)
	}

	dir = t.TempDir()
	e = h.get(h.backUp(backup.Plan{}), computer.BackupSelection{Passphrase: "another passphrase"}, dir)
	h.wantFiles(dir, files{"notes-2/a": "newer"})
	if !e.Complete() {
		t.Errorf("with the new passphrase: got %+v", e)
	}

	h.cover(notes, "Notes")
	dir = t.TempDir()
	h.get(h.backUp(backup.Plan{}), computer.BackupSelection{}, dir)
	h.wantFiles(dir, files{"Notes/a": "newer"})
}

func TestStreamByFolderName(t *testing.T) {
	h := newHome(t)
	notes := h.covered("notes", "Notes", files{"a": "old"})
	h.must(notes.Move(t.Context(), "notes-2", "another passphrase"))
	h.change(notes, files{"a": "newer"})
	list := func(name string) error {
		_, err := h.reader.ListBackupFiles(t.Context(), h.backUp(backup.Plan{}), computer.BackupSelection{Stream: stream(name)})
		return err
	}
	h.wantError(list("missing"), "it has: notes (outdated: moved to notes-2), notes-2")

	h.cover(notes, "Notes")
	h.wantError(list("missing"), "it has: notes-2 (Notes)")
	dir := t.TempDir()
	h.get(h.backUp(backup.Plan{}), computer.BackupSelection{Stream: stream("Notes")}, dir)
	h.wantFiles(dir, files{"a": "newer"})

	h.sync(foldersync.Options{Stream: "photos"}, files{"b": "1"})
	h.covered("pictures", "Photos", files{"c": "2"})
	h.wantError(list("Photos"), "choose a stream: photos, pictures (Photos)")
}

func TestUnfinishedMoveHidesNoFile(t *testing.T) {
	h := newHome(t)
	var refuse atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refuse.Load() && r.Method == http.MethodPut {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		h.relay.ServeHTTP(w, r)
	}))
	defer server.Close()
	h.url = server.URL

	notes := h.covered("notes", "Notes", files{"a": "1"})
	refuse.Store(true)
	if notes.Move(t.Context(), "notes-2", "another passphrase") == nil {
		t.Fatal("the move has finished")
	}

	dir := t.TempDir()
	e := h.get(h.backUp(backup.Plan{}), computer.BackupSelection{Passphrase: "another passphrase"}, dir)
	h.wantFiles(dir, files{"Notes/a": "1"})
	if len(e.Folders) != 1 || !e.Complete() {
		t.Errorf("got %+v", e)
	}
}

func TestLockedFolderOfFormat1(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"1": "1"})
	old := h.syncFormat1("old", files{"2": "2"})

	plain, err := client.OpenPlain(old.relay, "old")
	h.must(err)
	defer plain.Close()
	head, err := plain.Head(t.Context())
	h.must(err)

	entries, err := client.OpenPlain(old.relay, admin.RecoveryStream)
	h.must(err)
	defer entries.Close()

	// These entries name no existing stream.
	for _, name := range []string{"old", "erased", "../old"} {
		h.must(entries.Append(t.Context(), recovery.Entry{Name: "Old", Stream: name}.Encode()))
	}
	if e := h.get(h.backUp(backup.Plan{}), computer.BackupSelection{}, t.TempDir()); !e.Complete() {
		t.Errorf("got %+v, want no locked folder", e)
	}

	h.must(entries.Append(t.Context(), recovery.Entry{Name: "Old", Stream: "old", Identity: *head.ID}.Encode()))
	r := h.backUp(backup.Plan{})
	if e := h.get(r, computer.BackupSelection{}, t.TempDir()); e.Complete() {
		t.Errorf("got %+v, want a locked folder", e)
	}
	if e := h.get(r, computer.BackupSelection{Passphrase: passphrase}, t.TempDir()); !e.Complete() {
		t.Errorf("got %+v, want all files", e)
	}
}
