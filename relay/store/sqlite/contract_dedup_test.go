package sqlite_test

import (
	"sync"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// sealed returns an entry with the prefix of a sealed blob.
func sealed(text string) string { return "S\x01" + text }

// lock returns an entry with the prefix of a lock.
func lock(text string) string { return "L\x01" + text }

// Only an exact repeat of a fully sealed batch is deduplicated.
func testRepeat(t *testing.T, open opener) {
	// Each case starts with these batches.
	stored := []protocol.Batch{
		batch(1, sealed("a"), sealed("b"), lock("c")),
		batch(1, sealed("d")),
		batch(1, sealed("e")),
		batch(1, "plain"),
		batch(1, ""),
		batch(1, sealed("f"), "S\x02"),
		batch(1, "S"),
	}
	with := func(b protocol.Batch, id *protocol.Identity, first *uint64) protocol.Batch {
		b.Stream, b.First = id, first
		return b
	}
	s := start(t, open)
	for _, c := range []struct {
		name  string
		batch protocol.Batch
		at    uint64 // position of the stored batch; 0 if not a repeat
	}{
		{"a batch of three", stored[0], 1},
		{"a batch of one", stored[1], 4},
		{"another one", stored[2], 5},
		{"with its original position", with(stored[1], nil, new(uint64(4))), 4},
		{"with a wrong position", with(stored[1], nil, new(uint64(99))), 4},
		{"plain", stored[3], 0},
		{"empty", stored[4], 0},
		{"one of the entries is not sealed", stored[5], 0},
		{"too short to be sealed", stored[6], 0},
		{"the start of a batch", batch(1, sealed("a"), sealed("b")), 0},
		{"the end of a batch", batch(1, lock("c")), 0},
		{"two batches in one", batch(1, sealed("d"), sealed("e")), 0},
		{"in another order", batch(1, sealed("b"), sealed("a"), lock("c")), 0},
		{"in another epoch", batch(2, sealed("d")), 0},
		{"one byte more", batch(1, sealed("d\x00")), 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			ref := named(c.name)
			var id protocol.Identity
			for _, b := range stored {
				id = s.write(t, ref, b).Stream
			}
			const head = 10
			want := store.Written{
				Stream: id, Epoch: c.batch.Epoch,
				First: head + 1, Last: head + uint64(c.batch.Entries.Len()),
			}
			if c.at > 0 {
				want.First, want.Last, want.Repeated = c.at, c.at+uint64(c.batch.Entries.Len())-1, true
			}
			equal(t, "result", want, s.write(t, ref, c.batch))
			equal(t, "head", max(head, want.Last), uint64(len(s.readAll(t, ref, noLimit))))
			c.batch.First = nil
			if c.at == 0 && c.batch.Entries.Sealed() {
				want.Repeated = true
				equal(t, "result of repeating it", want, s.write(t, ref, c.batch))
			}
		})
	}

	t.Run("after an epoch change", func(t *testing.T) {
		ref := named("notes")
		b := batch(1, sealed("a"))
		id := s.write(t, ref, b).Stream
		s.write(t, ref, batch(9, sealed("b")))
		want := store.Written{Stream: id, Epoch: 9, First: 1, Last: 1, Repeated: true}
		equal(t, "result", want, s.write(t, ref, b))
	})
	t.Run("another stream", func(t *testing.T) {
		b := batch(1, sealed("a"))
		s.write(t, named("calendar"), b)
		equal(t, "entries", []string{sealed("a")}, texts(s.readAll(t, named("calendar"), noLimit)))
		_, err := s.tryWrite(t, named("notes"), with(b, &protocol.Identity{1}, nil))
		if err == nil {
			t.Error("a repeat with the wrong identity was accepted")
		}
	})
}

// Small and large batches are deduplicated after a restart.
func testRepeatAfterRestart(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	ref := named("notes")
	small := batch(1, sealed("a"), lock("b"))
	// Too large to write or compare in one transaction.
	many := make([][]byte, 8_000)
	for i := range many {
		many[i] = append([]byte("S\x01"), make([]byte, 300)...)
	}
	large := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(many...)}
	s.write(t, ref, small)
	want := s.write(t, ref, large)
	want.Repeated = true
	for range 2 {
		equal(t, "large batch", want, s.write(t, ref, large))
		equal(t, "small batch",
			store.Written{Stream: want.Stream, Epoch: 1, First: 1, Last: 2, Repeated: true}, s.write(t, ref, small))
		s.reopen(t)
	}
	one := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(many[:len(many)-1]...)}
	if w := s.write(t, ref, one); w.Repeated {
		t.Error("a prefix of a batch was treated as a repeat")
	}
}

// Exactly one of several concurrent copies of a batch is written.
func testRacingRepeats(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	for round := range 10 {
		b := batch(1, sealed(string(rune('a'+round))), sealed("and"))
		if round == 0 { // the copies also race to create the stream
			b = batch(1, sealed("first"), sealed("and"))
		}
		var mu sync.Mutex
		var written int
		positions := make(map[uint64]bool)
		concurrently(func(int) {
			w, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b})
			if err != nil {
				t.Error(err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			positions[w.First] = true
			if !w.Repeated {
				written++
			}
		})
		if written != 1 || len(positions) != 1 {
			t.Fatalf("got %d writes at %v, want 1", written, positions)
		}
		equal(t, "head", 2*(round+1), len(s.readAll(t, ref, noLimit)))
	}
}
