package fetches

import (
	"log/slog"
	"os"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

var notes = store.Ref{Space: "default", Name: "notes"}

func emptyTable(t testing.TB) *Table {
	return Load(t.Context(), t.TempDir(), nil, slog.New(slog.DiscardHandler), func() {})
}

func TestFullTableKeepsActiveReaders(t *testing.T) {
	table := emptyTable(t)
	table.Note("desktop", notes, protocol.Identity{1}, 44)
	for i := range 3 * maxRows {
		table.Note(strconv.Itoa(i), store.Ref{Name: "other"}, protocol.Identity{2}, 1)
		if i%(maxRows/2) == 0 {
			table.Note("desktop", notes, protocol.Identity{1}, 1)
		}
	}

	if n := len(table.Rows(store.Ref{})); n > maxRows {
		t.Errorf("the table has %d rows", n)
	}
	if rows := table.Rows(notes); len(rows) != 1 || rows[0].Position != 44 {
		t.Errorf("got %v, want position 44", rows)
	}
}

func TestOnlyNewPositionsAreSavedSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := emptyTable(t)
		go table.Run(t.Context())
		savedWithin := func(d time.Duration) bool {
			time.Sleep(d + time.Second)
			return os.Remove(table.file.path) == nil
		}

		table.Note("desktop", notes, protocol.Identity{1}, 4)
		if savedWithin(0) || !savedWithin(saveInterval) {
			t.Error("a new position must be saved after saveInterval")
		}

		table.Note("desktop", notes, protocol.Identity{1}, 4)
		if savedWithin(saveInterval) || !savedWithin(timeSaveInterval) {
			t.Error("a new time must be saved after timeSaveInterval")
		}

		table.NoteRefusal("notes", ahead("desktop"))
		if savedWithin(0) || !savedWithin(saveInterval) {
			t.Error("a new refusal must be saved after saveInterval")
		}

		table.NoteRefusal("notes", ahead("desktop"))
		if savedWithin(saveInterval) || !savedWithin(timeSaveInterval) {
			t.Error("a repeated refusal must be saved after timeSaveInterval")
		}

		if savedWithin(2 * timeSaveInterval) {
			t.Error("an unchanged table was saved")
		}
	})
}

func ahead(key string) admin.Refusal {
	return admin.Refusal{Code: protocol.CursorAhead, Action: admin.ActionRead, Space: "default", Key: key, Times: 1}
}

func TestRefusalsAreLimited(t *testing.T) {
	table := emptyTable(t)
	table.NoteRefusal("notes", ahead("desktop"))
	for i := range maxRefusals {
		table.NoteRefusal(strconv.Itoa(i), ahead("script"))
	}
	if n := len(table.Refusals(store.Ref{})); n != 1+maxRefusalsPerKey || len(table.Refusals(notes)) != 1 {
		t.Errorf("one key has evicted another, or the table has %d refusals", n)
	}

	for i := range maxRefusals {
		table.NoteRefusal("notes", ahead(strconv.Itoa(i)))
	}
	if n := len(table.Refusals(store.Ref{})); n != maxRefusals {
		t.Errorf("the table has %d refusals", n)
	}
}

func BenchmarkNote(b *testing.B) {
	table := emptyTable(b)
	b.ReportAllocs()
	b.RunParallel(func(pb *testing.PB) {
		for i := uint64(1); pb.Next(); i++ {
			table.Note("e56cd27f", notes, protocol.Identity{byte(i)}, i)
		}
	})
}
