package adminservice_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/testhook"
	"hearth/relay/browse"
	"hearth/relay/relaytest"
)

// readAs runs a query as "hearth read" does, and returns the cells, rows or positions, then the warnings and the error.
func readAs(t *testing.T, r *browse.Reader, mode, field string, q browse.Query) string {
	var results, warnings []string
	q.ShortNames = true
	q.Warn = func(text string) { warnings = append(warnings, text) }
	var err error
	switch mode {
	case "stats":
		var rows []browse.StatsRow
		rows, err = r.Stats(t.Context(), q, field, func(_, _ uint64) {})
		for _, row := range rows {
			texts := browse.StatsTexts(row.Numbers)
			results = append(results, fmt.Sprintf("%s:%s/%s/%s", row.Group.Value, texts[browse.StatsCount], texts[browse.StatsMax], texts[browse.StatsSkipped]))
		}
	case "columns":
		var out strings.Builder
		_, err = r.Save(t.Context(), &out, browse.CSVWith(browse.Columns{Names: []string{field}, Only: true}), q, nil)
		for line := range strings.Lines(out.String()) {
			results = append(results, strings.TrimSpace(line[strings.LastIndex(line, ","):]))
		}
	default:
		q.Changes = field
		for record, recordErr := range r.Records(t.Context(), q, nil) {
			if err = recordErr; err == nil {
				results = append(results, fmt.Sprint(record.Position))
			}
		}
	}

	if err != nil {
		warnings = append(warnings, "error: "+err.Error())
	}
	return strings.Join(append(results, warnings...), " ")
}

func TestNoReadingIsLeftOutOrMixedIn(t *testing.T) {
	const (
		probes = `{"A":{"Id":"a1","T":61},"B":{"Id":"b2","T":12}}|{"B":{"Id":"b2","T":13}}`
		plug   = `{"type":"plug","d":{"POWER":"ON"}}|{"type":"plug","d":{"ENERGY":{"Power":2000}}}`
		rooms  = `{"type":"attic","d":{"t":3}}|{"type":"plug","d":{"ESP32":{"T":53}}}`
		lamp   = `{"d":{"update":{"state":"idle"},"state":"ON"},"c":1}`
		whole  = `{"update":{"state":"off"}}|{"state":"on"}|{"a":{"state":1},"b":{"state":2}}`
	)
	const asWhole = ` "state" is taken as a whole path, although it also fits `
	srv := relaytest.Start(t, t.TempDir())
	for i, test := range []struct{ entries, mode, field, group, want string }{
		{probes, "columns", "t", "", `error: the name "t" fits both "A.T" and "B.T"`},
		{probes, "columns", "b.t", "", `,"b.t" ,12 ,13`},
		{probes, "stats", "B.T", "id", `error: the name "id" fits both "A.Id" and "B.Id"`},
		{probes, "stats", "B.T", "B.Id", "b2:2/13/0"},
		{probes, "changes", "", "id", `error: the name "id" fits both "A.Id" and "B.Id"`},
		{plug, "columns", "power", "", `error: the name "power" fits both "d.POWER" and "d.ENERGY.Power"`},
		{plug, "stats", "power", "type", `error: the name "power" fits both "d.ENERGY.Power" and "d.POWER"`},
		{plug, "changes", "power", "", `error: the name "power" fits both "d.POWER" and "d.ENERGY.Power"`},
		{rooms, "stats", "t", "", `error: the name "t" fits both "d.ESP32.T" and "d.t"`},
		{rooms, "stats", "t", "type", "attic:1/3/0 plug:1/53/0"},
		{rooms, "columns", "t", "", `,"t" ,3 ,53`},
		{rooms, "changes", "t", "", "1 2"},
		{lamp, "columns", "state", "", `,"state" ,"ON"`},
		{lamp, "stats", "c", "state", "ON:1/1/0"},
		{whole, "columns", "state", "", `,"state" , ,"on" ,` + asWhole + `"update.state"`},
		{whole, "stats", "state", "", ":1/1/0" + asWhole + `"a.state"`},
		{whole, "changes", "state", "", "2" + asWhole + `"a.state"`},
		{whole, "changes", "", "state", "2" + asWhole + `"a.state"`},
		{`{"state":1}|{"a":{"state":2}}|{"a":{"state":3},"b":{"state":4}}`, "columns", "state", "", `,"state" ,1 , ,` + asWhole + `"a.state"`},

		{"21|22,5|unknown| ", "stats", "value", "", `:1/21/1 skipped 1 value that is neither a number nor a state, such as "22,5"`},
		{"1| |1|\t|2", "changes", "value", "", "1 5"},
		{
			`{"type":"a","E":{"Power":8}}|{"type":"b","E":{"Power":[450,1900]}}`, "stats", "power", "type",
			"a:1/8/0 b:0//1 skipped 1 value that is neither a number nor a state, such as a list; for its first element, choose the field power[0]",
		},
		{`{"E":{"Power":[450,1900]}}`, "stats", "power[0]", "", ":1/450/0"},
		{
			`{"s":[{"c":1}]}`, "stats", "c", "",
			":0//1 skipped 1 value that is neither a number nor a state, such as a field within a list; to count it, choose the field s[0].c",
		},
		{`{"c":{"v":1}}`, "stats", "c", "", ":0//1 skipped 1 value that is neither a number nor a state, such as the object c; to count a part of it, choose that field"},
		{
			`{"r":{"t":1}}|{"r":[{"t":99}]}`, "stats", "r.t", "",
			":1/1/1 skipped 1 value that is neither a number nor a state, such as a field within a list; to count it, choose the field r[0].t",
		},
		{"20|NaN|null|\xf9\x7e\x00", "stats", "value", "", ":1/20/0"},
		{"20|null|20", "changes", "value", "", "1"},
		{`{"c":35,"rh":NaN}|{"c":1,}|[INFO] c|{"c":`, "stats", "c", "", ":1/35/0 skipped 2 entries that are invalid JSON, such as entry 4"},
		{`{"c":35,"rh":NaN}|{"rh":2}`, "stats", "rh", "", ":1/2/0"},
	} {
		name := fmt.Sprint("s", i)
		for entry := range strings.SplitSeq(test.entries, "|") {
			srv.Append(t, name, 1, []byte(entry))
		}
		eachReader(t, srv.Owner(), name, func(t *testing.T, r *browse.Reader) {
			if got := readAs(t, r, test.mode, test.field, browse.Query{LatestBy: test.group}); got != test.want {
				t.Errorf("%s of %q by %q in %s:\ngot  %s\nwant %s", test.mode, test.field, test.group, test.entries, got, test.want)
			}
		})
	}
}

// The matches lack the reports that end a value.
func TestNoMeanOverTimeIfTheSearchTestsTheField(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte(`{"d":{"c":[5],"battery":9}}`))
	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes"))

	for search, exists := range map[string]bool{"": true, "battery<10": true, "c": true, "c>1": false, "D.C[0]!=7": false, `"c": [5]`: false} {
		q := browse.Query{Search: search, ShortNames: true, Now: time.Now().Add(time.Hour)}
		rows, err := r.Stats(t.Context(), q, "c[0]", func(_, _ uint64) {})
		if err != nil || len(rows) != 1 {
			t.Fatalf("%s: %d rows: %v", search, len(rows), err)
		}
		if _, ok := browse.StatsValue(rows[0].Numbers, browse.StatsTimeMean); ok != exists {
			t.Errorf("%s: the mean over time exists: %t", search, ok)
		}

		q.Since = time.Now().Add(time.Minute)
		if rows, err := r.Stats(t.Context(), q, "c[0]", func(_, _ uint64) {}); err != nil || (len(rows) == 1) != exists {
			t.Errorf("%s: a later period has %d rows: %v", search, len(rows), err)
		}
	}
}

func TestNoValueLastsIfItsEndIsHidden(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte(`{"room":"hall","d":{"state":"OFF"}}`), []byte(`{"room":"hall","d":{"state":"ON"}}`))
	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes"))

	for _, test := range []struct {
		q     browse.Query
		lasts bool
	}{
		{browse.Query{Search: "hall", LatestBy: "room"}, true},
		{browse.Query{LatestBy: "state"}, false},
		{browse.Query{Search: "hall off"}, false},
		{browse.Query{Search: `"ON"`}, false},
		{browse.Query{Text: "off"}, false},
		{browse.Query{Search: "d.state=off"}, false},
	} {
		q := test.q
		q.ShortNames = true
		q.Now = time.Now().Add(time.Hour)
		q.Until = q.Now.Add(-time.Minute)
		q.Changes = "state"
		if c := q.Change(time.Now(), time.Time{}, q.Now); c.Ended != test.lasts {
			t.Errorf("%+v: the last change is %+v", test.q, c)
		}

		q.Since = time.Now().Add(time.Minute)
		changes := readRecords(t, r, q)
		q.Changes = ""
		rows, err := r.Stats(t.Context(), q, "state", func(_, _ uint64) {})
		if err != nil || (len(rows) > 0) != test.lasts || (len(changes) > 0) != test.lasts {
			t.Errorf("%+v: a later period has %d rows and %d changes: %v", test.q, len(rows), len(changes), err)
		}
	}
}

func TestEntryFromTheFutureStartsNoPeriod(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	for i, age := range []time.Duration{-400 * 24 * time.Hour, 8 * time.Hour, 0} {
		testhook.ClockOffset.Store(int64(-age))
		srv.Append(t, "notes", 1, fmt.Append(nil, i))
	}

	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes"))
	if got := readAs(t, r, "changes", "value", browse.Query{Since: time.Now().Add(-time.Hour)}); got != "2 3" {
		t.Errorf("the changes are %s", got)
	}
	if got := readAs(t, r, "stats", "value", browse.Query{Since: time.Now().AddDate(1, 0, 0)}); got != ":1/0/0" {
		t.Errorf("a period in the future has the numbers %s", got)
	}
}

func TestManyGroupsBeforeAShortPeriod(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	for name, earlier := range map[string]int{"fit": 10_000, "exceed": 10_001} {
		var entries [][]byte
		for i := range earlier {
			entries = append(entries, fmt.Appendf(nil, `{"id":%d,"c":1}`, i))
		}
		testhook.ClockOffset.Store(int64(-2 * time.Hour))
		for batch := range slices.Chunk(entries, 5000) {
			srv.Append(t, name, 1, batch...)
		}
		testhook.ClockOffset.Store(0)
		srv.Append(t, name, 1, []byte(`{"id":"new","c":2}`))

		r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, name))
		for mode, last := range map[string]string{"stats": "new:1/2/0", "changes": fmt.Sprint(earlier + 1)} {
			got := readAs(t, r, mode, "c", browse.Query{LatestBy: "id", Since: time.Now().Add(-time.Hour)})
			carries := strings.Count(got, " ") == earlier && strings.HasSuffix(got, last)
			warns := strings.HasPrefix(got, last+" left out the values from before the period")
			if carries != (name == "fit") || warns == carries {
				t.Errorf("%s of %s: %.200s", mode, name, got)
			}
		}
	}
}
