package client

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"testing"
)

func markUpgraded(epoch uint32, item []byte) ([]byte, error) {
	return fmt.Appendf(nil, "%s from %d", item, epoch), nil
}

// update reopens the state of s as a later version of the app.
func update(t *testing.T, s *Stream, epoch uint32, upgrade func(uint32, []byte) ([]byte, error)) *Stream {
	t.Helper()
	o := s.options
	o.Key = s.Key()
	o.Epoch = epoch
	o.Upgrade = upgrade
	check(t, s.Close())
	return open(t, o)
}

// raise writes the item "new" from another device in an epoch.
func (f *fixture) raise(s *Stream, epoch uint32) {
	o := f.withKey(s)
	o.Epoch = epoch
	send(f.t, open(f.t, o), "new")
}

func TestUpgradeConvertsOnlyRefusedItems(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	check(t, s.Push([]byte("stored")))
	f.inject(loseResponse)
	wantError(t, s.Flush(t.Context()), ErrUnavailable)
	f.heal()
	check(t, s.Push([]byte("a"), []byte("b")))
	f.raise(s, 2)

	s = update(t, s, 1, markUpgraded)
	check(t, s.Push([]byte("c")))
	unsent := expect(t, s.Unsent(), nil, "stored", "a", "b", "c")
	if unsent[2].Epoch != 0 || unsent[3].Epoch != 1 || !unsent[0].Own {
		t.Errorf("Unsent = %+v", unsent)
	}
	wantError(t, s.Flush(t.Context()), ErrNewerEpoch)

	s = update(t, s, 2, markUpgraded)
	send(t, s, "d")
	receive(t, s, "stored", "new", "a from 0", "b from 0", "c from 1", "d")
	expect(t, s.Unsent(), nil)
}

func TestFailedUpgradeKeepsQueue(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	check(t, s.Push([]byte("a"), []byte("b")))
	f.raise(s, 1)

	failSecond := func(result []byte, err error) func(uint32, []byte) ([]byte, error) {
		return func(_ uint32, item []byte) ([]byte, error) {
			if string(item) == "a" {
				return []byte("converted"), nil
			}
			return result, err
		}
	}
	for message, upgrade := range map[string]func(uint32, []byte) ([]byte, error){
		"set Options.Upgrade":  nil,
		"stays queued: done":   failSecond(nil, errDone),
		"the limit is 4194304": failSecond(make([]byte, MaxItem+1), nil),
	} {
		s = update(t, s, 1, upgrade)
		wantMessage(t, s.Flush(t.Context()), message)
		expect(t, s.Unsent(), nil, "a", "b")
	}
	receive(t, s, "new")
}

func TestUpgradeSplitsGrownBatch(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	check(t, s.Push([]byte("a"), []byte("b"), []byte("c")))
	f.raise(s, 1)

	buffer := make([]byte, batchBytes*2/3)
	rand.Read(buffer)
	rest := string(buffer[1:])
	s = update(t, s, 1, func(_ uint32, item []byte) ([]byte, error) {
		copy(buffer, item)
		return buffer, nil
	})
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.ContentLength > 1<<20 {
			t.Errorf("a batch has %d bytes", r.ContentLength)
		}
		next.ServeHTTP(w, r)
	})

	send(t, s, "d")
	receive(t, s, "new", "a"+rest, "b"+rest, "c"+rest, "d")
}

func TestUpgradeWithSkipForeign(t *testing.T) {
	for streamEpoch, want := range map[uint32]uint32{2: 3, 7: 7} {
		f := newFixture(t)
		o := f.options("p")
		o.SkipForeign = true
		o.FixedPassphrase = true
		s := open(t, o)
		check(t, s.Push([]byte("old")))
		f.raise(s, streamEpoch)

		s = update(t, s, 3, markUpgraded)
		send(t, s, "current")
		if got := receive(t, s, "new", "old from 0", "current")[1].Epoch; got != want {
			t.Errorf("a stream in epoch %d got the item in epoch %d, want %d", streamEpoch, got, want)
		}
	}
}
