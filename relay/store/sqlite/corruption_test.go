package sqlite_test

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// markedDB creates a database in which the stream "bad" has four segments, and returns
// its path.
func markedDB(t *testing.T) string {
	t.Helper()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "good", "a")
	for i := range 4 {
		// Entries that are easy to find in the file.
		write(t, s, "bad", fmt.Sprint("mark ", i), fmt.Sprint("next ", i), strings.Repeat("z", 20_000))
	}
	write(t, s, "good", "b")
	closeStore(t, s)
	return path
}

const (
	badSegment    = "id = (SELECT key FROM stream WHERE name = 'bad') << 38 | " // followed by the first position
	lastSegment   = badSegment + "10"
	middleSegment = badSegment + "4"
)

// Open detects a corrupt last segment. Reads and writes of that stream fail, and other
// streams keep working.
func TestCorruptLastSegment(t *testing.T) {
	t.Parallel()
	intact := markedDB(t)
	for name, corrupt := range map[string]func(t *testing.T, path string){
		"cut": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET body = substr(body, 1, length(body) - 3) WHERE "+lastSegment)
		},
		"longer": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET body = CAST(body || x'00' AS BLOB) WHERE "+lastSegment)
		},
		"smaller count": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET count = 2 WHERE "+lastSegment)
		},
		"larger count": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET count = 4 WHERE "+lastSegment)
		},
		"segment of another stream": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET body = (SELECT body FROM run LIMIT 1) WHERE "+lastSegment)
		},
		"older segment": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET body = (SELECT body FROM run WHERE "+middleSegment+") WHERE "+lastSegment)
		},
		"empty body": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET body = x'' WHERE "+lastSegment)
		},
		"missing": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_goes", "DELETE FROM run WHERE "+lastSegment)
		},
		"wrong head link": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "stream_only_grows", "UPDATE stream SET link = zeroblob(32) WHERE name = 'bad'")
		},
		"head too low": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "stream_only_grows", "UPDATE stream SET head = 11 WHERE name = 'bad'")
		},
		"flipped byte": func(t *testing.T, path string) {
			t.Helper()
			flipByte(t, path, "next 3", -1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := snapshot(t, intact)
			corrupt(t, path)
			s := open(t, path, sqlite.Options{})
			stream, err := s.Stream(t.Context(), named("bad"))
			if err != nil {
				t.Fatal(err)
			}
			if corruption := wantError[*store.CorruptError](t, stream.Damage); corruption.Ref != named("bad") || corruption.Seq == 0 || corruption.Reason == "" {
				t.Errorf("incomplete error: %+v", corruption)
			}
			wantIsolatedCorruption(t, s)
		})
	}
}

// The first read of an older corrupt segment marks the stream as corrupt.
func TestCorruptMiddleSegment(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	intact := markedDB(t)
	for name, corrupt := range map[string]func(t *testing.T, path string){
		"cut": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET body = substr(body, 1, length(body) - 3) WHERE "+middleSegment)
		},
		"fewer entries": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET count = 2 WHERE "+middleSegment)
		},
		"wrong segment": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET body = (SELECT body FROM run LIMIT 1) WHERE "+middleSegment)
		},
		"missing": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_goes", "DELETE FROM run WHERE "+middleSegment)
		},
		"first segment missing": func(t *testing.T, path string) {
			t.Helper()
			execWithoutTrigger(t, path, "run_never_goes", "DELETE FROM run WHERE "+badSegment+"1")
		},
		"flipped byte": func(t *testing.T, path string) {
			t.Helper()
			flipByte(t, path, "next 1", -1)
		},
	} {
		for mode, detect := range map[string]func(s *sqlite.Store) error{
			"forwards": func(s *sqlite.Store) error {
				_, err := tryRead(t, s, "bad")
				return err
			},
			"backwards": func(s *sqlite.Store) error {
				_, err := s.Back(t.Context(), named("bad"), 0, 100)
				return err
			},
		} {
			t.Run(name+", "+mode, func(t *testing.T) {
				t.Parallel()
				path := snapshot(t, intact)
				corrupt(t, path)
				s := open(t, path, sqlite.Options{})
				write(t, s, "bad", "before detection")
				wantError[*store.CorruptError](t, detect(s))
				wantIsolatedCorruption(t, s)
			})
		}
	}
}

// wantIsolatedCorruption checks that the stream "bad" fails and other streams work.
func wantIsolatedCorruption(t *testing.T, s *sqlite.Store) {
	t.Helper()
	_, err := tryWrite(t, s, "bad", "more")
	wantError[*store.CorruptError](t, err)
	_, err = tryRead(t, s, "bad")
	wantError[*store.CorruptError](t, err)
	_, err = s.Back(t.Context(), named("bad"), 0, 1)
	wantError[*store.CorruptError](t, err)
	_, err = s.Record(t.Context(), named("bad"), 1)
	wantError[*store.CorruptError](t, err)
	// Corruption takes precedence over a cursor error.
	_, err = s.Page(t.Context(), store.Read{Ref: named("bad"), After: &protocol.Cursor{Stream: protocol.Identity{1}}, Entries: 1, Bytes: 1})
	wantError[*store.CorruptError](t, err)

	write(t, s, "good", "c")
	write(t, s, "new", "d")
	if got := strings.Join(read(t, s, "good"), ""); got != "abc" {
		t.Errorf("intact stream: got %q, want abc", got)
	}
	list, err := s.Streams(t.Context(), store.Ref{}, 10)
	if err != nil || len(list) != 3 {
		t.Fatalf("got streams %+v, %v, want 3", list, err)
	}
	for _, stream := range list {
		if corrupt := stream.Damage != nil; corrupt != (stream.Name == "bad") {
			t.Errorf("%s: unexpected Damage: %v", stream.Name, stream.Damage)
		}
	}
	if corrupt := s.Damaged(); len(corrupt) != 1 || corrupt[0].Ref != named("bad") {
		t.Errorf("Damaged = %+v, want only the stream bad", corrupt)
	}
}

// flipByte inverts the byte at an offset from the only occurrence of text in a file.
func flipByte(t *testing.T, path, text string, offset int) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if n := bytes.Count(data, []byte(text)); n != 1 {
		t.Fatalf("%q occurs %d times, want 1", text, n)
	}
	data[bytes.Index(data, []byte(text))+offset] ^= 0xff
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}
