package foldersync

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/client"
)

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got error %v, want %v", got, want)
	}
}

func entryOf(records ...record) []byte {
	return entryIn(format2, records...)
}

func entryIn(f format, records ...record) []byte {
	e := entry{format: f}
	for _, r := range records {
		e.Records = append(e.Records, cbor.RawMessage(encode(r)))
	}
	return encodeEntry(e)
}

func TestRelayLosesData(t *testing.T) {
	t.Parallel()
	for _, wiped := range []bool{false, true} {
		for _, olderFirst := range []bool{false, true} {
			t.Run(fmt.Sprintf("wiped=%t,olderFirst=%t", wiped, olderFirst), func(t *testing.T) {
				inBothFormats(t, func(t *testing.T, w *world) {
					a, b := w.pair(files{"kept": "0", "f": "1", "deleted": "x"})
					backup := w.backUp()
					a.apply(files{"f": "2", "d/new": "n"})
					syncAll(a, b)
					a.apply(files{"f": "3", "deleted": gone})
					syncAll(a)
					if wiped {
						backup = t.TempDir()
					}
					w.restore(backup)
					if olderFirst {
						a, b = b, a
					}
					a.reopen() // with the key only
					syncAll(a, b, a)
					if a.status.Recovered.IsZero() || b.status.Recovered.IsZero() {
						t.Error("the loss was not reported")
					}
					c := w.computer("c")
					syncAll(c)
					wantFiles(files{"kept": "0", "f": "3", "d/new": "n"}, a, b, c)
					if stored := c.stored(); !stored["2"] || !stored["x"] {
						t.Errorf("replaced files are missing from the history %v", stored)
					}
					if c.db.format() != format(w.format) {
						t.Errorf("the stream now has format %d", c.db.format())
					}
				})
			})
		}
	}
}

func TestRestoreBetweenPullAndPush(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "0"})
	backup := w.backUp()
	a.apply(files{"f": "1"})
	syncAll(a)
	a.apply(files{"copy": "1"}) // refers to a chunk that the restore removes
	a.syncWith(1, func() { w.restore(backup) })
	syncAll(b)
	wantFiles(files{"f": "1", "copy": "1"}, a, b)
}

func TestStreamRecreatedWithAnotherKey(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"f": "0"})
	w.restore(t.TempDir())
	w.key = nil
	a.reopen() // with the key only
	c := w.computer("c")
	_, err := a.Sync(t.Context())
	wantError(t, err, client.ErrWrongPassphrase)
	a.o.Passphrase = "secret"
	a.reopen()
	syncAll(a, c)
	wantFiles(files{"f": "0"}, a, c)
}

func TestNewAccessKeyKeepsSyncing(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"first": "0"})

	a.useKey(w, "replaced", admin.AccessWrite)
	a.apply(files{"offline": "1"})
	a.failAfter.Store(0)
	a.reopen()
	_, err := a.Sync(t.Context())
	wantError(t, err, client.ErrUnavailable)

	a.failAfter.Store(never)
	syncAll(a, b)
	wantFiles(files{"first": "0", "offline": "1"}, a, b)

	w.restore(t.TempDir())
	a.useKey(w, "after the wipe", admin.AccessWrite)
	a.reopen()
	syncAll(a)

	c := w.computer("c")
	syncAll(c)
	wantFiles(files{"first": "0", "offline": "1"}, a, c)
}

func TestReplayChangesNothing(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "old"})
	for _, content := range []string{gone, "new"} {
		a.apply(files{"f": content})
		syncAll(a)
	}
	for e, err := range a.client.Read(t.Context(), client.Cursor{}, 3) {
		check(t, err)
		a.push(e.Data)
	}
	c := w.computer("c")
	syncAll(a, b, c)
	wantFiles(files{"f": "new"}, a, b, c)
}

func TestMissingFolderDeletesNothing(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	check(t, os.RemoveAll(a.o.Dir))
	wantError(t, a.Run(t.Context()), ErrMissing)
	check(t, os.Mkdir(a.o.Dir, 0o755)) // an empty mount point
	wantError(t, a.Run(t.Context()), ErrMissing)
	a.close()
	_, err := Open(t.Context(), a.o)
	wantError(t, err, ErrMissing)

	a.apply(files{markerName: ""}) // recreated by hand
	a.reopen()
	syncAll(a, b)
	wantFiles(files{"f": "0"}, a, b)
}

func TestLostState(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"same": "0", "stale": "0", "edited": "0", "missing": "0"})
	a.apply(files{"stale": "1"})
	b.apply(files{"edited": "2", "missing": gone})
	b.close()
	check(t, os.RemoveAll(StateDir(b.o.Data, b.o.Dir)))
	b.reopen()
	syncAll(a, b, a)
	wantFiles(files{"same": "0", "stale": "1", "stale(b)": "0", "edited": "0", "edited(b)": "2", "missing": "0"}, a, b)
}

// A relay without blobs gets no new folder, and keeps syncing a stream of format 1.
func TestRelayWithoutBlobs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.format = 1
	a, b := w.pair(files{"f": "0"})
	a.intercept(withoutRoutes("/blobs/"))
	b.intercept(withoutRoutes("/blobs/"))

	o := a.o
	o.Dir, o.Stream, o.Create = t.TempDir(), "other", true
	_, err := Open(t.Context(), o)
	wantError(t, err, client.ErrNoBlobs)

	a.apply(files{"f": "1"})
	syncAll(a, b)
	wantFiles(files{"f": "1"}, b)
}

func TestOpenRefusals(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"f": "0"})
	open := func(change func(*Options)) error {
		o := a.o
		change(&o)
		f, err := Open(t.Context(), o)
		if err == nil {
			check(t, f.Close())
		}
		return err
	}
	wantError(t, open(func(*Options) {}), ErrInUse)
	wantError(t, Forget(a.o.Data, a.o.Dir), ErrInUse)
	wantError(t, open(func(o *Options) { o.Stream = "other" }), ErrOtherStream)
	dir := t.TempDir()
	wantError(t, open(func(o *Options) { o.Dir, o.Stream = dir, "other" }), client.ErrNotFound)
	wantError(t, open(func(o *Options) { o.Dir, o.Key, o.Passphrase = dir, nil, "wrong" }), client.ErrWrongPassphrase)
	if open(func(o *Options) { o.Dir, o.Data = dir, filepath.Join(dir, "state") }) == nil {
		t.Error("accepted state inside the folder")
	}

	app, err := client.Open(t.Context(), client.Options{Relay: a.relay, Stream: "app", Passphrase: "x", Create: true, KDF: a.o.KDF})
	check(t, err)
	defer app.Close()
	check(t, errors.Join(app.Push([]byte("item")), app.Flush(t.Context())))
	wantError(t, open(func(o *Options) { o.Dir, o.Stream, o.Key = dir, "app", app.Key() }), ErrNotFolder)
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("refusals left %v", left)
	}

	// A sync with another data folder takes over.
	check(t, open(func(o *Options) { o.Data = t.TempDir() }))
	wantError(t, a.Run(t.Context()), ErrInUse)
}

func TestFullRelayStillDelivers(t *testing.T) {
	inBothFormats(t, testFullRelayStillDelivers)
}

func testFullRelayStillDelivers(t *testing.T, w *world) {
	a, b := w.pair(nil)
	w.options.Quotas = map[string]uint64{"default": 10_000}
	w.restore(w.dir)
	want := files{"large": randomText(20_000), "f": "1"}
	a.apply(files{"large": want["large"]})
	for range 2 {
		_, err := a.Sync(t.Context())
		wantError(t, err, client.ErrQuota)
		b.apply(files{"f": "1"})
		syncAll(b)
	}
	wantFiles(want, a)
	w.options.Quotas = nil
	w.restore(w.dir)
	syncAll(a, b)
	wantFiles(want, b)
}

func TestRefusedUploadsStillDeliver(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.readOnly.Store(true)
	a.apply(files{"local": "0"})
	for _, content := range []string{"1", "2"} {
		b.apply(files{"f": content})
		syncAll(b)
		if _, err := a.Sync(t.Context()); err == nil || !strings.Contains(err.Error(), "403") {
			t.Fatalf("got error %v, want the refusal", err)
		}
		wantFiles(files{"local": "0", "f": content}, a)
	}
	a.readOnly.Store(false)
	syncAll(a, b)
	wantFiles(files{"local": "0", "f": "2"}, b)
}

func TestRelayThatKeepsLosingDataIsAnError(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	t.Parallel()
	w, a, _ := pair(t, files{"f": "0"})
	a.crashPoint = func() { w.restore(t.TempDir()) }
	a.crashPoint()
	_, err := a.Sync(t.Context())
	wantError(t, err, client.ErrNotFound)
}

func TestRelaySeesNoNamesOrContent(t *testing.T) {
	t.Parallel()
	w, _, _ := pair(t, files{"confidential-name": "confidential content"})
	w.stop()
	data, err := os.ReadFile(filepath.Join(w.dir, "hearth.db"))
	check(t, err)
	if bytes.Contains(data, []byte("confidential")) || !bytes.Contains(data, []byte("notes")) {
		t.Error("the database must hold the stream's name and no other plain text")
	}
}
