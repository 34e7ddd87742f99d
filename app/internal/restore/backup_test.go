package restore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"hearth/app/internal/foldersync"
	"hearth/internal/admin"
	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/internal/recovery"
	"hearth/relay/backup"
	"hearth/relay/client"
	"hearth/relay/console"
)

func TestGetFilesFromEachKindOfBackup(t *testing.T) {
	h := newHome(t)
	large := random(1, 3<<20)
	notes := h.covered("notes", "My Notes", files{"a/b.txt": "old", "gone": "x", "empty": "", "large": large})
	h.must(os.Remove(filepath.Join(notes.dir, "gone")))
	h.change(notes, files{"a/b.txt": "newer"})
	h.cover(h.sync(foldersync.Options{Stream: "old", Format: 1}, files{"large": large}), "Old")
	h.covered("guests/notes", "Guests", files{"c": "guest"})
	want := files{"My Notes/a/b.txt": "newer", "My Notes/empty": "", "My Notes/large": large, "Old/large": large, "Guests/c": "guest"}

	for _, r := range []console.RestoreRequest{
		h.backUp(backup.Plan{}),
		h.backUp(backup.Plan{Recipient: h.publicKey}),
		h.backUp(backup.Plan{Incremental: true}),
		h.backUp(backup.Plan{Incremental: true, Recipient: h.publicKey}),
		h.backUpOffsite(buckettest.Start(t)),
	} {
		var source files
		if r.File != "" {
			source = h.read(r.File)
		}

		c := h.check(r)
		var got []string
		for _, f := range c.Folders {
			got = append(got, fmt.Sprint(f.Name, " ", f.Files, " ", f.Bytes, " ", f.Creator, " ", f.Covered))
		}
		if want := "Guests 1 5 laptop true, My Notes 3 3145733 laptop true, Old 1 3145728 laptop true"; !c.Sound() || strings.Join(got, ", ") != want {
			t.Errorf("%s: got %+v, want %s", c.Source, c, want)
		}

		dir := filepath.Join(t.TempDir(), "new")
		if e := h.get(r, admin.BackupSelection{}, dir); !e.Complete() {
			t.Errorf("%s: got %+v", c.Source, e)
		}
		h.wantFiles(dir, want)
		if info, err := os.Stat(filepath.Join(dir, "My Notes", "a", "b.txt")); err != nil || !info.ModTime().Equal(modified) {
			t.Errorf("%s: the file lacks its date: %v", c.Source, err)
		}

		if r.File != "" {
			h.wantFiles(r.File, source)
		}
	}
}

func TestSelectionAndPassphrase(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a/1": "1", "ab": "2", "é/3": "3"})
	h.sync(foldersync.Options{Stream: "photos"}, files{"a/4": "4"})
	h.sync(foldersync.Options{Stream: "old", Format: 1}, files{"5": "5"})
	app, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: h.url}, Stream: "app", Passphrase: passphrase, Create: true, Initial: [][]byte{{1}}})
	h.must(err)
	h.must(app.Close())
	r := h.backUp(backup.Plan{Incremental: true})

	dir := t.TempDir()
	e := h.get(r, admin.BackupSelection{}, dir)
	if e.Complete() || len(e.Locked) != 3 || e.Locked[0].Name != "photos" || e.Locked[0].Unlisted || !e.Locked[1].Unlisted {
		t.Errorf("got %+v, want three locked streams", e)
	}

	for text, s := range map[string]admin.BackupSelection{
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

	e = h.get(r, admin.BackupSelection{Passphrase: " " + passphrase}, dir)
	if !e.Complete() || e.Folders[0].Present != 3 || e.Folders[0].Written != 0 {
		t.Errorf("got %+v, want the rest", e)
	}
	h.wantFiles(dir, files{"Notes/a/1": "1", "Notes/ab": "2", "Notes/é/3": "3", "photos/a/4": "4", "old/5": "5"})

	dir = t.TempDir()
	h.get(r, admin.BackupSelection{Paths: []string{"./a/"}}, dir)
	h.get(r, admin.BackupSelection{Stream: stream("notes"), Paths: []string{"e\u0301/3", "ab"}}, dir)
	h.wantFiles(dir, files{"Notes/a/1": "1", "photos/a/4": "4", "é/3": "3", "ab": "2"})

	list, err := h.reader.ListBackupFiles(t.Context(), r, admin.BackupSelection{Stream: stream("notes")})
	if err != nil || len(list) != 3 || list[1].Path != "ab" || list[1].Size != 1 || !list[1].Modified.Equal(modified) {
		t.Errorf("got %+v, %v", list, err)
	}
}

func TestWrongRecoveryFile(t *testing.T) {
	h := newHome(t)
	r := h.backUp(backup.Plan{Recipient: h.publicKey})
	other, err := recovery.Generate()
	h.must(err)
	otherPath := filepath.Join(t.TempDir(), "other.txt")
	h.must(other.Create(otherPath))

	for path, want := range map[string]error{"": console.ErrRecoveryFileNeeded, otherPath: admin.ErrWrongRecoveryFile} {
		r.RecoveryFile = path
		if _, err := h.reader.ListBackup(t.Context(), r, nil); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

// Any writer can seal a folder under any name.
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
		t.Skip(err)
	}

	h.get(r, admin.BackupSelection{}, dir)
	e := h.get(r, admin.BackupSelection{Passphrase: passphrase}, dir)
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
	got := h.get(r, admin.BackupSelection{Stream: stream("notes")}, dir).Folders[0]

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

	// What the directory holds during the download is what a crash leaves.
	dir := t.TempDir()
	var crashed files
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := admin.BackupSelection{Stream: stream("notes")}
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
	e := h.get(h.backUp(backup.Plan{}), admin.BackupSelection{}, dir)
	if e.Complete() || e.Folders[0].MovedTo != "notes-2" || e.Locked[0].Name != "notes-2" {
		t.Errorf("while only the old stream is covered: got %+v", e)
	}

	dir = t.TempDir()
	e = h.get(h.backUp(backup.Plan{}), admin.BackupSelection{Passphrase: "another passphrase"}, dir)
	h.wantFiles(dir, files{"notes-2/a": "newer"})
	if !e.Complete() {
		t.Errorf("with the new passphrase: got %+v", e)
	}

	h.cover(notes, "Notes")
	dir = t.TempDir()
	h.get(h.backUp(backup.Plan{}), admin.BackupSelection{}, dir)
	h.wantFiles(dir, files{"Notes/a": "newer"})
}

func TestStreamByFolderName(t *testing.T) {
	h := newHome(t)
	notes := h.covered("notes", "Notes", files{"a": "old"})
	h.must(notes.Move(t.Context(), "notes-2", "another passphrase"))
	h.change(notes, files{"a": "newer"})
	list := func(name string) error {
		_, err := h.reader.ListBackupFiles(t.Context(), h.backUp(backup.Plan{}), admin.BackupSelection{Stream: stream(name)})
		return err
	}
	h.wantError(list("missing"), "it has: notes (outdated: moved to notes-2), notes-2")

	h.cover(notes, "Notes")
	h.wantError(list("missing"), "it has: notes-2 (Notes)")
	dir := t.TempDir()
	h.get(h.backUp(backup.Plan{}), admin.BackupSelection{Stream: stream("Notes")}, dir)
	h.wantFiles(dir, files{"a": "newer"})

	h.sync(foldersync.Options{Stream: "photos"}, files{"b": "1"})
	h.covered("pictures", "Photos", files{"c": "2"})
	h.wantError(list("Photos"), "choose a stream: photos, pictures (Photos)")
}

func TestOutageKeepsItsCause(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a": random(1, 20_000)})
	server := buckettest.Start(t)
	r := h.backUpOffsite(server)

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	explained := make(chan error, 1) // what a client that gave up now would report
	giveUp := sync.OnceFunc(func() {
		explained <- h.reader.backup.explain(client.ErrUnavailable)
		cancel()
	})
	ctx = bucket.OnOutage(ctx, func(error) { giveUp() })
	_, err := h.reader.ListBackup(ctx, r, nil)
	h.must(err)

	server.Intercept(buckettest.Down)
	if _, err := h.reader.GetFiles(ctx, r, admin.BackupSelection{}, t.TempDir(), nil); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want the outage to be reported", err)
	}
	if err := <-explained; !errors.Is(err, bucket.ErrUnreachable) {
		t.Errorf("got %v, want the bucket's error", err)
	}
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
	e := h.get(h.backUp(backup.Plan{}), admin.BackupSelection{Passphrase: "another passphrase"}, dir)
	h.wantFiles(dir, files{"Notes/a": "1"})
	if len(e.Folders) != 1 || !e.Complete() {
		t.Errorf("got %+v", e)
	}
}

func TestDamageCostsOnlyItsFiles(t *testing.T) {
	h := newHome(t)
	all := files{"a": random(1, 20_000), "b": random(2, 20_000), "c": random(3, 20_000)}
	h.covered("notes", "Notes", all)
	want := maps.Clone(all)
	delete(want, "b")

	full := h.backUp(backup.Plan{})
	h.damage(h.glob(full.File, "*.backup")[0])
	beside := h.backUp(backup.Plan{Incremental: true})
	h.damage(h.glob(beside.File, backup.BlobsFolder, "*", "??", "*")[0])
	alone := h.backUp(backup.Plan{Incremental: true})
	h.must(os.RemoveAll(filepath.Join(alone.File, backup.BlobsFolder)))

	// A backup keeps what is left of a blob that the relay has lost.
	h.damage(h.glob(h.data, "blobs", "*", "??", "*")[0])
	remains := h.backUp(backup.Plan{Incremental: true, Recipient: h.publicKey})
	remainsInFull := h.backUp(backup.Plan{Recipient: h.publicKey})

	for r, want := range map[console.RestoreRequest]files{full: want, beside: want, remains: want, remainsInFull: want, alone: {}} {
		dir := t.TempDir()
		e := h.get(r, admin.BackupSelection{Stream: stream("notes")}, dir)
		h.wantFiles(dir, want)
		failed := e.Folders[0].Failed
		if e.Complete() || len(failed) != len(all)-len(want) || !strings.Contains(failed[0].Reason, "missing or damaged") {
			t.Errorf("got %+v", e)
		}

		c := h.check(r)
		if c.Sound() || c.LostBlobs != 1 || c.DamagedFile != (r == full) || len(c.Folders[0].LostFiles) != len(failed) || !slices.Contains(c.Folders[0].LostFiles, "b") {
			t.Errorf("got %+v", c)
		}
	}

	encrypted := h.glob(remainsInFull.File, "*.age")[0]
	h.damage(encrypted)
	_, err := h.reader.CheckBackup(t.Context(), console.RestoreRequest{File: encrypted, RecoveryFile: h.key}, nil)
	h.wantError(err, "corrupt")
}

// countingProxy returns the endpoint of a proxy that counts the bytes of the responses' bodies.
func countingProxy(t *testing.T, server *buckettest.Server, served *atomic.Int64) string {
	target, _ := url.Parse(server.URL)
	proxy := httputil.NewSingleHostReverseProxy(target)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		response := httptest.NewRecorder()
		proxy.ServeHTTP(response, r)
		served.Add(int64(response.Body.Len()))
		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		_, _ = response.Body.WriteTo(w)
	}))
	t.Cleanup(front.Close)
	return front.URL
}

func TestOneFileDownloadsLittle(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a": random(1, 4<<20), "small": "wanted", "z": random(2, 4<<20)})
	server := buckettest.Start(t)
	r := h.backUpOffsite(server)
	before := server.Objects("")
	var served atomic.Int64
	r.Bucket.Endpoint = countingProxy(t, server, &served)

	const listings = 20 << 10
	limit := int64(listings)
	for name, data := range before {
		if backup.HasBackupSuffix(name) {
			limit += int64(len(data))
		}
	}

	_, err := h.reader.ListBackup(t.Context(), r, nil)
	h.must(err)
	opening := served.Load()
	s := admin.BackupSelection{Stream: stream("notes"), Paths: []string{"small"}}
	_, err = h.reader.ListBackupFiles(t.Context(), r, s)
	h.must(err)
	dir := t.TempDir()
	h.get(r, s, dir)

	h.wantFiles(dir, files{"small": "wanted"})
	if total := served.Load(); total > limit || total-opening > 100 {
		t.Errorf("downloaded %d bytes to open the backup and %d in all, want at most %d", opening, total, limit)
	}
	if !maps.EqualFunc(before, server.Objects(""), slices.Equal) {
		t.Error("the bucket has changed")
	}

	// A bucket that refuses is no damage.
	server.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		buckettest.Refuse(w, http.StatusForbidden, "InvalidAccessKeyId", "expired")
		return true
	})
	_, err = h.reader.GetFiles(t.Context(), r, s, t.TempDir(), nil)
	h.wantError(err, "InvalidAccessKeyId")
	_, err = h.reader.CheckBackup(t.Context(), r, nil)
	h.wantError(err, "InvalidAccessKeyId")
}

func TestTemporaryRelayIsPrivateAndReadOnly(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a": random(1, 2<<20)})
	h.check(h.backUp(backup.Plan{Recipient: h.publicKey}))
	b := h.reader.backup

	if _, err := client.BlobStreams(t.Context(), client.Relay{URL: b.view.URL}); !errors.Is(err, client.ErrRevoked) {
		t.Errorf("without a key: got %v", err)
	}

	plain, err := client.OpenPlain(b.relay("default"), "notes")
	h.must(err)
	defer plain.Close()
	if err := plain.Append(t.Context(), []byte("x")); !errors.Is(err, client.ErrForbidden) {
		t.Errorf("a write: got %v", err)
	}

	size := 0
	for _, content := range h.read(b.temp.path) {
		size += len(content)
	}
	if size > 1<<20 {
		t.Errorf("the temporary data has %d bytes, so it may hold the content", size)
	}
}
