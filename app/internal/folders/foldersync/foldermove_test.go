package foldersync

import (
	"errors"
	"os"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// move moves or follows, and remembers the result as the commands do.
func (c *machine) move(w *world, stream string) {
	c.t.Helper()
	check(c.t, c.Move(c.t.Context(), stream, "the secret of "+stream))
	w.stream, w.key = c.Stream(), c.Key()
	c.o.Stream, c.o.Key = w.stream, w.key
}

func TestMove(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		video := randomText(2 << 20)
		a, b := w.pair(files{"video": video, "edited": "0", "deleted": "x", "stale": seededText(1, 300_000), "ignored": "i"})
		a.apply(files{"deleted": gone, "stale": "1", ".hearthignore": "ignored"})
		syncAll(a)
		a.apply(files{"ignored": gone}) // so that the move has to fetch it
		b.apply(files{"edited": "unsynced"})
		old := w.computer("c")
		oldKey := a.Key()
		a.move(w, "moved")

		_, err := b.Sync(t.Context())
		if moved, ok := errors.AsType[*MovedError](err); !ok || moved.Stream != "moved" || !isPermanent(err) {
			t.Fatalf("got error %v", err)
		}
		wantError(t, b.Move(t.Context(), "moved", "secret"), client.ErrWrongPassphrase)
		b.move(w, "moved")
		b.downloaded.Store(0)
		syncAll(b, a)
		wantTraffic(t, "following", &b.downloaded, len(video)/50)

		c := w.computer("d")
		syncAll(c)
		want := files{"video": video, "edited": "unsynced", "stale": "1", ".hearthignore": "ignored"}
		wantFiles(want, a, c)
		want["ignored"] = "i"
		wantFiles(want, b)
		if c.db.format() != format2 || !c.stored()["i"] {
			t.Errorf("the new stream has format %d", c.db.format())
		}
		if versions, err := History(c.o.Data, c.o.Dir, "deleted"); err != nil || len(versions) != 2 {
			t.Errorf("History = %+v, %v", versions, err)
		}
		c.wantCopy(computer.Rewind{Path: "deleted", Version: 1}, files{"deleted": "x"})

		w.uploaded.Store(0) // the copied chunks still match the files
		check(t, os.Rename(c.path("video"), c.path("renamed")))
		syncAll(c, a, b)
		wantTraffic(t, "a rename after the move", &w.uploaded, len(video)/100)

		_, err = client.Open(t.Context(), client.Options{Relay: old.relay, Stream: "moved", Key: oldKey})
		wantError(t, err, client.ErrWrongPassphrase)
	})
}

func TestMoveSurvivesKillsAndRaces(t *testing.T) {
	needtest.Long(t, "kills the sync at each step")
	t.Parallel()
	w, a, b := pair(t, nil)
	for step, killed := 1, true; killed; step++ {
		stream := strings.Repeat("s", step)
		left := step
		a.crashPoint = func() {
			left--
			if left == 0 {
				panic(killSignal)
			}
			if content := stream + strings.Repeat("!", max(left, step-3)); b.files()["f"] != content { // a new date is a change too
				b.apply(files{"f": content})
			}
			_, _ = b.Sync(t.Context()) // fails once the folder has moved
		}
		killed = runUntilKilled(func() { a.move(w, stream) })

		a.o.Stream, a.o.Passphrase = "", "the secret of "+stream // the key may not have been saved
		a.reopen()
		if a.Stream() != stream {
			a.move(w, stream)
		}
		a.o.Key = a.Key()
		b.move(w, stream)
		want := b.files()
		syncAll(b, a)
		wantFiles(want, a, b)
	}
}

func TestAbandonedMoveCannotSplitTheFolder(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, b := pair(t, files{"f": "0"})
	abandoned, err := b.openTarget(t.Context(), []string{"notes"}, "abandoned", "a new passphrase", true)
	check(t, errors.Join(err, abandoned.Close()))
	a.move(w, "first")
	a.move(w, "second")

	if _, moved := errors.AsType[*MovedError](b.Move(t.Context(), "abandoned", "a new passphrase")); !moved {
		t.Error("the folder has split")
	}
	b.apply(files{"f": "1"})
	b.move(w, "second")
	syncAll(b, a)
	wantFiles(files{"f": "1"}, a, b)
}

func TestMoveRefusals(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, _ := pair(t, files{"f": "0"})
	w.stream, w.key = "unrelated", nil
	check(t, w.computer("b").Move(t.Context(), "other", "its own secret"))
	for _, test := range []struct{ stream, passphrase, want string }{
		{"notes", "x", "already uses"},
		{"No Name", "x", "name"},
		{"new", " ", "empty"},
		{"new", "secret", "current passphrase"},
		{"other", "its own secret", "another folder"},
		{"other", "a wrong secret", "another passphrase"},
		{"other", "x", "12 characters"},
		{"new", "elf Zeichen", "12 characters"},
	} {
		if err := a.Move(t.Context(), test.stream, test.passphrase); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: got error %v", test, err)
		}
	}
	syncAll(a)
}

func TestShortPassphraseOnlyContinuesMove(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	if err := a.Move(t.Context(), "moved", "1234"); err == nil || !strings.Contains(err.Error(), "12 characters") {
		t.Fatalf("got error %v", err)
	}

	// An earlier release has begun the move.
	first, err := a.nextStart(t.Context())
	check(t, err)
	o := Options{Passphrase: "1234", KDF: a.o.KDF}.clientOptions(a.relay, "moved", nil)
	o.Create = true
	o.Exclusive = true
	o.Initial = [][]byte{encodeEntry(first)}
	begun, err := client.Open(t.Context(), o)
	check(t, err)
	check(t, begun.Close())

	check(t, a.Move(t.Context(), "moved", "1234"))
	check(t, b.Move(t.Context(), "moved", "1234"))
}
