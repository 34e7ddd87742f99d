package browse

import (
	"bytes"
	"crypto/rand"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/internal/base/escape"
	"hearth/internal/series"
	"hearth/internal/testutil/alloctest"
	"hearth/relay/admin"
)

func TestRow(t *testing.T) {
	for want, record := range map[string]Record{
		"Lunch at noon":                        entry("Lunch at\r\nnoon\n"),
		`red\u001b[2J`:                         entry("\x1b[31mred\x1b[2J"),
		"empty":                                entry(""),
		"white space":                          entry("\n "),
		"{}":                                   entry("{}"),
		"[info] up":                            entry("[info] up"),
		"binary, 3 B":                          entry("\xff\x00\x01"),
		"encrypted, 62 B":                      entry("S\x01" + strings.Repeat("a", 60)),
		"unreadable, 184 B":                    event(`{"no":"type"}`),
		"type a · box.id abc · tags 1, 2":      entry(`{"type":"a", "box":{"id":"abc"},"no":null,"tags":[1,2]}`),
		"n 1234 · 1 h'ff'":                     entry("\xbf\x61n\x19\x04\xd2\x01\xd8\x40\x41\xff\xff"),
		"message hi · room attic · run_id 7":   event(`{"type":"a","run_id":7,"data":{"room":"attic","message":"hi"},"body":"…"}`),
		"a " + strings.Repeat("ü", 120) + "…":  entry(`{"a": "` + strings.Repeat("ü", 1<<20) + `"}`),
		"b " + strings.Repeat("\"", 120) + "…": entry(`{"b": "` + strings.Repeat(`\"`, 1<<20) + `"}`),
		strings.Repeat("[", 240) + "…":         entry(strings.Repeat("[", 1<<20)),
	} {
		if got := record.Row("").String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRowOfHugeEntryIsCheap(t *testing.T) {
	record := entry("[" + strings.Repeat("1,", 4<<20) + "1]")
	if n := alloctest.Bytes(func() { record.Row("") }); n > 1<<20 {
		t.Errorf("allocated %d bytes", n)
	}
}

func TestNumbers(t *testing.T) {
	record := entry(`{"c":-1.5,"d":{"load":[2,{"x":"3e1"}]},"big":1e999,"word":"NaN","phone":"+4915112345678","day":"2026-12-28"}`)
	names := []string{"c", "d.load[0]", "d.load[1].x"}
	if got := record.NumericFields(); !slices.Equal(got, names) {
		t.Errorf("got %q, want %q", got, names)
	}
	for i, want := range []float64{-1.5, 2, 30} {
		if got, _, _ := chartedValue(record, names[i]); got != want {
			t.Errorf("%s is %v, want %v", names[i], got, want)
		}
	}
	if got, _, _ := chartedValue(entry("21.5\n"), "value"); got != 21.5 {
		t.Errorf("a bare number is %v", got)
	}
}

func TestSignsAndFailedReadings(t *testing.T) {
	for _, test := range []struct{ content, found, missing string }{
		{"+3.5", "value>3 value=3.5", "value<0"},
		{`{"c":"+21","phone":"+1234567"}`, "c>20", "phone>0"},
		{`{"c": 35, "rh": NaN, "low": -Infinity, "x": [nan, inf]}`, "c>30 rh=null low=null nan", "rh!=null"},
		{`{"c": 35, "rh": NaN,}`, "35", "c>30"},
		{`{"c": 35, "rh": "NaN"}`, "c>30", "rh=null"},
	} {
		record := entry(test.content)
		if !searchFinds(t, record, test.found) || searchFinds(t, record, test.missing) {
			t.Errorf("%q misses, or %q finds %s", test.found, test.missing, test.content)
		}
	}
}

func TestBinaryContentHasNoValue(t *testing.T) {
	for _, data := range []string{"0\v ", "7\f", "on\v"} {
		record := entry(data)
		if len(record.NumericFields()) > 0 || len(record.Fields()) > 0 {
			t.Errorf("%q has fields", data)
		}
		if text := record.Cells([]string{"value"}, "")[0].Text; text != "" {
			t.Errorf("%q has the cell %q", data, text)
		}
		for _, term := range []string{"value=0", "value<10", "value!=20"} {
			if searchFinds(t, record, term) {
				t.Errorf("%s finds %q", term, data)
			}
		}
	}
}

func TestValueInColors(t *testing.T) {
	for _, c := range []struct {
		data, name, term string
		want             float64
	}{
		{"\x1b[31m40\x1b[0m\n", "value", "value>35", 40},
		{"\x1b[32mon\x1b[0m", "value", "value=on", 1},
		{`{"t":"\u001b[31m40\u001b[0m"}`, "t", "t>35", 40},
	} {
		record := entry(c.data)
		if got := record.NumericFields(); !slices.Equal(got, []string{c.name}) {
			t.Errorf("%q has the numeric fields %q", c.data, got)
		}
		if got, _, ok := chartedValue(record, c.name); !ok || got != c.want {
			t.Errorf("%q is charted as %v, %v", c.data, got, ok)
		}
		if !searchFinds(t, record, c.term) || rulesOut(t, admin.ScanQuery{Search: c.term}, record) {
			t.Errorf("%s misses %q", c.term, c.data)
		}
	}
}

func TestBooleans(t *testing.T) {
	for _, record := range []Record{entry(`{"a":false,"b":"true","n":2}`), entry("\xa3\x61a\xf4\x61b\xf5\x61n\x02")} {
		names := record.NumericFields()
		if !slices.Equal(names, []string{"a", "b", "n"}) {
			t.Errorf("%s has the fields %q", record.Text(), names)
		}
		for i, name := range names {
			n, states, _ := chartedValue(record, name)
			if isBoolean := states != 0; n != float64(i) || isBoolean != (name != "n") {
				t.Errorf("%s of %s is %v, and boolean: %v", name, record.Text(), n, isBoolean)
			}
		}
	}
}

// csvRows returns the header and rows for records, without the four fixed columns.
func csvRows(t *testing.T, records ...Record) [][]string {
	t.Helper()
	table := newTable(false, nil)
	for _, r := range records {
		table.fill(r)
	}
	data := table.header()
	for _, r := range records {
		data = table.appendPadded(data, table.encode(r))
	}

	rows, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for i := range rows {
		rows[i] = rows[i][4:]
	}
	return rows
}

func TestCSV(t *testing.T) {
	got := csvRows(t, entry(`{"time":-4.5,"=a":" =1+1"}`), entry(`{"time":"-2+3","n":[12345678901234567890]}`), entry("\"ü\",\nb"), entry("\xff"))
	want := [][]string{
		{"content.time", "'=a", "n[0]", "value", "base64"},
		{"-4.5", "' =1+1", "", "", ""},
		{"'-2+3", "", "12345678901234567890", "", ""},
		{"", "", "", "\"ü\",\nb", ""},
		{"", "", "", "", "/w=="},
	}
	if !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %q, want %q", got, want)
	}

	for _, content := range []string{"[" + strings.Repeat("1,", 2*maxColumns) + "2]", `{"a.b":1,"a":{"b":2}}`} {
		row := csvRows(t, entry(content))[1]
		if len(row) > maxColumns+1 || row[len(row)-1] != content {
			t.Errorf("%s lost fields: %q", content, row)
		}
	}
}

func TestRowBufferIsBounded(t *testing.T) {
	for _, name := range []string{"TMPDIR", "TMP"} {
		t.Setenv(name, "missing")
	}

	var buffer rowBuffer
	noise := make([]byte, blockSize)
	rand.Read(noise)
	for size := 0; buffer.add(csvRow{cells: noise}); size += len(noise) {
		if size > maxBuffered {
			t.Fatalf("the buffer holds %d bytes", size)
		}
	}
}

// Any entry has a safe row, valid CSV and exact JSON, and the prefilter never changes a result.
func FuzzEntry(f *testing.F) {
	for _, seed := range []string{
		`{"a":[1e400,{"b":"\u00fc\ud800"}],"":{}}`, "{\n}", " [1]", `[12345678901234567890]`, `]}"\`, "text\r\n", "",
		"\xff\x00", "\xa1\x81\x01\x7f\x61a\xff", "\xc2\x41\x01", `{"MESSAGE":[27,65]}`,
	} {
		f.Add(seed, "a.b Ü")
	}
	f.Fuzz(func(t *testing.T, data, search string) {
		record := entry(data)
		partial := record
		partial.Partial = true
		for _, row := range []string{record.Row("").String(), record.WithJournalText().Row("").String(), partial.Row("").String()} {
			if row != escape.TerminalLine(row) {
				t.Errorf("unsafe row %q", row)
			}
		}
		record.Row(search)
		csvRows(t, record)

		var saved struct {
			JSON   json.RawMessage
			Text   string
			Base64 []byte
		}
		line := appendJSON(nil, record)
		err := json.Unmarshal(line, &saved)
		if err != nil || string(saved.JSON)+saved.Text+string(saved.Base64) != data || bytes.Count(line, []byte("\n")) != 1 {
			t.Errorf("saved as %q: %v", line, err)
		}

		if m, _ := newMatcher(search, ""); m != nil {
			filtered := m.matchEntry(record.Content)
			m.prefilter = prefilter{}
			if m.matchEntry(record.Content) != filtered {
				t.Error("the prefilter changed the result")
			}
		}
	})
}

func chartedValue(r Record, name string) (float64, series.StateSet, bool) {
	found := newValueFinder(name, false).read(r.document())
	return found.value, found.states, found.kind == valueReading
}

func TestActorCacheIsBounded(t *testing.T) {
	actors := actorCache{}
	for run := range 3 * maxMatches {
		actors.parse(fmt.Appendf(nil, `{"kind":"agent","run_id":"%d"}`, run))
	}
	if len(actors) > maxMatches {
		t.Errorf("%d actors", len(actors))
	}
}
