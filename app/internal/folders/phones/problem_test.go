package phones

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"hearth/internal/base/wake"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin/computer"
)

// awaitRow waits until another process would see a matching row for Anna.
func (h *home) awaitRow(what string, matches func(computer.Phone) bool) {
	h.t.Helper()
	waittest.Eventually(h.t, 5*time.Millisecond, what, func() bool {
		wake.Signal(h.server.changed)
		p, err := NewStore(h.data).Phone("Anna")
		return err == nil && matches(p)
	})
}

// awaitKind rechecks the failures, and waits for a kind of problem.
func (h *home) awaitKind(want computer.PhoneProblem) {
	h.t.Helper()
	h.server.recheck()
	h.awaitRow("the problem "+string(want), func(p computer.Phone) bool { return p.ProblemKind == want })
}

func (h *home) ageFailures(by time.Duration) {
	h.server.mu.Lock()
	defer h.server.mu.Unlock()
	for id, f := range h.server.failures {
		f.First = f.First.Add(-by)
		f.Last = f.Last.Add(-by)
		h.server.failures[id] = f
	}
}

func TestLeftOffIsReportedOnceUntilCured(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.stops[h.dir]()
	h.write("2019/a.jpg", "a")
	h.sync(h.dir, "photos")
	h.stops[h.dir]()
	h.write(".hearthignore.local", "/2019\n")

	h.phone.dav(503, "PROPFIND", "/photos/", "", "Depth", "1")
	h.phone.dav(201, "PUT", "/photos/b.jpg", "b") // cures nothing
	h.awaitKind(computer.PhoneFilesLeftOff)
	h.wantProblem("2019")

	// The problem outlasts the process.
	h.server.Close()
	var reported []computer.PhoneProblem
	h.server = Start(h.data, func(p Problem) { reported = append(reported, p.Kind) })
	t.Cleanup(h.server.Close)
	h.awaitRow("the server", func(p computer.Phone) bool { return p.ProblemKind != computer.PhoneStopped })
	for range 3 { // each edit makes the server report
		_, err := h.server.AddPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir}})
		check(t, err)
	}
	h.awaitKind(computer.PhoneFilesLeftOff)

	h.write(".hearthignore.local", "")
	h.awaitKind("")
	h.server.Close()
	if !slices.Equal(reported, []computer.PhoneProblem{computer.PhoneFilesLeftOff}) {
		t.Errorf("reported %q", reported)
	}
}

func TestUnavailableFolderIsReportedIfItLasts(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.stops[h.dir]()
	marker := filepath.Join(h.dir, ".hearth-sync")
	aside := filepath.Join(t.TempDir(), "marker")
	check(t, os.Rename(marker, aside))

	for _, end := range []func(){
		func() { h.ageFailures(failureLifetime) },
		func() { h.pairingURL() },
		func() { check(t, os.Rename(aside, marker)) },
	} {
		h.phone.dav(503, "PUT", "/photos/a.jpg", "a")
		h.awaitRow("the failure", func(computer.Phone) bool { return len(h.store.status().Failures) == 1 })
		h.wantProblem("")

		h.ageFailures(failureGrace)
		h.awaitKind(computer.PhoneFolderUnavailable)
		end()
		h.awaitKind("")
	}

	h.server.Close()
	wantContents(t, h.dir, map[string]string{})
}

func TestStrangersAndMistakesRaiseNoProblem(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.sendAs(nil, false, "PUT", "/photos/a.jpg")
	h.phone.dav(409, "PUT", "/photos/none/a.jpg", "a")
	h.phone.dav(404, "PROPFIND", "/photos/none", "")
	h.server.noteRefused(netip.MustParseAddr("203.0.113.9"))

	h.server.mu.Lock()
	if len(h.server.failures) > 0 || h.server.refused.isRecent() {
		t.Errorf("recorded %+v and %+v", h.server.failures, h.server.refused)
	}
	h.server.mu.Unlock()

	h.server.noteRefused(netip.MustParseAddr("10.8.0.2"))
	h.awaitRow("the note", func(p computer.Phone) bool { return p.Note != "" })
	h.wantProblem("")

	// A later request ends the note.
	h.server.mu.Lock()
	h.server.refused.Time = h.server.refused.Time.Add(-time.Hour)
	h.server.mu.Unlock()
	h.awaitRow("the end of the note", func(p computer.Phone) bool { return p.Note == "" })
}
