package sqlite_test

import (
	"strings"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// A stream at the maximum position returns FullError.
func TestLastPosition(t *testing.T) {
	t.Parallel()
	const last = 1<<38 - 1
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "a")
	closeStore(t, s)
	// Move the only segment to three positions before the maximum. The entry's encoded
	// position grows from one byte to nine.
	body := "x'a5001b" + "0000003ffffffffc" + "' || substr(body, 4)"
	for trigger, statement := range map[string]string{
		"run_never_changes":     "UPDATE run SET id = 1 << 38 | 0x3ffffffffc, body = CAST(" + body + " AS BLOB)",
		"tail_rises_with_a_run": "UPDATE stream SET tail = 0x3ffffffffc, head = 0x3ffffffffc",
	} {
		execWithoutTrigger(t, path, trigger, statement)
	}
	s = open(t, path, sqlite.Options{})
	write(t, s, "other", "a")
	_, err := tryWrite(t, s, "notes", "b", "c", "d", "e")
	wantError[*store.FullError](t, err)
	if w := write(t, s, "notes", "b", "c", "d"); w.Last != last {
		t.Errorf("got %+v, want the maximum position", w)
	}
	for range 2 {
		_, err := tryWrite(t, s, "notes", "f")
		wantError[*store.FullError](t, err)
		r, err := s.Record(t.Context(), named("notes"), last)
		if err != nil || string(r.Data) != "d" || r.Seq != last {
			t.Errorf("unexpected last entry: %+v, %v", r, err)
		}
		write(t, s, "other", "a")
		closeStore(t, s)
		s = open(t, path, sqlite.Options{})
	}
}

// When stream keys run out, new streams fail with FullError and existing ones still
// accept writes.
func TestLastStream(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	write(t, s, "notes", "a")
	closeStore(t, s)
	const last = "0x1ffffff"
	execWithoutTrigger(t, path, "run_never_changes", "UPDATE run SET id = "+last+" << 38 | 1")
	execWithoutTrigger(t, path, "stream_stays_itself", "UPDATE stream SET key = "+last)
	s = open(t, path, sqlite.Options{})
	for range 2 {
		_, err := tryWrite(t, s, "new", "b")
		wantError[*store.FullError](t, err)
		write(t, s, "notes", "c")
	}
	if got := strings.Join(read(t, s, "notes"), ""); got != "acc" {
		t.Errorf("got %q, want acc", got)
	}
	_, err := s.Stream(t.Context(), named("new"))
	wantError[*store.NotFoundError](t, err)
}
