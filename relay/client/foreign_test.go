package client

import (
	"context"
	"math"
	"net/http"
	"testing"
	"time"

	"hearth/internal/data/seal"
)

func skipping(o Options) Options {
	o.SkipForeign = true
	o.FixedPassphrase = true
	return o
}

func TestSkipForeignRequiresFixedPassphrase(t *testing.T) {
	o := newFixture(t).options("p")
	o.SkipForeign = true
	wantMessage(t, tryOpen(t, o), "FixedPassphrase")
}

func TestSkipForeignMarksEntries(t *testing.T) {
	f := newFixture(t)
	s := open(t, skipping(f.options("p")))
	strict := open(t, f.withKey(s))
	forged := s.Key()[32:]
	forged[len(forged)-1]++
	otherKey := (&seal.Sealer{Key: seal.GenerateKey()}).Seal(nil)

	send(t, s, "before")
	f.relay.Load().Append(t, "notes", 0, []byte{}, []byte("Lorem"), forged, otherKey, s.Key()[32:])
	send(t, s, "after")
	f.relay.Load().Append(t, "notes", 7, []byte("last"))

	want := []string{"before", "", "", "", "", "", "after", ""}
	expect(t, s.Read(t.Context(), Cursor{}, 0), nil, want...)
	for i, e := range receive(t, s, want...) {
		if e.Foreign != (want[i] == "") || e.Foreign == e.Own {
			t.Errorf("wrong flags: %+v", e)
		}
	}
	expect(t, strict.Pull(t.Context()), ErrCorrupt, "before")

	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	wantError(t, s.Wait(ctx), context.DeadlineExceeded)
}

func TestSkipForeignStoresQueuedItemsOnce(t *testing.T) {
	f := newFixture(t)
	o := skipping(f.options("p"))
	s := open(t, o)

	// The relay has the first batch, but the device does not know it.
	check(t, s.Push([]byte("stored")))
	f.inject(loseResponse)
	wantError(t, s.Flush(t.Context()), ErrUnavailable)
	f.heal()
	check(t, s.Push([]byte("a"), []byte("b")))
	f.relay.Load().Append(t, "notes", 1, []byte{})

	// The same happens to the second batch after it was sealed again.
	appends := 0
	f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		appends++
		if appends >= 3 {
			loseResponse(w, r, next)
		}
		next.ServeHTTP(w, r)
	})
	wantError(t, s.Flush(t.Context()), ErrUnavailable)
	f.heal()
	check(t, s.Close())
	f.relay.Load().Append(t, "notes", math.MaxUint32, []byte{})

	s = open(t, o)
	send(t, s, "c")
	receive(t, s, "stored", "", "a", "b", "", "c")
	wantQueued(t, s, 0)
}

func TestSkipForeignFollowsEpoch(t *testing.T) {
	f := newFixture(t)
	s := open(t, skipping(f.options("p")))
	strict := open(t, f.withKey(s))
	restore := f.backUp()

	f.relay.Load().Append(t, "notes", math.MaxUint32, []byte("x"))
	cursor := receive(t, s, "")[0].Cursor
	wantError(t, strict.AppendAfter(t.Context(), cursor, nil), ErrNewerEpoch)
	check(t, s.AppendAfter(t.Context(), cursor, []byte("highest")))
	receive(t, s, "highest")

	// A restored stream keeps its low epoch.
	restore()
	check(t, s.Reset(t.Context()))
	send(t, s, "low")
	receive(t, strict, "low")
}
