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

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

func TestGetFilesFromEachKindOfBackup(t *testing.T) {
	needtest.Long(t, "makes each kind of backup")
	h := newHome(t)
	large := random(1, 3<<20)
	notes := h.covered("notes", "My Notes", files{"a/b.txt": "old", "gone": "x", "empty": "", "large": large})
	h.must(os.Remove(filepath.Join(notes.dir, "gone")))
	h.change(notes, files{"a/b.txt": "newer"})
	h.cover(h.syncFormat1("old", files{"large": large}), "Old")
	h.covered("guests/notes", "Guests", files{"c": "guest"})
	want := files{"My Notes/a/b.txt": "newer", "My Notes/empty": "", "My Notes/large": large, "Old/large": large, "Guests/c": "guest"}

	for _, r := range []computer.RestoreRequest{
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
		if e := h.get(r, computer.BackupSelection{}, dir); !e.Complete() {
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

func TestWrongRecoveryFile(t *testing.T) {
	h := newHome(t)
	r := h.backUp(backup.Plan{Recipient: h.publicKey})
	other, err := recovery.Generate()
	h.must(err)
	otherPath := filepath.Join(t.TempDir(), "other.txt")
	h.must(other.Create(otherPath))

	for path, want := range map[string]error{"": computer.ErrRecoveryFileNeeded, otherPath: computer.ErrWrongRecoveryFile} {
		r.RecoveryFile = path
		if _, err := h.reader.ListBackup(t.Context(), r, nil); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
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
	if _, err := h.reader.GetFiles(ctx, r, computer.BackupSelection{}, t.TempDir(), nil); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want the outage to be reported", err)
	}
	if err := <-explained; !errors.Is(err, bucket.ErrUnreachable) {
		t.Errorf("got %v, want the bucket's error", err)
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

	for r, want := range map[computer.RestoreRequest]files{full: want, beside: want, remains: want, remainsInFull: want, alone: {}} {
		dir := t.TempDir()
		e := h.get(r, computer.BackupSelection{Stream: stream("notes")}, dir)
		h.wantFiles(dir, want)
		failed := e.Folders[0].Failed
		if e.Complete() || len(failed) != len(all)-len(want) || !strings.Contains(failed[0].Reason, "missing or damaged") {
			t.Errorf("got %+v", e)
		}

		c := h.check(r)
		if !slices.Equal(e.LostIDs, c.LostIDs) || e.DamagedFile != c.DamagedFile {
			t.Errorf("getting the files found %+v, but the check found %+v", e, c)
		}
		if c.Sound() || c.LostBlobs != 1 || c.DamagedFile != (r == full) || len(c.Folders[0].LostFiles) != len(failed) || !slices.Contains(c.Folders[0].LostFiles, "b") {
			t.Errorf("got %+v", c)
		}
	}

	encrypted := h.glob(remainsInFull.File, "*.age")[0]
	h.damage(encrypted)
	_, err := h.reader.CheckBackup(t.Context(), computer.RestoreRequest{File: encrypted, RecoveryFile: h.key}, nil)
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
	s := computer.BackupSelection{Stream: stream("notes"), Paths: []string{"small"}}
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

	// A refusal by the bucket does not count as damage.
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
