package client

import (
	"bytes"
	"context"
	"net/http"
	"os"
	"sync/atomic"
	"testing"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/relay/admin"
)

// withNewAccessKey returns o with a new access key for a space.
func (f *fixture) withNewAccessKey(o Options, name, space string) Options {
	f.t.Helper()
	key, err := f.relay.Load().Owner().AddKey(f.t.Context(), admin.KeyRequest{Name: name, Space: space})
	check(f.t, err)
	o.Relay.AccessKey = key.Secret
	return o
}

// leaveQueue leaves a state file that has sent the item "sent", and holds the item "queued".
func leaveQueue(t *testing.T, o Options) {
	t.Helper()
	s := open(t, o)
	send(t, s, "sent")
	push(t, s, "queued")
	check(t, s.Close())
}

// toReleasedState removes the tables that a state file of release 0.12 lacks.
func toReleasedState(t *testing.T, path string) {
	t.Helper()
	conn, err := sqlite.OpenConn(path, sqlite.OpenReadWrite)
	check(t, err)
	check(t, sqlitex.ExecuteScript(conn, "DROP TABLE access; DROP TABLE held;", nil))
	check(t, conn.Close())
}

// wantRefused checks that a state file shows and sends nothing, and that the error names the cure.
func wantRefused(t *testing.T, o Options, want error) {
	t.Helper()
	s := open(t, o)
	wantQueued(t, s, 0)
	expect(t, s.Unsent(), nil)
	expect(t, s.Pull(t.Context()), want)
	wantError(t, s.Flush(t.Context()), want)

	err := s.Sync(t.Context(), ignoreEntries)
	wantError(t, err, want)
	wantMessage(t, err, "its own state file")
	check(t, s.Close())
}

func TestOtherAccountIsRefused(t *testing.T) {
	for _, name := range []string{"current", "released", "keyless"} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			first := f.options("p")
			if name != "keyless" {
				first = f.withNewAccessKey(first, "first", "first")
			}
			leaveQueue(t, first)
			if name == "released" {
				toReleasedState(t, first.State)
			}

			second := f.withNewAccessKey(first, "second", "second")
			wantRefused(t, second, ErrNotFound)

			own := f.options("q")
			own.Relay = second.Relay
			other := open(t, own)
			wantRefused(t, second, ErrReplaced)

			own.State = first.State
			wantError(t, tryOpen(t, own), ErrReplaced)

			s := open(t, second)
			push(t, s, "stray")
			wantError(t, s.Flush(t.Context()), ErrReplaced)
			check(t, s.Close())

			s = open(t, first)
			expect(t, s.Unsent(), nil, "queued")
			check(t, s.Flush(t.Context()))
			receive(t, s, "sent", "queued")
			receive(t, other)
			check(t, s.Close())

			expect(t, open(t, second).Unsent(), nil, "stray")
		})
	}
}

func TestMissingAccessKeyIsAnotherAccount(t *testing.T) {
	f := newFixture(t)
	keyless := f.options("p")
	leaveQueue(t, f.withNewAccessKey(keyless, "first", "first"))
	wantRefused(t, keyless, ErrNotFound)
}

func TestReplacedAccessKey(t *testing.T) {
	f := newFixture(t)
	old := f.withNewAccessKey(f.options("p"), "old", "app")
	leaveQueue(t, old)
	replaced := f.withNewAccessKey(old, "new", "app")

	f.inject(offline)
	s := open(t, replaced)
	wantError(t, s.Push([]byte("offline")), ErrUnavailable)
	check(t, s.Push())
	wantQueued(t, s, 0)
	expect(t, s.Unsent(), nil)
	err := s.Flush(t.Context())
	wantError(t, err, ErrUnavailable)
	wantMessage(t, err, "confirms the new access key")

	f.heal()
	receive(t, s, "sent")
	push(t, s, "confirmed")
	expect(t, s.Unsent(), nil, "queued", "confirmed")
	check(t, s.Close())

	var requests atomic.Int32
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		requests.Add(1)
		next.ServeHTTP(w, r)
	})
	replaced.Relay.URL += "/"
	s = open(t, replaced)
	wantQueued(t, s, 2)
	receive(t, s)
	if n := requests.Load(); n != 1 {
		t.Errorf("Open and Pull sent %d requests with an unchanged key, want 1", n)
	}

	check(t, s.Flush(t.Context()))
	receive(t, s, "queued", "confirmed")
	check(t, s.Close())

	file, err := os.ReadFile(old.State)
	check(t, err)
	if bytes.Contains(file, []byte(old.Relay.AccessKey)) || bytes.Contains(file, []byte(replaced.Relay.AccessKey)) {
		t.Error("the state file contains an access key")
	}
}

// An item of a refused key would either never be sent, or reach the stream of another account.
func TestRefusedAccessKeyQueuesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		mistake func(*Options)
		want    error
	}{
		"mistyped key": {func(o *Options) { o.Relay.AccessKey += "0" }, ErrRevoked},
		"wrong space":  {func(o *Options) { o.Space = "other" }, ErrForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			right := f.withNewAccessKey(f.options("p"), "old", "app")
			leaveQueue(t, right)
			wrong := right
			c.mistake(&wrong)

			f.inject(offline)
			s := open(t, wrong)
			wantError(t, s.Push([]byte("offline")), ErrUnavailable)
			f.heal()
			wantError(t, s.Flush(t.Context()), c.want)
			wantError(t, s.Push([]byte("refused")), c.want)
			check(t, s.Close())

			s = open(t, wrong)
			wantError(t, s.Push([]byte("refused again")), c.want)
			expect(t, s.Unsent(), nil)
			check(t, s.Close())

			s = open(t, right)
			push(t, s, "corrected")
			check(t, s.Flush(t.Context()))
			receive(t, s, "sent", "queued", "corrected")
		})
	}
}

func TestPushAfterWipeSurvivesUnansweredChecks(t *testing.T) {
	f := newFixture(t)
	o := f.withNewAccessKey(f.options("p"), "old", "app")
	leaveQueue(t, o)
	f.wipe()
	s := open(t, f.withNewAccessKey(o, "new", "app"))

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	expect(t, s.Pull(canceled), context.Canceled)
	push(t, s, "canceled")

	f.inject(offline)
	wantError(t, s.Flush(t.Context()), ErrUnavailable)
	push(t, s, "offline")
	expect(t, s.Unsent(), nil, "canceled", "offline")
}

func TestResetConfirmsAccessKey(t *testing.T) {
	f := newFixture(t)
	o := f.withNewAccessKey(f.options("p"), "old", "app")
	leaveQueue(t, o)
	o = f.withNewAccessKey(o, "new", "app")

	f.inject(offline)
	s := open(t, o)
	f.heal()
	check(t, s.Reset(t.Context()))
	push(t, s, "new")
	expect(t, s.Unsent(), nil, "new", "queued")
}

func TestReleasedStateRecordsAccessKey(t *testing.T) {
	f := newFixture(t)
	first := f.withNewAccessKey(f.options("p"), "first", "first")
	second := f.withNewAccessKey(first, "second", "second")
	leaveQueue(t, first)
	toReleasedState(t, first.State)

	f.inject(offline)
	s := open(t, first)
	expect(t, s.Unsent(), nil, "queued")
	f.heal()
	receive(t, s, "sent")
	check(t, s.Close())

	f.inject(offline)
	expect(t, open(t, second).Unsent(), nil)
}

func TestResetWithNewAccessKey(t *testing.T) {
	for _, discard := range []bool{false, true} {
		f := newFixture(t)
		o := f.withNewAccessKey(f.options("p"), "old", "app")
		leaveQueue(t, o)
		f.wipe()
		o = f.withNewAccessKey(o, "new", "app")
		wantRefused(t, o, ErrNotFound)

		s := open(t, o)
		push(t, s, "meanwhile")
		want := []string{"lost"}
		if discard {
			check(t, s.ResetAndDiscard(t.Context()))
		} else {
			check(t, s.Reset(t.Context()))
			want = append(want, "queued", "meanwhile")
		}
		push(t, s, "lost")
		check(t, s.Close())

		f.inject(offline)
		s = open(t, o)
		expect(t, s.Unsent(), nil, want...)
		f.heal()
		check(t, s.Flush(t.Context()))
		receive(t, s, want...)
	}
}
