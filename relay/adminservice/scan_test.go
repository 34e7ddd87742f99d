package adminservice_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hearth/internal/data/seal"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/browse"
	"hearth/relay/relaytest"
)

// readingOwner has only the operations of its Reader. The others panic.
type readingOwner struct {
	admin.Reader
	unimplemented
}

// unimplemented embeds Owner one level deeper, so that it supplies only the other methods.
type unimplemented struct{ admin.Owner }

// eachReader runs test in process, and over HTTP.
func eachReader(t *testing.T, c admin.Reader, name string, test func(*testing.T, *browse.Reader)) {
	handler := func(c admin.Reader) http.Handler {
		return adminhttp.Handler(readingOwner{Reader: c}, func(*http.Request) error { return nil })
	}
	serve := func(h http.Handler) admin.Owner {
		server := httptest.NewServer(h)
		t.Cleanup(server.Close)
		return adminhttp.NewClient(adminhttp.At(server.URL, ""))
	}
	s, err := c.Stream(t.Context(), relaytest.Ref(name))
	if err != nil {
		t.Fatal(err)
	}

	for way, c := range map[string]admin.Reader{
		"direct": c,
		"http":   serve(handler(c)),
	} {
		t.Run(way, func(t *testing.T) {
			r := browse.NewReader(c, s)
			test(t, r)

			other := s
			other.Identity = "00"
			if _, err := browse.NewReader(c, other).Record(t.Context(), 1); !errors.Is(err, browse.ErrReplaced) {
				t.Errorf("replaced stream: %v", err)
			}
			other.Name = "missing"
			if _, err := browse.NewReader(c, other).Record(t.Context(), 1); !errors.Is(err, admin.ErrNotFound) {
				t.Errorf("missing stream: %v", err)
			}
		})
	}
}

func readRecords(t rapid.TB, r *browse.Reader, q browse.Query) (records []browse.Record) {
	t.Helper()
	for record, err := range r.Records(context.Background(), q, nil) {
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, record)
	}
	return records
}

func wantRecords(t rapid.TB, r *browse.Reader, q browse.Query, want ...uint64) {
	t.Helper()
	var got []uint64
	for _, record := range readRecords(t, r, q) {
		got = append(got, record.Position)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%+v: got %v, want %v", q, got, want)
	}
}

func TestScanEvents(t *testing.T) {
	dir := t.TempDir()
	relaytest.Start(t, dir).Stop(t)
	var events []rawEvent
	for i := range 12 {
		events = append(events, rawEvent{
			id:    fmt.Sprint("e", i),
			actor: fmt.Sprintf(`{"kind":"user","id":"u%d"}`, i%2),
			event: fmt.Sprintf(`{"type":"t%d","in":{"room":"r%d"},"n":%d}`, i%3, i/7, i),
		})
	}
	storeEvents(t, dir, events...)

	eachReader(t, openReadOnly(t, dir), "house", func(t *testing.T, r *browse.Reader) {
		all := readRecords(t, r, browse.Query{})
		times := []time.Time{{}, {}, all[0].Time.Add(-time.Hour), all[3].Time, all[9].Time, all[11].Time.Add(time.Hour)}
		rapid.Check(t, func(t *rapid.T) {
			q := browse.Query{
				Text:     rapid.SampledFrom([]string{"", "R1 in.room"}).Draw(t, "text"),
				Search:   rapid.SampledFrom([]string{"", "n>=2 n!=8.0"}).Draw(t, "search"),
				Parallel: rapid.Bool().Draw(t, "parallel"),
				Types:    rapid.SampledFrom([][]string{nil, {"t1", "t2"}}).Draw(t, "types"),
				Actor:    rapid.SampledFrom([]string{"", "user:u1"}).Draw(t, "actor"),
				Since:    rapid.SampledFrom(times).Draw(t, "since"),
				Until:    rapid.SampledFrom(times).Draw(t, "until"),
				After:    rapid.Uint64Range(0, 13).Draw(t, "after"),
				Before:   rapid.SampledFrom([]uint64{0, 11, 99, 1}).Draw(t, "before"),
				Backward: rapid.Bool().Draw(t, "backward"),
				Limit:    rapid.IntRange(0, 4).Draw(t, "limit"),
			}

			var want []uint64
			for i, e := range all {
				switch {
				case q.Text != "" && i < 7, q.Types != nil && i%3 == 0, q.Actor != "" && i%2 == 0:
				case q.Search != "" && (i < 2 || i == 8):
				case e.Time.Before(q.Since), !q.Until.IsZero() && e.Time.After(q.Until):
				case e.Position > q.After && (q.Before == 0 || e.Position < q.Before):
					want = append(want, e.Position)
				}
			}
			if q.Backward {
				slices.Reverse(want)
			}
			if q.Limit > 0 {
				want = want[:min(len(want), q.Limit)]
			}
			wantRecords(t, r, q, want...)
		})
	})
}

func TestScanContinuesAcrossPages(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	var want []uint64
	for batch := range slices.Chunk(make([][]byte, 1100), 70) {
		for i := range batch {
			want = append(want, uint64(len(want)+1))
			batch[i] = fmt.Appendf(nil, "note <%d>", len(want))
		}
		srv.Append(t, "notes", 1, batch...)
	}

	eachReader(t, srv.Owner(), "notes", func(t *testing.T, r *browse.Reader) {
		wantRecords(t, r, browse.Query{Parallel: true}, want...)
		wantRecords(t, r, browse.Query{Text: "<3>", Backward: true}, 3)
		if got, err := r.PositionAt(t.Context(), time.Now().Add(time.Hour)); got != 1100 {
			t.Errorf("the future is at %d, %v", got, err)
		}
		for _, position := range []uint64{0, 1101, 1<<64 - 1} {
			if _, err := r.Record(t.Context(), position); !errors.Is(err, admin.ErrNotFound) {
				t.Errorf("position %d: %v", position, err)
			}
		}
	})
}

// Matches are rare, except for a burst that ends one of two parallel scans early.
func TestParallelScanMissesNothing(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	entries := make([][]byte, 90_000)
	var want []uint64
	for i := range entries {
		entries[i] = []byte("hay")
		if i%11 == 0 || i/2000 == 18 {
			entries[i] = []byte("pin")
			want = append(want, uint64(i+1))
		}
	}
	for batch := range slices.Chunk(entries, 5000) {
		srv.Append(t, "notes", 1, batch...)
	}

	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes"))
	wantRecords(t, r, browse.Query{Text: "pin", Parallel: true}, want...)
	wantRecords(t, r, browse.Query{Search: "pin", Parallel: true, After: want[9], Before: want[4000]}, want[10:4000]...)
}

func TestScanSkipsSegmentsBeyondItsRange(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for _, kind := range []string{"door", "leak", "door"} {
		srv.Publish(t, "house", kind, kind)
	}

	eachReader(t, srv.Owner(), "house", func(t *testing.T, r *browse.Reader) {
		wantRecords(t, r, browse.Query{Text: "leak", After: 1, Before: 6}, 3, 4)
		wantRecords(t, r, browse.Query{Text: "leak", After: 1, Before: 6, Backward: true}, 4, 3)
	})
}

func TestScanLargeEntries(t *testing.T) {
	needtest.Long(t, "scans entries of 13 MiB")
	srv := relaytest.Start(t, t.TempDir())
	large := []byte(`{"a":1,"b":"` + strings.Repeat("x", 13<<20) + ` end"}`) // in base64, it exceeds a response
	srv.Append(t, "notes", 1, large, []byte("small"))

	result, err := srv.Owner().Scan(t.Context(), admin.ScanQuery{Stream: relaytest.Ref("notes")})
	if err != nil || result.Last != 1 {
		t.Errorf("one scan ran to %d, %v", result.Last, err)
	}
	eachReader(t, srv.Owner(), "notes", func(t *testing.T, r *browse.Reader) {
		if got := readRecords(t, r, browse.Query{Text: "end"}); len(got) != 1 || !bytes.Equal(got[0].Content, large) {
			t.Error("the match is not the whole entry")
		}
		wantRecords(t, r, browse.Query{Search: "end", Preview: true}, 1)
		got := readRecords(t, r, browse.Query{Preview: true})
		if len(got) != 2 || !got[0].Partial || !strings.HasPrefix(got[0].Row("").String(), "a 1 · b xxx") {
			t.Errorf("%d previews, starting with %s", len(got), got[0].Row(""))
		}
	})
}

// wordlessSource fails a scan that carries words.
type wordlessSource struct{ browse.Source }

func (s wordlessSource) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	if q.Text+q.Search != "" {
		return admin.ScanResult{}, errors.New("the words reached the relay")
	}
	return s.Source.Scan(ctx, q)
}

func TestUnlock(t *testing.T) {
	key := seal.GenerateKey()
	kdf := seal.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}
	first := seal.NewKeyEntry(key, "first", kdf, 0)
	changed := seal.NewKeyEntry(key, "changed", kdf, 1)
	foreign := seal.NewKeyEntry(seal.GenerateKey(), "foreign", kdf, 0)
	item := func(text string) []byte { return (&seal.Sealer{Key: key, Epoch: 2, Compress: true}).Seal([]byte(text)) }
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 2, first[:], item("buy milk"), []byte("plain milk"), changed[:], foreign[:], item(strings.Repeat("tea ", 300_000)), item("milk"))

	test := func(t *testing.T, locked *browse.Reader) {
		if _, err := locked.Unlock(t.Context(), "foreign"); !errors.Is(err, browse.ErrWrongPassphrase) {
			t.Errorf("another key's passphrase: %v", err)
		}
		for _, passphrase := range []string{"first", "changed"} {
			r, err := locked.Unlock(t.Context(), passphrase)
			if err != nil {
				t.Fatal(err)
			}
			wantRecords(t, r, browse.Query{Text: "MILK"}, 2, 7)
			wantRecords(t, r, browse.Query{Search: `"y milk"`}, 2)
			wantRecords(t, r, browse.Query{Text: "milk", Backward: true, Before: 7, Limit: 1}, 2)

			var rows []browse.Row
			for _, record := range readRecords(t, r, browse.Query{Limit: 3}) {
				rows = append(rows, record.Row(""))
			}
			if got := fmt.Sprint(rows); got != "[stream key, 172 B buy milk unreadable, 10 B]" {
				t.Errorf("rows: %s", got)
			}
		}
		if _, err := locked.Save(t.Context(), new(bytes.Buffer), browse.CSV, browse.Query{Text: "milk"}, nil); !errors.Is(err, browse.ErrLocked) {
			t.Errorf("locked search: %v", err)
		}
	}
	eachReader(t, srv.Owner(), "notes", test)
	test(t, browse.NewReader(wordlessSource{srv.Owner().(browse.Source)}, srv.Stream(t, "notes")))
}

// Keyboards and systems differ in whether an accent is one character or two.
func TestUnlockAcceptsEitherUnicodeForm(t *testing.T) {
	const composed, decomposed, mixed = "\u00e9t\u00e9", "e\u0301te\u0301", "\u00e9te\u0301"
	key := seal.GenerateKey()
	kdf := seal.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}
	srv := relaytest.Start(t, t.TempDir())

	for i, test := range []struct {
		first, changed, typed string
		want                  error
	}{
		{composed, "other", decomposed, nil},
		{decomposed, "other", composed, nil},
		{mixed, "other", mixed, nil},
		{"other", decomposed, mixed, nil},
		{composed, decomposed, "ete", browse.ErrWrongPassphrase},
	} {
		name := fmt.Sprint("notes", i)
		first := seal.NewKeyEntry(key, test.first, kdf, 0)
		changed := seal.NewKeyEntry(key, test.changed, kdf, 1)
		srv.Append(t, name, 1, first[:], changed[:])

		locked := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, name))
		if _, err := locked.Unlock(t.Context(), test.typed); !errors.Is(err, test.want) {
			t.Errorf("%+q for %+q and %+q: got %v, want %v", test.typed, test.first, test.changed, err, test.want)
		}
	}
}

// Every row has the columns of all matches, also if it is too large to wait in memory for the header.
func TestCSVColumns(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for _, size := range []int{1, 100_000, 300_000} {
		name := fmt.Sprint("notes", size)
		long := strings.Repeat("x", size)
		entries := `{"a":1} {"a":2,"a":3} {"a":0,"x":1} {"b":"` + long + `","a":4} {"a":5,"c":6}`
		srv.Append(t, name, 1, bytes.Fields([]byte(entries))...)

		eachReader(t, srv.Owner(), name, func(t *testing.T, r *browse.Reader) {
			var out bytes.Buffer
			count, err := r.Save(t.Context(), &out, browse.CSV, browse.Query{Search: "a>0"}, nil)
			if count != 4 || err != nil {
				t.Fatalf("%d rows, %v", count, err)
			}

			rows, err := csv.NewReader(&out).ReadAll()
			var got []string
			for _, row := range rows {
				got = append(got, strings.Join(row[4:], "|"))
			}
			want := []string{"a|b|c|whole content", "1|||", `2|||{"a":2,"a":3}`, "4|" + long + "||", "5||6|"}
			if !slices.Equal(got, want) {
				t.Errorf("got %.40q, %v", got, err)
			}
		})
	}
}

func TestCSVNamesDevices(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	key, err := srv.Owner().AddKey(t.Context(), admin.KeyRequest{Name: "sensors"})
	if err != nil {
		t.Fatal(err)
	}
	srv.Stop(t)
	storeEvents(t, dir, rawEvent{id: "a", actor: fmt.Sprintf(`{"kind":"source","name":%q}`, key.ID), event: `{"type":"a"}`})

	srv = relaytest.Start(t, dir)
	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "house"))
	var out strings.Builder
	_, err = r.Save(t.Context(), &out, browse.CSV, browse.Query{}, nil)
	if err != nil || !strings.Contains(out.String(), `"a","sensors"`) {
		t.Errorf("got %q, %v", &out, err)
	}
}

type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, syscall.ENOSPC }

func TestSave(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte(`{"a":1}`))
	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes"))

	var out strings.Builder
	grow := func(_, _ uint64) { srv.Append(t, "notes", 1, []byte(`{"b":2}`)) }
	count, err := r.Save(t.Context(), &out, browse.CSV, browse.Query{}, grow)
	if count != 1 || err != nil || !strings.HasSuffix(out.String(), ",1,,1\r\n") {
		t.Errorf("while the stream grows: %d rows, %v: %q", count, err, &out)
	}

	for _, format := range []browse.Format{browse.JSONLines, browse.CSV} {
		if _, err := r.Save(t.Context(), fullDisk{}, format, browse.Query{}, nil); !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("on a full disk: %v", err)
		}
	}
}
