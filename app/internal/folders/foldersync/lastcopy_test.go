package foldersync

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/client"
)

// withoutRoutes acts like a relay that lacks the routes below prefix.
func withoutRoutes(prefix string) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, req *http.Request) bool {
		if !strings.HasPrefix(req.URL.Path, prefix) {
			return false
		}
		w.WriteHeader(http.StatusNotFound)
		return true
	}
}

// forEachLoss runs a test in which a and b have synced the file "doc" twice, and lose destroys
// a content on the relay. Neither computer lists the blobs again.
func forEachLoss(t *testing.T, test func(t *testing.T, w *world, a, b *machine, lose func(content string))) {
	t.Parallel()
	for _, loss := range []struct {
		name   string
		damage damage
		verify bool
	}{
		{name: "known missing", damage: removeBlob, verify: true},
		{name: "known corrupt", damage: flipBit, verify: true},
		{name: "vanished", damage: removeBlob},
		{name: "flipped", damage: flipBit},
	} {
		t.Run(loss.name, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, files{"doc": "first"})
			a.apply(files{"doc": "second"})
			syncAll(a, b)

			test(t, w, a, b, func(content string) {
				syncAll(a) // so that it knows the blob
				check(t, loss.damage(w.piece(a, content)))
				if loss.verify {
					w.verify()
				}
			})
		})
	}
}

func wantStored(c *machine, contents ...string) {
	c.t.Helper()
	stored := c.stored()
	for _, content := range contents {
		if !stored[content] {
			c.t.Fatalf("the relay cannot return %.20q", content)
		}
	}
}

func TestRestoreKeepsALastCopy(t *testing.T) {
	needtest.Long(t, "is slow")
	forEachLoss(t, func(t *testing.T, _ *world, a, _ *machine, lose func(string)) {
		lose("second")
		_, err := Restore(t.Context(), a.o, "doc", 1)
		check(t, err)
		wantFiles(files{"doc": "first", "doc(a)": "second"}, a)
	})
}

func TestLastCopyIsUploadedBeforeItGoes(t *testing.T) {
	forEachLoss(t, func(_ *testing.T, _ *world, a, b *machine, lose func(string)) {
		a.apply(files{"d/deleted": "1", "renamed": "2"})
		syncAll(a, b)
		a.apply(files{"renamed over": "3"})
		syncAll(a, b)
		for _, content := range []string{"second", "1", "3"} {
			lose(content)
		}

		a.apply(files{"doc": "third", "d": gone, "renamed": gone, "renamed over": "2"})
		syncAll(a, b)
		wantFiles(files{"doc": "third", "renamed over": "2"}, b)
		wantStored(b, "second", "1", "3")
	})
}

func TestLastCopyStaysWithoutChecks(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"doc": "first"})
	a.apply(files{"doc": "second"})
	syncAll(a, b, a)
	check(t, removeBlob(w.piece(a, "second")))

	a.apply(files{"doc": "third"})
	syncAll(a)
	b.intercept(withoutRoutes("/blobs/v1/checks/"))
	_, err := b.Sync(t.Context())
	wantError(t, err, client.ErrNoBlobs)
	wantFiles(files{"doc": "second"}, b)
}

func TestResolveConflictKeepsALastCopy(t *testing.T) {
	needtest.Long(t, "is slow")
	forEachLoss(t, func(t *testing.T, _ *world, a, b *machine, lose func(string)) {
		name := conflicted(t, a, b, "doc").Copy.Path
		lose("from a")
		lose("edit from b")
		for _, keepCopy := range []bool{false, true} {
			if err := ResolveConflict(t.Context(), b.o, name, keepCopy); err == nil || !strings.Contains(err.Error(), "has lost") {
				t.Errorf("got error %v", err)
			}
		}
		wantFiles(files{"doc": "from a", "doc(b)": "edit from b"}, b)
	})
}

func TestLastCopyAfterAKill(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	for n, killed := 1, true; killed; n++ {
		content := fmt.Sprint("version ", n)
		a.apply(files{"f": content})
		syncAll(a)
		killed = b.killAt(n) // at some step, the base lags behind the file
		written := b.files()["f"] == content

		b.repaired = time.Now() // so that it does not list the blobs
		check(t, removeBlob(w.piece(a, content)))
		a.apply(files{"f": gone})
		syncAll(a, b)
		wantFiles(files{}, b)
		if written {
			wantStored(b, content)
		}
	}
}

func TestJoinKeepsTheLastCopyOfARenamedFile(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"old": "photo"})
	a.apply(files{"old": gone, "new": "photo"})
	syncAll(a)
	check(t, flipBit(w.piece(a, "photo")))

	c := w.computer("c")
	c.apply(files{"old": "photo"})
	syncAll(c)
	wantFiles(files{"new": "photo"}, c)
	wantStored(c, "photo")
}

func TestLastCopyStaysIfTheRelayRefusesIt(t *testing.T) {
	t.Parallel()
	photo := randomText(20_000)
	for _, cause := range []string{"read key", "full", "offline"} {
		w, a, b := pair(t, files{"d/photo": photo})
		check(t, removeBlob(w.piece(a, photo)))
		a.apply(files{"d": gone})
		syncAll(a)

		store := filepath.Join(w.dir, "blobs")
		switch cause {
		case "read key":
			b.readOnly.Store(true)
		case "full":
			w.options.Quotas = map[string]uint64{"default": 10_000}
			w.restore(w.dir)
		case "offline":
			check(t, os.Rename(store, store+".away"))
		}

		for range 2 {
			_, err := b.Sync(t.Context())
			if cause == "offline" {
				wantError(t, err, client.ErrUnavailable)
			} else if err == nil || !strings.Contains(err.Error(), `"d/photo": it stays`) {
				t.Fatalf("%s: got error %v", cause, err)
			}
			wantFiles(files{"d/photo": photo}, b)
		}

		if cause == "offline" {
			check(t, os.Rename(store+".away", store))
		}
		b.readOnly.Store(false)
		w.options.Quotas = nil
		w.restore(w.dir)
		syncAll(b, a)
		wantFiles(files{}, a, b)
		wantStored(a, photo)
	}
}

func TestIntactPiecesOfADamagedBlobNeedNoUpload(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"damaged": "1", "intact": "2"})
	check(t, flipBit(w.piece(a, "1")))
	a.apply(files{"damaged": gone, "intact": gone})
	syncAll(a)

	b.readOnly.Store(true)
	_, err := b.Sync(t.Context())
	wantError(t, err, errLastCopy)
	wantFiles(files{"damaged": "1"}, b)
}

func TestRetirementByAWriterIsNoExpiry(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "first"})
	name, at := w.piece(a, "first")
	a.apply(files{"f": gone})
	syncAll(a)

	_, err := a.newReplica().appendAtHead(t.Context(), func(after client.Cursor) entry {
		return entry{format: format2, Retire: &retirement{After: after.String(), Blobs: []client.BlobID{at.blob}}}
	})
	check(t, err)
	check(t, os.Remove(name))

	syncAll(b)
	wantFiles(files{}, b)
	wantStored(b, "first")
}

func TestDeletionsShareOneCheck(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"moved": "kept"})
	deletions := make(files)
	for i := range 10 { // a blob each
		a.apply(files{fmt.Sprint(i): seededText(byte(i), 100_000)})
		syncAll(a)
		deletions[fmt.Sprint(i)] = gone
	}
	syncAll(b)

	var requests atomic.Int64
	_, moved := w.piece(a, "kept")
	b.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		if strings.HasPrefix(req.URL.Path, "/blobs/") {
			requests.Add(1)
		}
		if strings.Contains(req.URL.String(), moved.blob.String()) {
			t.Error("a rename has caused a check")
		}
		return false
	})

	a.apply(deletions)
	a.apply(files{"moved": gone, "new name": "kept"})
	syncAll(a)
	b.downloaded.Store(0)
	syncAll(b)
	wantFiles(files{"new name": "kept"}, b)
	wantTraffic(t, "deleting", &b.downloaded, 10_000)
	if n := requests.Load(); n > 2 { // a stalled relay answers in parts
		t.Errorf("%d requests", n)
	}
}

func TestLocalFileReplacesALostHead(t *testing.T) {
	needtest.Long(t, "is slow")
	forEachLoss(t, func(_ *testing.T, w *world, a, b *machine, lose func(string)) {
		a.apply(files{"doc": "lost edit"})
		lose("lost edit")
		a.apply(files{"new": "lost file", "dir": "another"})
		lose("lost file")
		a.apply(files{"dir": "lost too"})
		lose("lost too")

		b.apply(files{"new": "mine", "dir/f": "within"})
		b.wantProblems(map[string]string{"doc": "--give-up"}) // unchanged, so it waits
		b.apply(files{"doc": "my edit"})
		syncAll(b)

		want := files{"doc": "my edit", "new": "mine", "dir/f": "within"}
		c := w.computer("c")
		syncAll(c)
		wantFiles(want, b, c)

		// Nobody has seen what a wrote, so it is a conflict.
		want["doc(a)"], want["new(a)"], want["dir(a)"] = "lost edit", "lost file", "lost too"
		syncAll(a, c)
		wantFiles(want, a, c)
	})
}

// A running sync does not scan for each entry that arrives.
func TestLostHeadIsRetriedWithoutAScan(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	a.apply(files{"doc": "lost"})
	syncAll(a)
	check(t, removeBlob(w.piece(a, "lost")))
	b.wantProblems(map[string]string{"doc": "--give-up"})

	check(t, b.sync(t.Context(), map[string]bool{}, func(string) {}))
	if len(b.status.Problems) != 1 {
		t.Errorf("problems = %v, want the lost file", b.status.Problems)
	}

	a.apply(files{"doc": "new"})
	syncAll(a)
	check(t, b.sync(t.Context(), map[string]bool{}, func(string) {}))
	wantFiles(files{"doc": "new"}, b)
}

func TestConflictDuringARepackIsNoLoss(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	a.apply(files{"f": "from a", "g": randomText(1000)})
	syncAll(a)
	a.apply(files{"g": gone})
	syncAll(a)

	b.apply(files{"f": "from b"})
	b.syncWith(1, func() { w.runCleanup(a, keepNothing) })
	wantFiles(files{"f": "from a", "f(b)": "from b"}, b)
}

func TestGivenUpFileReturns(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "photo"})
	c := w.computer("c")
	syncAll(c)
	check(t, removeBlob(w.piece(a, "photo")))
	a.apply(files{"f": gone})

	f, err := a.db.file("f")
	check(t, err)
	entries := newEntryWriter(format2)
	entries.addRecord(record{Path: "f", Vector: successor(f.head.Vector, nil, 1), Lost: new(f.head.contentID())})
	entries.addPurges([]purge{{Version: f.head.id(), Content: f.head.contentID(), Size: f.head.size()}})
	a.push(entries.take()...)

	syncAll(a, b, a)
	wantFiles(files{"f": "photo"}, a, b)

	a.apply(files{"f": gone}) // now it is an ordinary deletion, also for a computer that was off
	syncAll(a, c, a)
	wantFiles(files{}, a, c)
}
