package foldersync

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// request acts as a program on the relay's computer that lacks the folder's key.
func (w *world) request(method string, body []byte) []byte {
	w.t.Helper()
	req := httptest.NewRequest(method, "http://127.0.0.1/v1/streams/"+cmp.Or(w.stream, "notes")+"/entries", bytes.NewReader(body))
	req.RemoteAddr = "127.0.0.1:1"
	req.Header.Set("Content-Type", protocol.MediaType)

	response := httptest.NewRecorder()
	w.relay.Load().ServeHTTP(response, req)
	if response.Code != http.StatusOK {
		w.t.Fatalf("%s: %d %q", method, response.Code, response.Body)
	}
	return response.Body.Bytes()
}

func (w *world) appendForeign(epoch uint32, entries ...[]byte) {
	w.t.Helper()
	w.request(http.MethodPost, protocol.Batch{Epoch: epoch, Entries: protocol.NewEntries(entries...)}.Append(nil))
}

// sealedEntries returns the first page of the stream as the relay stores it.
func (w *world) sealedEntries() (entries [][]byte) {
	var page struct {
		Entries []struct {
			Data []byte `cbor:"3,keyasint"`
		} `cbor:"3,keyasint"`
	}
	check(w.t, decoding.Unmarshal(w.request(http.MethodGet, nil), &page))
	for _, e := range page.Entries {
		entries = append(entries, e.Data)
	}
	return entries
}

// syncPastForeign syncs each computer, and checks that its only problem is the notice.
func syncPastForeign(computers ...*machine) {
	for _, c := range computers {
		c.t.Helper()
		p := c.mustSync().Problems
		if len(p) != 1 || !p[0].Skipped || p[0].Message != errForeign.Error() {
			c.t.Fatalf("%s has the problems %v, want one notice", c.o.Computer(), p)
		}
	}
}

// expensiveKeyEntry returns a key entry that takes 1 GiB and 16 passes to try.
func expensiveKeyEntry(original []byte) []byte {
	e := bytes.Clone(original)
	binary.BigEndian.PutUint32(e[2:], 1<<20)
	binary.BigEndian.PutUint32(e[6:], 16)
	return e
}

func TestForeignEntriesEndNoFolder(t *testing.T) {
	needtest.Long(t, "is slow")
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"f": "first", "deleted": "x"})
		a.apply(files{"deleted": gone})
		syncAll(a, b)
		sealed := w.sealedEntries()
		forged := bytes.Clone(sealed[len(sealed)-1])
		forged[len(forged)-1]++

		for _, test := range []struct {
			name    string
			epoch   uint32
			entries [][]byte
		}{
			{"text", 0, [][]byte{[]byte("hello")}},
			{"empty", 0, [][]byte{{}}},
			{"forged", 0, [][]byte{forged}},
			{"key entries", 0, [][]byte{[]byte("Lorem"), expensiveKeyEntry(sealed[0]), sealed[0]}},
			{"replay", 0, slices.Concat(sealed, sealed)},
			{"higher epoch", 1, [][]byte{[]byte("hello")}},
			{"replay in another epoch", 2, sealed},
			{"thousands", 2, make([][]byte, 3000)},
			{"highest epoch", math.MaxUint32, [][]byte{expensiveKeyEntry(sealed[0])}},
		} {
			t.Log(test.name)
			w.appendForeign(test.epoch, test.entries...)
			a.apply(files{"f": test.name})
			syncPastForeign(a, b)
			wantFiles(files{"f": test.name}, a, b)

			// The next run has nothing to report.
			a.reopen()
			b.reopen()
			syncAll(a, b)
		}

		w.appendForeign(math.MaxUint32, []byte("last"))
		_, err := Restore(t.Context(), a.o, "f", 1)
		check(t, err)
		syncPastForeign(a, b)

		w.key = nil // join with the passphrase
		c := w.computer("c")
		syncPastForeign(c)
		wantFiles(files{"f": "first"}, a, b, c)
		if stored := c.stored(); !stored["x"] || !stored["thousands"] || c.db.format() != format(w.format) {
			t.Errorf("format %d with the history %v", c.db.format(), stored)
		}

		c.foreign = c.foreign.Add(-foreignNoticeTime - time.Minute)
		syncAll(c)

		o := a.o
		o.Dir, o.Key, o.Passphrase = t.TempDir(), nil, "wrong"
		a.downloaded.Store(0)
		_, err = Open(t.Context(), o)
		wantError(t, err, client.ErrWrongPassphrase)
		wantTraffic(t, "a wrong passphrase", &a.downloaded, 1000)
	})
}

func TestLargestForeignEntryIsReadOnce(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	w, a, _ := pair(t, nil)
	w.appendForeign(0, make([]byte, protocol.MaxEntry))
	w.appendForeign(0, []byte("next page"))

	a.failAfter.Store(2)
	_, err := a.Sync(t.Context())
	wantError(t, err, client.ErrUnavailable)

	a.failAfter.Store(never)
	a.downloaded.Store(0)
	syncPastForeign(a)
	wantTraffic(t, "the second attempt", &a.downloaded, 10_000)
}

func TestForeignEntryBeforeTheFirstVersion(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a := w.computer("a")
		w.appendForeign(1, []byte("hello"))
		b := w.computer("b")
		b.apply(files{"f": "0"})
		syncPastForeign(b, a)
		wantFiles(files{"f": "0"}, a, b)
		if a.db.format() != format(w.format) {
			t.Errorf("the stream now has format %d", a.db.format())
		}
	})
}

func TestRunWaitsAfterForeignEntry(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(nil)
		for _, last := range [][]byte{[]byte("hello"), w.sealedEntries()[0]} {
			w.appendForeign(1, []byte{}, last)
			syncPastForeign(a)
			_, err := acknowledge(a.db, a.client)
			check(t, err)

			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			wantError(t, a.client.Wait(ctx), context.DeadlineExceeded)
			cancel()
		}

		a.run()(Idle)
		w.appendForeign(math.MaxUint32, []byte("hello"))
		b.apply(files{"f": "0"})
		syncPastForeign(b)
		apptest.Eventually(t, "the change arrives", func() bool { return maps.Equal(a.files(), files{"f": "0"}) })
	})
}

func TestForeignEntriesAndRelayRestore(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"f": "0"})
		clean := w.backUp()
		w.appendForeign(1, []byte("hello"))
		raised := w.backUp()

		for _, backup := range []string{raised, clean} {
			w.appendForeign(9, []byte("hello"))
			want := files{"f": filepath.Base(backup)}
			a.apply(want)
			syncPastForeign(a, b)
			w.restore(backup)
			syncPastForeign(a, b)

			c := w.computer("c")
			c.mustSync()
			wantFiles(want, a, b, c)
		}
	})
}

// After a wipe, a replayed key entry can start the stream without its format entry.
func TestStreamRecreatedByReplay(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "0"})
	sealed := w.sealedEntries()
	w.restore(t.TempDir())
	w.appendForeign(0, sealed[0], []byte("hello"))
	a.apply(files{"f": "1"})
	syncPastForeign(a, b)
	wantFiles(files{"f": "1"}, a, b)
}

func TestCleanupPassesForeignEntries(t *testing.T) {
	t.Parallel()
	want := photos(3)
	w, a, b := pair(t, want)
	a.apply(files{"photos/0": gone})
	delete(want, "photos/0")
	syncAll(a)
	w.appendForeign(1, []byte("hello"))
	syncPastForeign(a)

	cleanup := w.openCleanup(a)
	epochs := []uint32{2, 3, math.MaxUint32}
	cleanup.crashPoint = func() {
		if len(epochs) > 0 {
			w.appendForeign(epochs[0], []byte("hello"))
			epochs = epochs[1:]
		}
	}
	_, err := cleanup.Run(t.Context(), cleanup.mustPlan(t, keepNothing), nil)
	check(t, errors.Join(err, cleanup.Close()))

	c := w.computer("c")
	syncPastForeign(a, b, c)
	wantFiles(want, a, b, c)
	if size := w.blobBytes(); size/1000 != 200 {
		t.Errorf("the blobs have %d bytes", size)
	}
}

func TestMovePassesForeignEntries(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"f": "0"})
		w.appendForeign(1, []byte("hello"))

		// Each stream gets an entry just before the move writes to it.
		streams := []string{"moved", "notes"}
		a.crashPoint = func() {
			existing, err := client.BlobStreams(t.Context(), a.relay)
			check(t, err)
			if slices.ContainsFunc(existing, func(s client.BlobStream) bool { return s.Name == "moved" }) && len(streams) > 0 {
				w.stream, streams = streams[0], streams[1:]
				w.appendForeign(math.MaxUint32, []byte("hello"))
			}
		}
		a.move(w, "moved")
		b.move(w, "moved")

		w.stream = "notes"
		old := w.sealedEntries()
		w.stream = "moved"
		w.appendForeign(math.MaxUint32, old...)
		b.apply(files{"f": "1"})
		syncPastForeign(b, a)
		wantFiles(files{"f": "1"}, a, b)
	})
}

func TestReplayedMoveEndsNoFolder(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"f": "0"})
		key := w.key
		backup := w.backUp()
		a.move(w, "moved")
		w.stream, w.key = "notes", key
		sealed := w.sealedEntries()

		w.restore(backup)
		b.apply(files{"f": "1"})
		syncAll(b)
		w.appendForeign(0, sealed[len(sealed)-1])

		c := w.computer("c")
		syncPastForeign(b, c)
		wantFiles(files{"f": "1"}, b, c)
	})
}
