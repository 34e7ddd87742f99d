package foldersync

import (
	"bytes"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

func TestRecoveryFileReplacesThePassphrase(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"edited": "0", "deleted": "x"})
		a.apply(files{"edited": "1", "deleted": gone})
		syncAll(a, b)
		a.wantCoverage(computer.CoverageNoKey, "")

		identity, err := age.GenerateHybridIdentity()
		check(t, err)
		file := recoveryFile{[]age.Identity{identity}, identity.Recipient().String()}
		w.setRecipient(file)
		a.wantCoverage(computer.CoverageUnchosen, "choose")
		if got := a.choose(file); got.State != computer.Covered {
			t.Fatalf("coverage = %+v", got)
		}
		b.wantCoverage(computer.Covered, "")

		a.wantWrapped(newRecoveryFile(t))
		s := a.wantWrapped(file, "notes")[0]
		if s.Name != filepath.Base(a.o.Dir) || s.Creator != "a" || s.Created.IsZero() || s.Size == 0 {
			t.Errorf("folder = %+v", s.WrappedFolder)
		}

		c := a.joinWrapped(s)
		wantFiles(files{"edited": "1"}, c)
		c.wantCopy(computer.Rewind{Path: "edited", Version: 1}, files{"edited": "0"})
		c.wantCopy(computer.Rewind{Path: "deleted", Version: 1}, files{"deleted": "x"})

		for range 3 {
			a.syncNextDay()
			a.reopen()
			a.choose(file)
			syncAll(a, b)
		}
		a.wantEntries(1)
	})
}

func TestRelayNamesUncoveredFolder(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"a": "1"})
		uncovered := func(want int) []admin.UncoveredFolder {
			t.Helper()
			p, err := w.owner().Protection(t.Context(), admin.ProtectionQuery{})
			if err != nil || len(p.Uncovered) != want {
				t.Fatalf("got %+v, %v; want %d uncovered", p.Uncovered, err, want)
			}
			return p.Uncovered
		}
		a.wantEntries(0)

		file := w.protect()
		for range 2 {
			a.reopen()
			b.reopen()
			syncAll(a, b)
		}
		uncovered(1)
		a.wantEntries(uint64(2 - w.format))
		a.wantCoverage(computer.CoverageUnchosen, "choose")
		a.wantWrapped(file)

		a.choose(file)
		uncovered(0)

		w.protect()
		check(t, w.owner().DeclineRecovery(t.Context(), uncovered(1)))
		uncovered(0)
	})
}

func TestChangedRecipientGetsNoKey(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"a": "1"})
	file := w.protect(a)

	thief := newRecoveryFile(t)
	w.setRecipient(thief)
	a.syncNextDay()
	b.syncNextDay()
	a.wantCoverage(computer.CoverageUnchosen, "another recovery file")

	// The relay vetoes the chosen key too.
	a.move(w, "moved")
	syncAll(a)
	a.wantEntries(1)
	a.wantWrapped(thief)
	a.wantWrapped(file, "notes>moved")

	w.setRecipient(file)
	a.wrapping.next = a.wrapping.next.Add(-wrapRetry)
	syncAll(a)
	a.wantWrapped(file, "moved")
}

func TestChoiceNeedsNoRecipient(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"a": "1"})
	file := newRecoveryFile(t)
	if got := a.choose(file); got.State != computer.Covered {
		t.Fatalf("coverage = %+v", got)
	}

	a.move(w, "moved")
	syncAll(a)
	a.wantCoverage(computer.CoverageUnchosen, "again")
	a.choose(file)
	a.wantWrapped(file, "moved")

	_, err := ChooseRecoveryKey(t.Context(), a.o.Data, a, "age1typo")
	if chosen, _ := ChosenKey(a.o.Data); err == nil || chosen != file.publicKey {
		t.Errorf("an invalid key: error %v, and the choice is %q", err, chosen)
	}
}

func TestSyncWrapsWhatTheChoiceCouldNot(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"a": "1"})
	file := w.protect()

	a.remember()
	check(t, os.WriteFile(filepath.Join(a.stateDir, "key"), nil, 0o600))
	coverage, err := ChooseRecoveryKey(t.Context(), a.o.Data, a, file.publicKey)
	if err != nil || coverage.Folders[0].State != computer.CoverageLocked || coverage.Recipient != file.publicKey {
		t.Fatalf("without a stored key: %+v, %v", coverage, err)
	}

	w.stop()
	if got := b.choose(file); got.State != computer.CoverageUnknown {
		t.Fatalf("without the relay: %+v", got)
	}
	w.start(w.dir)
	b.wantCoverage(computer.CoveragePending, "next syncs")

	syncAll(a, b)
	a.wantEntries(2)
	a.wantWrapped(file, "notes")
}

func TestEntryReturnsAfterDataLoss(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, _ := w.pair(files{"a": "1"})
		older := w.backUp()
		file := w.protect(a)
		syncAll(a)

		w.restore(older) // the folder's stream is whole, so the sync notices nothing
		a.wantCoverage(computer.CoveragePending, "")
		a.syncNextDay()
		a.wantWrapped(file, "notes")

		// The old entry does not cover the recreated stream.
		stale := a.entryOf(file)
		w.restore(t.TempDir())
		a.appendEntry(stale, a.Key())
		syncAll(a)
		a.wantEntries(2)
		wantFiles(files{"a": "1"}, a.joinWrapped(a.wantWrapped(file, "notes")[0]))
	})
}

func TestForgedEntriesDoNotReplaceTheRealOne(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"a": "1"})
	file := w.protect()

	junk := a.entryOf(file)
	junk.Wrapped = []byte("junk")
	check(t, a.recoveryStream().Append(t.Context(), junk.Encode()))
	check(t, a.recoveryStream().Append(t.Context(), []byte("hearth-recovery\x01\xff")))
	a.appendEntry(a.entryOf(file), bytes.Repeat([]byte{1}, 32))
	a.appendEntry(a.entryOf(file), []byte("short"))
	a.appendEntry(recovery.Entry{Recipient: file.publicKey, Name: "x", Stream: "missing"}, a.Key())
	a.appendEntry(recovery.Entry{Recipient: file.publicKey, Name: "x", Stream: "../x"}, a.Key())
	a.appendEntry(recovery.Entry{Recipient: file.publicKey, Name: "x", Stream: "notes"}, a.Key()) // another identity
	a.post("/v1/streams/"+admin.RecoveryStream+"/entries", protocol.MediaType, protocol.Batch{Epoch: math.MaxUint32, Entries: protocol.NewEntries([]byte("x"))}.Append(nil))
	a.wantWrapped(file)

	a.choose(file)
	wantFiles(files{"a": "1"}, a.joinWrapped(a.wantWrapped(file, "notes")[0]))
}

func TestForgedFolderGetsNoFile(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"a": "1"})
	file := w.protect(a)

	// The stranger's computer calls itself "a", takes the folder's name, and claims to continue it.
	stranger := &machine{t: t, o: a.o}
	stranger.useKey(w, "guest", admin.AccessWrite)
	stranger.o.Dir, stranger.o.Data = t.TempDir(), t.TempDir()
	stranger.o.Stream, stranger.o.Key, stranger.o.Passphrase, stranger.o.Create = "notes--2", nil, "mine", true
	stranger.reopen()
	defer stranger.close()
	stranger.apply(files{"bait": "x"})
	syncAll(stranger)

	forged := stranger.entryOf(file)
	forged.Name = filepath.Base(a.o.Dir)
	forged.From = []string{"notes"}
	stranger.appendEntry(forged, stranger.Key())

	list := a.wantWrapped(file, "notes", "notes--2")
	if s := list[1]; s.Creator != "guest" || s.Name == list[0].Name || s.Created.Before(list[0].Created) {
		t.Errorf("the forged folder is %+v, and the real one %+v", s.WrappedFolder, list[0].WrappedFolder)
	}
	if s, err := FindWrapped(t.Context(), a.address(), file.identities, "notes"); err != nil || s.Stream != "notes" {
		t.Errorf("FindWrapped = %+v, %v", s.WrappedFolder, err)
	}

	victim := a.newcomer(list[1])
	victim.apply(files{"diary": "private"})
	_, err := Open(t.Context(), victim.o)
	wantError(t, err, errUnconfirmed)

	declined := errors.New("declined")
	victim.o.Confirm = func(Preview) error { return declined }
	_, err = Open(t.Context(), victim.o)
	wantError(t, err, declined)

	syncAll(stranger)
	wantFiles(files{"bait": "x"}, stranger)
	wantFiles(files{"diary": "private"}, victim)
}

func TestUnusableRecoveryStreamNeverStopsSyncing(t *testing.T) {
	needtest.Long(t, "starts a relay for each case")
	t.Parallel()
	entries := "/v1/streams/" + admin.RecoveryStream + "/entries"
	for name, test := range map[string]struct {
		spoil  func(*world, *machine)
		reason string
	}{
		"read key": {func(w *world, c *machine) {
			c.useKey(w, "reader", admin.AccessRead)
			c.reopen()
		}, "may only read"},
		"event stream": {func(_ *world, c *machine) {
			c.post("/reflex/v1/streams/"+admin.RecoveryStream+"/events", "application/json", []byte(`{"type": "note.added"}`))
		}, "erase"},
		"another app": {func(_ *world, c *machine) {
			stream, err := client.Open(c.t.Context(), client.Options{Relay: c.address(), Stream: admin.RecoveryStream, Key: c.Key(), Create: true})
			check(c.t, err)
			check(c.t, stream.Close())
		}, "erase"},
		"many entries": {func(_ *world, c *machine) {
			junk := slices.Repeat([][]byte{{0}}, recovery.MaxStreamEntries)
			c.post(entries, protocol.MediaType, protocol.Batch{Entries: protocol.NewEntries(junk...)}.Append(nil))
		}, "erase"},
		"many bytes": {func(_ *world, c *machine) {
			for range 4 {
				check(c.t, c.recoveryStream().Append(c.t.Context(), make([]byte, recovery.MaxStreamBytes/4)))
			}
		}, "erase"},
		"erased": {func(w *world, c *machine) {
			check(c.t, c.recoveryStream().Append(c.t.Context(), []byte("x")))
			w.stop()
			check(c.t, relay.Edit(c.t.Context(), w.dir, func(editor admin.StoppedEditor) error {
				return editor.EraseStream(c.t.Context(), admin.StreamRef{Space: "default", Name: admin.RecoveryStream})
			}))
			w.start(w.dir)
		}, "--release"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, files{"a": "1"})
			file := w.protect()
			test.spoil(w, a)
			before, err := a.recoveryStream().Head(t.Context())
			check(t, err)

			a.choose(file)
			b.apply(files{"a": "2"})
			syncAll(b, a)
			wantFiles(files{"a": "2"}, a)
			a.wantCoverage(computer.CoverageRefused, test.reason)
			a.wantEntries(before.Head)
			a.wantWrapped(file)

			if wait := time.Until(a.wrapping.next); wait <= wrapRetry {
				t.Errorf("the next attempt is in %v", wait)
			}
		})
	}
}

func TestRecoveryFileFollowsMoves(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	inBothFormats(t, func(t *testing.T, w *world) {
		a, _ := w.pair(files{"deleted": "x"})
		a.apply(files{"deleted": gone, "kept": "1"})
		syncAll(a)
		file := w.protect(a)

		w.protect() // so that the second stream gets no entry
		a.move(w, "second")
		a.move(w, "third")
		w.setRecipient(file)
		syncAll(a)
		a.wantCoverage(computer.Covered, "")

		s, err := FindWrapped(t.Context(), a.address(), file.identities, "notes")
		check(t, err)
		if listed := a.wantWrapped(file, "third")[0]; s.WrappedFolder != listed.WrappedFolder || s.Name != filepath.Base(a.o.Dir) {
			t.Errorf("found %+v, and listed %+v", s.WrappedFolder, listed.WrappedFolder)
		}
		a.joinWrapped(s).wantCopy(computer.Rewind{Path: "deleted", Version: 1}, files{"deleted": "x"})

		_, err = FindWrapped(t.Context(), a.address(), file.identities, "other")
		wantError(t, err, ErrNotCovered)
	})
}

// The start entry of a move by an earlier release lacks the old key, so the entry carries it.
func TestEntryCarriesKeysThatOnlyTheComputerHas(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, b := pair(t, files{"deleted": "x"})
	a.apply(files{"deleted": gone})
	syncAll(a, b)
	a.moveWithoutKeys(w, "moved")
	b.move(w, "moved")
	syncAll(b)

	file := w.protect(b)
	b.joinWrapped(b.wantWrapped(file, "moved")[0]).wantCopy(computer.Rewind{Path: "deleted", Version: 1}, files{"deleted": "x"})
}

func TestLostRecoveryFileGetsNoNewKey(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, b := pair(t, files{"a": "1"})
	lost := w.protect(b) // the computer that moves has chosen nothing

	begun, err := a.openTarget(t.Context(), []string{"notes"}, "begun", "the secret of begun", true)
	check(t, errors.Join(err, begun.Close()))
	check(t, ReportRecoveryFileLost(t.Context(), a.o.Data, a.address()))
	wantError(t, a.Move(t.Context(), "begun", "the secret of begun"), ErrStaleMove)

	a.move(w, "moved")
	b.move(w, "moved")
	syncAll(a, b)
	b.wantCoverage(computer.CoverageLost, "create a new recovery file")
	_, err = ChooseRecoveryKey(t.Context(), b.o.Data, b, lost.publicKey)
	wantError(t, err, errLostFile)

	c := w.computer("c")
	if got := c.choose(lost); got.State != computer.CoverageLost {
		t.Errorf("on a computer that joins later: %+v", got)
	}
	a.wantWrapped(lost, "notes>moved")

	// A stream that is recreated keeps the report.
	w.restore(t.TempDir())
	syncAll(a)
	w.computer("d").choose(lost)
	a.wantEntries(0)

	a.wantWrapped(w.protect(b), "moved")
}

func TestFolderCannotTakeTheRecoveryStream(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, nil)
	wantError(t, a.Move(t.Context(), admin.RecoveryStream, "other"), errReserved)

	o := a.o
	o.Dir, o.Stream, o.Create = filepath.Join(t.TempDir(), "Hearth.Recovery"), "", true
	check(t, os.Mkdir(o.Dir, 0o700))
	_, err := Open(t.Context(), o)
	wantError(t, err, errReserved)
}

func TestDirName(t *testing.T) {
	for text, want := range map[string]string{
		"Family photos": "Family photos", "../../etc": "_.._etc", "..": "folder", `C:\x`: "C__x", "NUL": "folder NUL",
		"con.txt": "folder con.txt", ".config": "config", strings.Repeat("é", 127): strings.Repeat("é", 63),
	} {
		if got := DirName(text); got != want {
			t.Errorf("DirName(%q) = %q, want %q", text, got, want)
		}
	}
	if got := DirName("a\x00\x1b[2J\nb"); strings.ContainsAny(got, "\x00\x1b\n") {
		t.Errorf("control characters stay: %q", got)
	}
}
