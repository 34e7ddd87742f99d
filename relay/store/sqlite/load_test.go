package sqlite_test

import (
	"bytes"
	"errors"
	"io/fs"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"github.com/google/go-cmp/cmp"
)

// loadCopy loads all streams into a new database and returns its path. If interrupted is
// set, the last stream is not completed.
func loadCopy(t *testing.T, s *sqlite.Store, interrupted bool) string {
	t.Helper()
	path := tempPath(t)
	l, err := sqlite.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	streams, err := s.Streams(t.Context(), store.Ref{}, 100)
	if err != nil {
		t.Fatal(err)
	}
	for i, stream := range streams {
		verifier := store.NewChainVerifier(stream.Ref, stream.Kind, stream.Identity)
		err := l.Stream(stream)
		for err == nil && verifier.Seq() < stream.Head {
			var segments []store.Segment
			if segments, err = s.Segments(t.Context(), stream.Ref, verifier.Seq(), stream.Head); err != nil {
				break
			}
			for _, r := range segments {
				job, corruption := verifier.Take([]store.Segment{r})
				err = errors.Join(err, corruption, l.Segment(r, job.Keyed))
			}
		}
		if err == nil && (!interrupted || i < len(streams)-1) {
			err = l.End(stream)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return path
}

// A loaded copy is identical, verifies, detects duplicates and accepts writes.
func TestLoad(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	s := open(t, sealedDB(t), sqlite.Options{})
	for _, name := range []string{"bad", "good", "large"} {
		for range 3 {
			if _, err := s.Append(t.Context(), store.Append{Ref: named(name), Batch: sealedBatch(40, 10_000), Writer: "me"}); err != nil {
				t.Fatal(err)
			}
		}
	}
	again := store.Append{Ref: named("large"), Batch: sealedBatch(2, 99)}
	first, err := s.Append(t.Context(), again)
	if err != nil {
		t.Fatal(err)
	}
	copied := open(t, loadCopy(t, s, false), sqlite.Options{})
	if v := mustVerify(t, copied, store.Verify{}); !v.Sound() || !v.Whole {
		t.Errorf("Verify of the copy: %+v", v)
	}
	want, err := s.Streams(t.Context(), store.Ref{}, 100)
	if err != nil {
		t.Fatal(err)
	}
	got, err := copied.Streams(t.Context(), store.Ref{}, 100)
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-original +copy):\n%s", err, diff)
	}
	for _, stream := range want {
		a, err := s.Back(t.Context(), stream.Ref, 0, 10_000)
		if err != nil {
			t.Fatal(err)
		}
		b, err := copied.Back(t.Context(), stream.Ref, 0, 10_000)
		intact := cmp.Comparer(bytes.Equal) // much faster than cmp's bytewise comparison
		if diff := cmp.Diff(a, b, intact); err != nil || diff != "" {
			t.Errorf("%s: %v (-original +copy):\n%s", stream.Name, err, diff)
		}
	}
	first.Repeated = true
	if w, err := copied.Append(t.Context(), again); err != nil || w != first {
		t.Errorf("got %+v, %v, want a repeat", w, err)
	}
	if w := write(t, copied, "bad", "more"); w.First != 127 {
		t.Errorf("got %+v, want position 127", w)
	}
}

// A partly loaded stream does not exist.
func TestLoadInterrupted(t *testing.T) {
	t.Parallel()
	s := open(t, sealedDB(t), sqlite.Options{})
	path := loadCopy(t, s, true)
	copied := open(t, path, sqlite.Options{})
	_, err := copied.Stream(t.Context(), named("zero"))
	wantError[*store.NotFoundError](t, err)
	if v := mustVerify(t, copied, store.Verify{}); !v.Sound() || v.Streams != 2 {
		t.Errorf("Verify of the copy: %+v", v)
	}
	if _, err := sqlite.Load(path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("got %v, want ErrExist", err)
	}
}
