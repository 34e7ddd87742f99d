package housetest

import (
	"bytes"
	"path/filepath"
	"testing"
	"time"

	"hearth/internal/base/testhook"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// stored stores a house, and opens and verifies its database.
func stored(t *testing.T, h House) *sqlite.Reader {
	t.Helper()
	dir := t.TempDir()
	if err := h.Store(t.Context(), dir); err != nil {
		t.Fatal(err)
	}

	db, err := sqlite.OpenReader(filepath.Join(dir, "hearth.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })

	v, err := db.Verify(t.Context(), store.Verify{})
	if err != nil || v.Streams != 4 || len(v.Damaged)+len(v.Faults) > 0 {
		t.Fatalf("Verify = %+v, %v", v, err)
	}
	return db
}

// envelopeAt returns a stored event, and the time of its row.
func envelopeAt(t *testing.T, db *sqlite.Reader, stream string, seq uint64) (store.Envelope, time.Time) {
	t.Helper()
	record, err := db.Record(t.Context(), streamRef(stream), seq)
	if err != nil {
		t.Fatal(err)
	}

	e, err := store.ReadEnvelope(record.Data)
	if err != nil {
		t.Fatal(err)
	}
	return e, record.WrittenAt
}

func TestStoreKeepsEventsAndTimes(t *testing.T) {
	h := House{End: evening, Span: 9 * time.Hour} // more than one write
	db := stored(t, h)

	heads := make(map[string]uint64)
	for want := range h.Events() {
		if want.Stream == Notes {
			continue
		}

		heads[want.Stream]++
		got, written := envelopeAt(t, db, want.Stream, heads[want.Stream])
		if !bytes.Equal(got.Event, want.JSON) || !got.TS.Equal(want.Time) || !written.Equal(want.Time) {
			t.Fatalf("stored %s at %v in a row of %v, want %s at %v", got.Event, got.TS, written, want.JSON, want.Time)
		}
	}
}

func TestRulesFireBetweenReports(t *testing.T) {
	db := stored(t, House{End: evening, Span: 12 * time.Hour, Rules: true})
	if testhook.ClockOffset.Load() != 0 {
		t.Error("the clock is still set")
	}

	fired := make(map[string]bool)
	for _, stream := range []string{MQTT, Radio} {
		list, err := db.RuleRuns(t.Context(), streamRef(stream), store.RunFilter{}, 100)
		if err != nil {
			t.Fatal(err)
		}

		for _, run := range list {
			fired[run.Rule] = true
			if run.Status != store.Succeeded {
				t.Errorf("a run of %q has the status %v", run.Rule, run.Status)
			}

			report, _ := envelopeAt(t, db, stream, run.FiredSeq)
			next, _ := envelopeAt(t, db, stream, run.FiredSeq+1)
			if string(next.Type) != `"rule_fired"` || next.TS.Sub(report.TS) > waitTimeout {
				t.Errorf("%s at %v is followed by %s at %v", report.Type, report.TS, next.Type, next.TS)
			}
		}
	}

	if len(fired) != len(rules) {
		t.Errorf("only these rules fired: %v", fired)
	}
}

func BenchmarkStoreMillion(b *testing.B) {
	for b.Loop() {
		h := House{End: evening, Span: 50 * Day, Rules: true}
		if err := h.Store(b.Context(), b.TempDir()); err != nil {
			b.Fatal(err)
		}
	}
}
