package sqlite_test

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// cmpOptions treats nil and empty slices as equal, and compares byte slices quickly.
var cmpOptions = cmp.Options{
	cmpopts.EquateEmpty(),
	cmpopts.EquateComparable(protocol.Link{}, protocol.Identity{}),
	cmp.FilterValues(func(a, b []byte) bool { return len(a)+len(b) > 0 }, cmp.Comparer(bytes.Equal)),
}

// noLimit exceeds every page size in these tests.
const noLimit = 1 << 30

// testStore wraps the store under test.
type testStore struct {
	*sqlite.Store
	open   opener
	folder string

	mu        sync.Mutex
	moves     []store.Moved
	onPublish func() // optional; called with mu held
}

// start opens an empty store and closes it when the test ends.
func start(t testing.TB, open opener) *testStore {
	t.Helper()
	s := &testStore{open: open, folder: t.TempDir()}
	s.Store = open(t, s.folder, s.recordHeads)
	t.Cleanup(func() { s.close(t) })
	return s
}

func (s *testStore) recordHeads(moves []store.Moved) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moves = append(s.moves, moves...)
	if s.onPublish != nil {
		s.onPublish()
	}
}

// publishedHeads returns the heads published so far.
func (s *testStore) publishedHeads() []store.Moved {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clip(s.moves)
}

// close verifies and closes the store.
func (s *testStore) close(t testing.TB) {
	t.Helper()
	if v, err := s.Verify(context.Background(), store.Verify{}); !errors.Is(err, store.ErrClosed) && (err != nil || !v.Sound()) {
		t.Errorf("Verify failed: %+v, %v", v, err)
	}
	if err := s.Close(); err != nil {
		t.Errorf("closing: %v", err)
	}
}

// reopen closes the store and opens it again.
func (s *testStore) reopen(t testing.TB) {
	t.Helper()
	s.close(t)
	s.Store = s.open(t, s.folder, s.recordHeads)
}

// batch returns a batch without preconditions.
func batch(epoch uint32, entries ...string) protocol.Batch {
	data := make([][]byte, len(entries))
	for i, e := range entries {
		data[i] = []byte(e)
	}
	return protocol.Batch{Epoch: epoch, Entries: protocol.NewEntries(data...)}
}

// tryWrite appends a batch and returns the result.
func (s *testStore) tryWrite(t testing.TB, ref store.Ref, b protocol.Batch) (store.Written, error) {
	t.Helper()
	w, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b})
	if err != nil && w != (store.Written{}) {
		t.Errorf("refused batch: got %+v, want a zero result", w)
	}
	return w, err
}

// write appends a batch and fails the test on error.
func (s *testStore) write(t testing.TB, ref store.Ref, b protocol.Batch) store.Written {
	t.Helper()
	w, err := s.tryWrite(t, ref, b)
	if err != nil {
		t.Fatalf("appending to %s: %v", ref.Name, err)
	}
	return w
}

// page reads a page and fails the test on error.
func (s *testStore) page(t testing.TB, r store.Read) store.Page {
	t.Helper()
	p, err := s.Page(t.Context(), r)
	if err != nil {
		t.Fatalf("reading %s: %v", r.Name, err)
	}
	return p
}

// decode returns the entries of a page.
func decode(t testing.TB, p store.Page) []protocol.Entry {
	t.Helper()
	entries := make([]protocol.Entry, 0, p.Count)
	for e, err := range p.All() {
		if err != nil {
			t.Fatalf("decoding a page: %v", err)
		}
		entries = append(entries, e)
	}
	if len(entries) != p.Count {
		t.Fatalf("page has %d entries, but Count is %d", len(entries), p.Count)
	}
	return entries
}

// readAll reads a whole stream in pages of pageEntries entries, and checks positions and
// links.
func (s *testStore) readAll(t testing.TB, ref store.Ref, pageEntries int) []protocol.Entry {
	t.Helper()
	var all []protocol.Entry
	var after *protocol.Cursor
	var chain *protocol.Chain
	for {
		p := s.page(t, store.Read{Ref: ref, After: after, Entries: pageEntries, Bytes: protocol.MaxPageData})
		if chain == nil {
			chain = protocol.NewChain(0, protocol.Genesis(p.Stream))
		}
		for _, e := range decode(t, p) {
			link := chain.Next(e.Epoch, e.Data)
			if e.Seq != chain.Seq() || e.Link != link {
				t.Fatalf("got position %d with link %s, want %d with %s", e.Seq, e.Link, chain.Seq(), link)
			}
			all = append(all, e)
		}
		if p.Last != chain.Seq() {
			t.Fatalf("page ends at %d, but Last is %d", chain.Seq(), p.Last)
		}
		if p.Last == p.Head {
			return all
		}
		if p.Count == 0 {
			t.Fatalf("empty page at position %d before head %d", p.Last, p.Head)
		}
		after = &protocol.Cursor{Stream: p.Stream, Seq: p.Last, Link: chain.Link()}
	}
}

// texts returns the data of entries as strings.
func texts(entries []protocol.Entry) []string {
	list := make([]string, len(entries))
	for i, e := range entries {
		list[i] = string(e.Data)
	}
	return list
}

// diffValues returns the differences between want and got. It tries
// reflect.DeepEqual first, which is much faster than cmp.Diff.
func diffValues(want, got any) string {
	if reflect.DeepEqual(want, got) {
		return ""
	}
	return cmp.Diff(want, got, cmpOptions)
}

// equal reports a test error if got differs from want.
func equal[T any](t testing.TB, what string, want, got T) {
	t.Helper()
	if diff := diffValues(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// wantEqualError checks that err wraps an error equal to want.
func wantEqualError[E error](t testing.TB, err error, want E) {
	t.Helper()
	got, ok := errors.AsType[E](err)
	if !ok {
		t.Fatalf("got error %v, want %v", err, want)
	}
	equal(t, "error", want, got)
}

// wantNoStream checks that a stream does not exist.
func (s *testStore) wantNoStream(t testing.TB, ref store.Ref) {
	t.Helper()
	_, err := s.Stream(t.Context(), ref)
	wantEqualError(t, err, &store.NotFoundError{Ref: ref})
	_, err = s.Page(t.Context(), store.Read{Ref: ref, Entries: noLimit, Bytes: noLimit})
	wantEqualError(t, err, &store.NotFoundError{Ref: ref})
	heads, err := s.Heads(t.Context(), ref.Space, []string{ref.Name})
	if err != nil || heads[0].Exists() {
		t.Errorf("Heads = %v, %v, want a zero state", heads, err)
	}
}
