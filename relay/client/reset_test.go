package client

import (
	"context"
	"encoding/hex"
	"math"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"
)

func push(t *testing.T, s *Stream, texts ...string) {
	t.Helper()
	for _, text := range texts {
		check(t, s.Push([]byte(text)))
	}
}

func reopen(t *testing.T, s *Stream) *Stream {
	t.Helper()
	return update(t, s, s.options.Epoch, nil)
}

func TestResetSendsUnsentItemsBehindLostItems(t *testing.T) {
	for _, loss := range []string{"restore", "wipe", "other key"} {
		t.Run(loss, func(t *testing.T) {
			f := newFixture(t)
			s := open(t, f.options("p"))
			restore := f.backUp()
			send(t, s, "+milk")
			receive(t, s, "+milk")
			check(t, s.Push([]byte("-milk"), []byte("+milk"))) // equal to the lost item, but another change
			push(t, s, "+eggs")

			switch loss {
			case "restore":
				restore()
			case "wipe":
				f.wipe()
			default:
				f.wipe()
				open(t, f.options("p"))
			}

			check(t, s.Reset(t.Context()))
			s = reopen(t, s)
			push(t, s, "+milk")
			s = reopen(t, s)

			want := []string{"+milk", "-milk", "+milk", "+eggs"}
			wantQueued(t, s, len(want))
			expect(t, s.Unsent(), nil, want...)

			check(t, s.Flush(t.Context()))
			wantQueued(t, s, 0)
			receive(t, open(t, f.options("p")), want...)
			if slices.ContainsFunc(receive(t, s, want...), func(e Entry) bool { return !e.Own }) {
				t.Error("an item has lost its device")
			}
		})
	}
}

func TestNewItemsFollowUnsentItemsOnceSendingBegins(t *testing.T) {
	for _, call := range []string{"Flush", "Sync"} {
		t.Run(call, func(t *testing.T) {
			f := newFixture(t)
			s := open(t, f.options("p"))
			push(t, s, "unsent")
			check(t, s.Reset(t.Context()))
			push(t, s, "lost")

			f.inject(offline)
			if call == "Flush" {
				wantError(t, s.Flush(t.Context()), ErrUnavailable)
			} else {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				s.options.OnRetry = func(error) { cancel() }
				wantError(t, s.Sync(ctx, ignoreEntries), context.Canceled)
			}
			f.heal()

			send(t, s, "new")
			receive(t, s, "lost", "unsent", "new")
		})
	}
}

func TestRepeatedResetKeepsOrder(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	push(t, s, "e", "f")
	check(t, s.Reset(t.Context()))
	check(t, s.Reset(t.Context()))
	push(t, s, "b", "c", "d")
	check(t, s.Reset(t.Context()))

	send(t, s, "a")
	receive(t, s, "a", "b", "c", "d", "e", "f")
}

func TestResetAndDiscardDeletesItemsThatAreSetAside(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	push(t, s, "set aside")
	check(t, s.Reset(t.Context()))
	push(t, s, "queued")
	check(t, s.ResetAndDiscard(t.Context()))

	send(t, s, "new")
	receive(t, s, "new")
}

func TestResetRepeatsNoBatchThatTheBackupHas(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	push(t, s, "stored")
	f.inject(loseResponse)
	wantError(t, s.Flush(t.Context()), ErrUnavailable)
	f.heal()

	restore := f.backUp()
	restore()
	check(t, s.Reset(t.Context()))

	send(t, s, "lost")
	receive(t, s, "stored", "lost")
}

func TestResetKeepsEpochOfUnsentItems(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	push(t, s, "old")
	s = update(t, s, 1, markUpgraded)

	f.wipe()
	open(t, f.options("p")) // with another key
	check(t, s.Reset(t.Context()))

	send(t, s, "lost")
	receive(t, s, "lost", "old from 0")
}

func TestResetDropsForeignEpochOfUnsentItems(t *testing.T) {
	f := newFixture(t)
	s := open(t, skipping(f.options("p")))
	strict := open(t, f.withKey(s))
	restore := f.backUp()
	f.relay.Load().Append(t, "notes", math.MaxUint32, []byte("x"))
	send(t, s, "lost")
	push(t, s, "unsent")

	restore()
	check(t, s.Reset(t.Context()))
	check(t, s.Flush(t.Context()))
	receive(t, strict, "unsent")
}

func TestFlushOnlyAppends(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	push(t, s, "set aside")
	check(t, s.Reset(t.Context()))

	var mu sync.Mutex
	var methods []string
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		mu.Lock()
		methods = append(methods, r.Method)
		mu.Unlock()
		next.ServeHTTP(w, r)
	})
	send(t, s, "queued")
	check(t, s.Flush(t.Context()))

	mu.Lock()
	defer mu.Unlock()
	if want := []string{http.MethodPost, http.MethodPost}; !slices.Equal(methods, want) {
		t.Errorf("requests = %v, want %v", methods, want)
	}
}

// Release 0.11 wrote the file. Its queue has three items in two batches, for a relay that is gone.
func TestReleasedStateFileKeepsQueue(t *testing.T) {
	f := newFixture(t)
	o := f.options("")
	file, err := os.ReadFile("testdata/state-0.11.db")
	check(t, err)
	check(t, os.WriteFile(o.State, file, 0o600))
	o.Key, err = hex.DecodeString("83e552c4bd4041fa59d5de37ae38de4ac2906ff9617f84bd4f7fae0ca747e01b")
	check(t, err)

	s := open(t, o)
	expect(t, s.Unsent(), nil, "a", "b", "c")
	wantError(t, s.Sync(t.Context(), ignoreEntries), ErrNotFound)

	check(t, s.Reset(t.Context()))
	send(t, s, "lost")
	receive(t, s, "lost", "a", "b", "c")
}
