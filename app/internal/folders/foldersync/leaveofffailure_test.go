package foldersync

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

func TestCanceledLeaveOffKeepsSyncing(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"photos/1": "1"})
	ctx, cancel := context.WithCancel(t.Context())
	_, err := a.LeaveOff(ctx, []string{"photos"}, func(Freed) { cancel() })
	wantError(t, err, context.Canceled)

	want := files{"photos/1": "edited", "photos/2": "2"}
	a.apply(want)
	syncAll(a, b)
	wantFiles(want, b)
}

func TestLeaveOffThatFreesNothingKeepsSyncing(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	_, a, b := pair(t, files{"note": "0", "V/empty": emptyDir})
	want := files{"note": "0", "V/empty": emptyDir, "V/film": randomText(waitSize + 1)}
	b.write(files{"V/film": want["V/film"]})

	b.options.Metered = func() bool { return true }
	_, err := b.LeaveOff(t.Context(), []string{"V"}, nil)
	wantMessage(t, err, "no file can be freed: V/film: it is large, so it waits until this computer is on the home network")

	b.options.Metered = nil
	b.readOnly.Store(true)
	_, err = b.LeaveOff(t.Context(), []string{"V"}, nil)
	wantMessage(t, err, "no file can be freed: the relay refused")
	b.wantContent(want)

	b.readOnly.Store(false)
	syncAll(b, a)
	wantFiles(want, a)
}

func TestFailedLeaveOffKeepsOtherRules(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"Old/film": "1", "Camera/1": "2", "V/clip": "3"})
	b.leaveOff(nil, "Old", "Camera")
	check(t, os.Rename(a.path("Old"), a.path("New")))
	syncAll(a)

	ctx, cancel := context.WithCancel(t.Context())
	_, err := b.LeaveOff(ctx, []string{"Camera", "V"}, func(Freed) { cancel() })
	wantError(t, err, context.Canceled)

	got, err := LeftOff(b.o.Data, b.o.Dir)
	slices.Sort(got)
	if err != nil || !slices.Equal(got, []string{"Camera", "New"}) {
		t.Errorf("left off: %q, %v", got, err)
	}
}

func TestLeaveOffCountsWhatItReadsAndFrees(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		const size = 300_000
		_, b := w.pair(files{"V/1": seededText(1, size), "V/copy": seededText(1, size), "V/2": seededText(2, size)})
		check(t, os.WriteFile(b.path("V/"+partPrefix+"0-0"), []byte("partial"), 0o600))

		var reports []Freed
		freed, err := b.LeaveOff(t.Context(), []string{"V"}, func(f Freed) { reports = append(reports, f) })
		check(t, err)

		last := reports[len(reports)-1]
		if len(reports) < 3 || last.Read != 3*size || last.Total != 3*size || freed.Bytes != 3*size {
			t.Errorf("freed %+v after %+v", freed, reports)
		}
		b.wantContent(files{})
	})
}

func TestRestoreNamesDroppedFilesThatAreLeftOff(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"note": "0", "Videos/old": "1", "Videos/edited": "2"})
		backup := w.backUp()
		b.apply(files{"note": "3", "Videos/new": "4", "Videos/edited": "5"})
		b.leaveOff(nil, "Videos")
		syncAll(a)

		w.restore(backup)
		syncAll(b)
		b.reopen()
		syncAll(b)
		if got := b.status.Dropped; !strings.Contains(got, `"Videos/edited" and 1 more file,`) {
			t.Errorf("got %q, want the two files that the backup lacks", got)
		}

		syncAll(a, b)
		b.reopen()
		syncAll(b)
		if a.status.Dropped != "" || b.status.Dropped != "" {
			t.Errorf("got %q and %q after another computer has uploaded them", a.status.Dropped, b.status.Dropped)
		}
	})
}

func TestLeaveOffRepairsWhatItCannotReadBack(t *testing.T) {
	needtest.Long(t, "is slow")
	forEachLoss(t, func(_ *testing.T, w *world, a, _ *machine, lose func(string)) {
		want := files{"doc": "second", "V/damaged": "1", "V/beside": "2"}
		a.write(want)
		lose("1")

		a.leaveOff(nil, "V")
		a.wantContent(files{"doc": "second"})

		w.runCleanup(a, computer.CleanupPolicy{})
		joined := w.computer("c")
		syncAll(joined)
		wantFiles(want, joined)
	})
}
