package client

import (
	"bytes"
	"errors"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"time"

	"hearth/relay/protocol"
)

var errDone = errors.New("done")

func TestSyncRecovers(t *testing.T) {
	f := newFixture(t)
	o := f.options("p")
	retries, items, done := make(chan error), make(chan string), make(chan error)
	o.OnRetry = func(err error) {
		f.heal()
		retries <- err
	}
	a := open(t, o)
	b := open(t, f.withKey(a))
	f.inject(offline)
	go func() {
		done <- a.Sync(t.Context(), func(entries []Entry) error {
			items <- string(entries[0].Data)
			return nil
		})
	}()
	wantError(t, <-retries, ErrUnavailable)
	check(t, <-retries)
	check(t, a.Push([]byte("own")))
	own := <-items
	send(t, b, "other")
	if other := <-items; own != "own" || other != "other" {
		t.Errorf("received %q and %q", own, other)
	}
	check(t, a.Close())
	wantError(t, <-done, fs.ErrClosed)
}

func TestSyncAcknowledgesOnlyAppliedGroups(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	check(t, s.Push(append(make([][]byte, protocol.MaxPageEntries), []byte("last"))...))
	wantError(t, s.Sync(t.Context(), func(entries []Entry) error {
		if len(entries) == protocol.MaxPageEntries {
			return nil
		}
		return errDone
	}), errDone)
	receive(t, s, "last")
}

// A signal that is left over makes Sync check and flush again beside its long poll.
func TestSyncSpendsSignalOfEarlierPush(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	check(t, s.Push([]byte("queued")))
	wantError(t, s.Sync(t.Context(), func([]Entry) error { return errDone }), errDone)
	if len(s.pushed) > 0 {
		t.Error("the signal is pending, although its item was sent")
	}
}

func TestSyncStopsAtNewerEpoch(t *testing.T) {
	f := newFixture(t)
	old := open(t, f.options("p"))
	o := f.withKey(old)
	o.Epoch = 1
	updated := open(t, o)
	send(t, old, "v0")
	send(t, updated, "v1")
	check(t, old.Push(nil))
	wantError(t, old.Flush(t.Context()), ErrNewerEpoch)
	wantError(t, old.Sync(t.Context(), func([]Entry) error { return nil }), ErrNewerEpoch)
	expect(t, old.Pull(t.Context()), ErrNewerEpoch) // Sync has applied v0
	wantQueued(t, old, 1)
	receive(t, updated, "v0", "v1")
}

func TestRetryDelay(t *testing.T) {
	err := newRefusal(http.StatusTooManyRequests, protocol.Encode(protocol.Problem{Code: protocol.RateLimited, Retry: new(uint64(7))}))
	wantError(t, err, ErrUnavailable)
	if got := retryDelay(time.Second, err); got != 7*time.Second {
		t.Errorf("delay %v, want the relay's 7 s", got)
	}
	if got := retryDelay(maxBackoff, err); got < maxBackoff/2 || got > maxBackoff {
		t.Errorf("delay %v for a backoff of %v", got, maxBackoff)
	}
}

// Devices push, flush and restart at random while requests and responses get lost.
func TestExactlyOnceModel(t *testing.T) {
	f := newFixture(t)
	reader := open(t, f.options("p"))
	devices := []*Stream{open(t, f.withKey(reader)), open(t, f.withKey(reader)), open(t, f.withKey(reader))}
	pushed, random := make([]byte, len(devices)), rand.New(rand.NewPCG(1, 2))
	for range 150 {
		i := random.IntN(len(devices))
		s := devices[i]
		switch random.IntN(6) {
		case 0:
			check(t, s.Close())
			devices[i] = open(t, s.options)
		case 1:
			f.inject([]middleware{offline, loseResponse}[random.IntN(2)])
			if err := s.Flush(t.Context()); err != nil {
				wantError(t, err, ErrUnavailable)
			}
			f.heal()
		case 2:
			check(t, s.Flush(t.Context()))
		default:
			check(t, s.Push([]byte{byte(i), pushed[i]}))
			pushed[i]++
		}
	}
	for _, s := range devices {
		check(t, s.Flush(t.Context()))
	}
	for i, s := range devices {
		seen := make([]byte, len(devices))
		for e, err := range s.Pull(t.Context()) {
			check(t, err)
			writer := int(e.Data[0])
			if e.Data[1] != seen[writer] || e.Own != (writer == i) {
				t.Fatalf("device %d received %+v after %v", i, e, seen)
			}
			seen[writer]++
		}
		if !bytes.Equal(seen, pushed) {
			t.Errorf("device %d received %v items, want %v", i, seen, pushed)
		}
	}
}

func TestSyncSendsNothingToRestoredRelay(t *testing.T) {
	for _, when := range []string{"start", "unread write", "outage", "sleep"} {
		t.Run(when, func(t *testing.T) {
			f := newFixture(t)
			s := open(t, f.options("p"))
			restore := f.backUp()
			send(t, s, "add:milk")
			if when != "unread write" {
				receive(t, s, "add:milk")
			}

			mishap := sync.OnceFunc(func() {
				restore()
				check(t, s.Push([]byte("del:milk")))
			})
			polling := make(chan struct{}, 1)
			switch when {
			case "outage":
				f.inject(offline)
				s.options.OnRetry = func(error) {
					mishap()
					f.heal()
				}
			case "sleep": // the long poll neither fails nor ends
				f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
					if r.URL.Path == "/v1/wait" {
						polling <- struct{}{}
						<-r.Context().Done()
					}
					next.ServeHTTP(w, r)
				})
				go func() {
					<-polling
					mishap()
				}()
			default:
				mishap()
			}

			wantError(t, s.Sync(t.Context(), func([]Entry) error { return nil }), ErrAhead)
			expect(t, s.Unsent(), nil, "del:milk")
			receive(t, open(t, f.withKey(s)))
		})
	}
}
