package foldersync

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// expired returns the numbers of the versions of a file that the relay cannot deliver.
func (c *machine) expired(name string) (numbers []int, err error) {
	versions, err := History(c.o.Data, c.o.Dir, name)
	check(c.t, err)

	err = Recheck(c.t.Context(), c.o, name, versions)
	for _, v := range versions {
		if v.Expired {
			numbers = append(numbers, v.Number)
		}
	}
	return numbers, err
}

func (c *machine) wantCopy(w computer.Rewind, want files) {
	c.t.Helper()
	to := &machine{t: c.t, o: Options{Dir: filepath.Join(c.t.TempDir(), "copy"), Computer: c.o.Computer}}
	_, err := CopyEarlier(c.t.Context(), c.o, w, to.o.Dir, noProgress)
	check(c.t, err)
	wantFiles(want, to)
}

// moveWithoutKeys moves as the releases did that put no keys into the start entry.
func (c *machine) moveWithoutKeys(w *world, stream string) {
	s := &start{From: append([]string{c.Stream()}, c.db.start.From...)}
	o := Options{Passphrase: "the secret of " + stream, KDF: c.o.KDF}.clientOptions(c.relay, stream, s)
	o.Create = true
	created, err := client.Open(c.t.Context(), o)
	check(c.t, err)
	check(c.t, created.Close())

	c.move(w, stream)
	syncAll(c)
}

func TestHistoryOutlivesMoves(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	inBothFormats(t, func(t *testing.T, w *world) {
		original := files{"photo": randomText(600_000), "d/note": "first", "edited": "1"}
		a, _ := w.pair(original)
		a.apply(files{"photo": gone, "d": gone, "edited": "2"})
		syncAll(a)
		if versions, deleted, err := a.LeftBehind(); versions != 3 || deleted != 2 || err != nil {
			t.Errorf("LeftBehind = %d, %d, %v", versions, deleted, err)
		}

		a.move(w, "second")
		a.apply(files{"edited": "3"})
		syncAll(a)
		a.move(w, "third")
		syncAll(a)

		joined := w.computer("joined")
		syncAll(joined)
		for _, name := range []string{"photo", "edited"} {
			if numbers, err := joined.expired(name); numbers != nil || err != nil {
				t.Errorf("%s has the expired versions %v, %v", name, numbers, err)
			}
		}
		if names, err := EarlierStreams(t.Context(), joined.o); !slices.Equal(names, []string{"second", "notes"}) {
			t.Errorf("EarlierStreams = %v, %v", names, err)
		}

		joined.downloaded.Store(0)
		joined.wantCopy(computer.Rewind{Path: "edited", Before: 3}, files{"edited": "2"})
		if w.format == 2 { // in format 1, a chunk shares its entry with others
			wantTraffic(t, "reading one earlier file", &joined.downloaded, 50_000)
		}
		joined.wantCopy(computer.Rewind{Path: ".", Before: 2}, original)

		index := filepath.Join(joined.stateDir, retiredIndexFile("notes"))
		check(t, os.WriteFile(index, []byte(randomText(8192)), 0o600)) // it is built again
		_, err := Restore(t.Context(), joined.o, "d/note", 1)
		check(t, err)
		syncAll(joined, a)
		wantFiles(files{"d/note": "first", "edited": "3"}, a, joined)

		joined.rewind(computer.Rewind{Path: ".", Undo: 2})
		syncAll(a)
		wantFiles(files{"photo": original["photo"], "d/note": "first", "edited": "3"}, a, joined)
		if !a.stored()[original["photo"]] {
			t.Error("the restored photo is not in the current stream")
		}
	})
}

func TestOldPassphraseOpensEarlierMoves(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, _ := pair(t, files{"f": "1"})
	a.apply(files{"f": "2"})
	syncAll(a)
	a.move(w, "second")
	a.apply(files{"f": "3"})
	syncAll(a)
	a.moveWithoutKeys(w, "third")
	a.wantCopy(computer.Rewind{Path: "f", Version: 1}, files{"f": "1"}) // it had the key

	b := w.computer("b")
	syncAll(b)
	numbers, err := b.expired("f")
	wantError(t, err, errNeedsPassphrase)
	if !slices.Equal(numbers, []int{1, 2}) {
		t.Errorf("expired versions: %v", numbers)
	}

	_, err = Restore(t.Context(), b.o, "f", 1)
	wantError(t, err, errNeedsPassphrase)
	if plan := b.rewind(computer.Rewind{Path: ".", Before: 2}); !strings.Contains(plan.Unread, "--old-passphrase-file") {
		t.Errorf("plan: %+v", plan)
	}

	if err := UnlockEarlier(t.Context(), b.o, "wrong"); err == nil {
		t.Error("accepted a wrong passphrase")
	}
	check(t, UnlockEarlier(t.Context(), b.o, "the secret of second")) // whose start entry opens the first stream

	b.move(w, "fourth") // which passes the key on
	c := w.computer("c")
	syncAll(c)
	c.wantCopy(computer.Rewind{Path: "f", Version: 1}, files{"f": "1"})
}

func TestStateHoldsNoEarlierKeyInTheClear(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"f": "1"})
	key := string(a.Key()[:32])
	a.move(w, "moved")
	syncAll(a)
	a.close()

	state := &machine{t: t, o: Options{Dir: a.o.Data}}
	for name, content := range state.files() {
		if strings.Contains(content, key) {
			t.Errorf("%s holds the old key", name)
		}
	}
}

func TestThiefDeletesEverythingAndMoves(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	inBothFormats(t, func(t *testing.T, w *world) {
		original := numbered("d", 6, "good")
		thief, online := w.pair(original)
		offline := w.computer("offline")
		thief.apply(files{"d": gone, "note": "pay"})
		syncAll(thief, online)
		check(t, thief.Move(t.Context(), "stolen", "unknown to the owner"))

		fresh := &machine{t: t, o: offline.o}
		fresh.o.Dir = t.TempDir()
		fresh.o.Data = t.TempDir()
		_, err := JoinEnded(t.Context(), fresh.o)
		check(t, err)

		_, err = offline.Sync(t.Context())
		if _, moved := errors.AsType[*MovedError](err); !moved {
			t.Fatalf("got error %v", err)
		}
		if changes, err := Changes(offline.o.Data, offline.o.Dir); len(changes) != 2 {
			t.Errorf("Changes = %+v, %v", changes, err)
		}

		online.apply(files{"d/0": "unsynced"})
		for _, c := range []*machine{online, offline, fresh} {
			c.wantCopy(computer.Rewind{Path: ".", Before: 2}, original)
			if plan := c.rewind(computer.Rewind{Path: ".", Before: 2}); plan.MovedTo != "stolen" || plan.Added+plan.Changed != 6 {
				t.Errorf("plan: %+v", plan)
			}
		}
		fresh.close()
		wantFiles(original, offline, fresh)

		original["note"] = "pay"
		original["d/0(b)"] = "unsynced"
		wantFiles(original, online)
	})
}

func TestJoinEndedRefusals(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"f": "1"})
	a.close()
	if _, err := JoinEnded(t.Context(), a.o); err == nil {
		t.Error("accepted a synced folder")
	}
	a.reopen()

	o := a.o
	o.Dir = t.TempDir()
	if _, err := JoinEnded(t.Context(), o); err == nil || !strings.Contains(err.Error(), "has not ended") {
		t.Errorf("got error %v", err)
	}
	if left, _ := os.ReadDir(o.Dir); len(left) > 0 || SavedStream(StateDir(o.Data, o.Dir)) != "" {
		t.Errorf("the directory is synced, or holds %v", left)
	}
}

func TestRestoreFromRetiredBlob(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	for _, moves := range []bool{false, true} {
		original := files{"photo": randomText(100_000)}
		w, a, b := pair(t, original)
		a.apply(files{"photo": gone})
		syncAll(a, b)

		// A writer can purge and retire, but not delete.
		ids, err := a.db.liveBlobs()
		check(t, err)
		var purges []purge
		check(t, a.db.versions("photo", func(v record, _ uint64) error {
			purges = append(purges, purge{Version: v.id(), Content: v.contentID(), Size: v.size()})
			return nil
		}))
		_, err = a.newReplica().appendAtHead(t.Context(), func(after client.Cursor) entry {
			return entry{format: format2, Purges: purges[:1], Retire: &retirement{After: after.String(), Blobs: ids}}
		})
		check(t, err)
		if moves {
			a.move(w, "moved")
			b.move(w, "moved")
		}
		syncAll(a, b)

		if b.stored()[original["photo"]] {
			t.Fatal("the blob is not retired")
		}
		if numbers, err := b.expired("photo"); numbers != nil || err != nil {
			t.Errorf("expired versions: %v, %v", numbers, err)
		}
		b.wantCopy(computer.Rewind{Path: "photo", Version: 1}, original)

		b.rewind(computer.Rewind{Path: ".", Undo: 2})
		syncAll(a, b)
		wantFiles(original, a, b)
	}
}

func TestDamagedRetiredContentDeletesNothing(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"draft": randomText(100_000)})
	blobs, _ := w.blobFiles()
	a.apply(files{"draft": gone, "final": "rewritten"})
	syncAll(a)
	a.move(w, "moved")
	syncAll(a)

	check(t, os.Chmod(blobs[0], 0o600))
	check(t, os.WriteFile(blobs[0], []byte(seededText(1, 200_000)), 0o600))
	a.close()
	plan, err := Rewind(t.Context(), a.o, computer.Rewind{Path: ".", Undo: 2}, noProgress)
	check(t, err)
	if diff := cmp.Diff([]string{"draft"}, plan.Expired); diff != "" {
		t.Error(diff)
	}
	wantFiles(files{"final": "rewritten"}, a)
}
