package client

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
)

func ignoreEntries([]Entry) error { return nil }

// wantRow checks that the relay's newest refusal has occurred once, needs a person, and contains text.
func (f *fixture) wantRow(code protocol.Code, text string) {
	f.t.Helper()
	list, err := f.relay.Load().Owner().Refusals(f.t.Context())
	check(f.t, err)
	if len(list) == 0 {
		f.t.Fatalf("no refusal, want %s", code)
	}

	r := list[0]
	e := refusal.Explain(r)
	if r.Code != code || r.Times != 1 || e.Routine || !strings.Contains(fmt.Sprint(e), text) {
		f.t.Errorf("got %+v for %+v, want %s with %q", e, r, code, text)
	}
}

// forbidAppends fails the test if a device sends a batch.
func (f *fixture) forbidAppends() {
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPost {
			f.t.Error("a batch was sent")
		}
		next.ServeHTTP(w, r)
	})
}

func TestRowsAfterRestoreAndWipe(t *testing.T) {
	const lost = "the relay does not have it"
	f := newFixture(t)
	restoreEmpty := f.backUp()
	s := open(t, f.options("p"))
	restore := f.backUp()
	send(t, s, "milk")
	receive(t, s, "milk")
	check(t, s.Push([]byte("queued")))

	restore()
	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrAhead)
	f.wantRow(protocol.CursorAhead, "restored from an older backup")

	send(t, open(t, f.withKey(s)), "eggs")
	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrDiverged)
	f.wantRow(protocol.CursorDiverged, "after a restore")

	restoreEmpty()
	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrNotFound)
	f.wantRow(protocol.StreamNotFound, lost)
	wantError(t, s.Flush(t.Context()), ErrNotFound)
	f.wantRow(protocol.StreamNotFound, lost)

	wantError(t, s.ReadBlob(t.Context(), BlobID{}, make([]byte, 1), 0), ErrNotFound)
	f.wantRow(protocol.StreamNotFound, lost)

	// A cursor at position 0 also names the stream. A new device's routine read must not hide that row.
	f.wipe()
	check(t, s.Resume(Cursor{}))
	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrNotFound)
	f.wantRow(protocol.StreamNotFound, lost)

	open(t, f.options("p"))
	list, err := f.relay.Load().Owner().Refusals(t.Context())
	if err != nil || len(list) != 2 || !refusal.Explain(list[0]).Routine {
		t.Errorf("got %+v, %v; want a second row that is routine", list, err)
	}

	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrReplaced)
	f.wantRow(protocol.StreamReplaced, "was replaced")
	wantQueued(t, s, 1)
}

func TestOutdatedAppLeavesRow(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	check(t, s.Push([]byte("stored")))
	f.inject(loseResponse)
	wantError(t, s.Flush(t.Context()), ErrUnavailable)
	f.heal()
	check(t, s.Push([]byte("queued")))
	f.raise(s, 1)

	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrNewerEpoch)
	f.wantRow(protocol.EpochBehind, "Update the app")
	expect(t, s.Unsent(), nil, "queued")

	s = update(t, s, 1, markUpgraded)
	check(t, s.Flush(t.Context()))
	receive(t, s, "new", "queued from 0")
}

func TestOutdatedAppIgnoresFailedFlush(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	f.raise(s, 1)
	check(t, s.Push([]byte("queued")))

	f.beforeNextAppend(func() { panic(http.ErrAbortHandler) })
	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrNewerEpoch)
	wantQueued(t, s, 1)
}

// The relay would accept these items, although the device has not read to the head.
func TestOutdatedAppAppendsNothing(t *testing.T) {
	t.Run("downgrade", func(t *testing.T) {
		f := newFixture(t)
		s := update(t, open(t, f.options("p")), 1, nil)
		check(t, s.Push([]byte("queued")))
		f.raise(s, 1)
		s = update(t, s, 0, nil)

		f.forbidAppends()
		wantError(t, s.Sync(t.Context(), ignoreEntries), ErrNewerEpoch)
	})

	t.Run("error of apply", func(t *testing.T) {
		f := newFixture(t)
		s := open(t, f.options("p"))
		send(t, s, "unreadable")
		check(t, s.Push([]byte("queued")))

		f.forbidAppends()
		wantError(t, s.Sync(t.Context(), func([]Entry) error { return ErrNewerEpoch }), ErrNewerEpoch)
	})
}

func TestMissingStreamAsksToSendAgain(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	push(t, s, "queued")
	f.wipe()

	wantMessage(t, s.Sync(t.Context(), ignoreEntries), mustResend)
	wantMessage(t, s.Flush(t.Context()), mustResend)

	fresh := f.options("p")
	fresh.Create = false
	err := tryOpen(t, fresh)
	wantError(t, err, ErrNotFound)
	if strings.Contains(err.Error(), mustResend) {
		t.Errorf("a new device got %q", err)
	}
}
