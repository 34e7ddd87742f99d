package browse

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hearth/internal/series"
	"hearth/relay/admin"
	"hearth/relay/store"
)

// reduceBlock reduces one block, from its table or from its entries. It reports false if the table cannot answer.
func reduceBlock(q admin.ReduceQuery, useTable bool, block ...Record) (admin.Reduction, bool) {
	stream := admin.Stream{Head: uint64(len(block))}
	kind := store.Entries
	if block[0].isEvent() {
		stream.Kind = admin.KindEvents
		kind = store.Events
	}
	r, err := NewReducer(stream, q)
	if err != nil {
		return admin.Reduction{}, false
	}

	builder := NewDigestBuilder(kind, 1)
	for i, record := range block {
		stored := &store.Record{Seq: uint64(i + 1), Data: record.Data, WrittenAt: time.Unix(int64(i)*2000, 0)}
		builder.Add(stored)
		if !useTable {
			r.Add(stored)
		}
	}

	if useTable {
		d := builder.Digest()
		if d == nil || d.table == nil || !r.suitsTables() || !r.useTable(d.table, 1, 1, stream.Head) {
			return admin.Reduction{}, false
		}
	}
	r.Finish()
	return r.Result(), true
}

// wantSameReduction fails if a table answers differently than the entries. It reports whether the table has answered.
func wantSameReduction(t rapid.TB, chart, group, search string, short bool, block ...Record) bool {
	t.Helper()
	q := admin.ReduceQuery{
		Scan: admin.ScanQuery{Search: search}, Chart: chart, GroupBy: group, List: true,
		Calendar: series.NewCalendar(series.Hour, time.UTC),
	}
	if short {
		q.ShortNames = []string{chart, group}
	}

	got, answered := reduceBlock(q, true, block...)
	if want, _ := reduceBlock(q, false, block...); answered && !reflect.DeepEqual(got, want) {
		gotJSON, _ := json.Marshal(got)
		wantJSON, _ := json.Marshal(want)
		t.Fatalf("the table gives\n%s, and the entries give\n%s", gotJSON, wantJSON)
	}
	return answered
}

func TestTableEqualsItsEntries(t *testing.T) {
	values := rapid.SampledFrom([]string{
		"1", "1", "1.0", "-2e3", "1e999", `"7"`, `"+7"`, `"\u0037"`, `"\u001b[1m7"`, "true", `"ON"`, "null", `"null"`, `"UNKNOWN"`, `"a"`, `"A"`, `""`,
		"[]", "{}", "[1,2]", `{"c":3}`, `[{"c":4}]`, `"` + strings.Repeat("x", 70) + `"`, `"` + strings.Repeat(" ", 70) + `5"`,
	})
	names := rapid.SampledFrom([]string{"c", "c", "C", "d", "", "value", "d.c", "TYPE", `\u0063`})
	fields := rapid.SampledFrom([]string{"c", "c", "d", "d.c", "c.c", "c[0]", "value", "VALUE", "type", ""})
	object := rapid.Custom(func(t *rapid.T) string {
		text := `{"type":` + rapid.SampledFrom([]string{`"a"`, `"A"`, `"b"`, `"5"`, `"rule_fired"`}).Draw(t, "type")
		for range rapid.IntRange(0, 3).Draw(t, "members") {
			text += `,"` + names.Draw(t, "name") + `":` + values.Draw(t, "value")
		}
		return text + "}"
	})
	others := rapid.SampledFrom([]string{
		"21", "+3.5\n", "on", "21,5", "nan", "null", " ", "", "unknown", "type=a c=1", `{"c":1,}`, `{"c":NaN,"d":2}`, "[1,2]", `{"c":1}`, `{"type":7,"c":1}`,
		"\xa1\x61c\xd9\x03\xec\x15", "\xf9\x7e\x00", "\x81\x01",
	})

	answers := 0
	rapid.Check(t, func(t *rapid.T) {
		isEvent := rapid.Bool().Draw(t, "events")
		var block []Record
		for range rapid.IntRange(1, 8).Draw(t, "entries") {
			if isEvent {
				block = append(block, event(object.Draw(t, "event")))
			} else {
				block = append(block, entry(rapid.OneOf(object, others).Draw(t, "entry")))
			}
		}

		for range 10 {
			search := rapid.SampledFrom([]string{"", "", "type=a", `TYPE!="b"`, `type="5"`, "type=rule_fired"}).Draw(t, "search")
			if wantSameReduction(t, fields.Draw(t, "chart"), fields.Draw(t, "group"), search, rapid.Bool().Draw(t, "short"), block...) {
				answers++
			}
		}
	})
	if answers == 0 {
		t.Error("no table has answered")
	}
}

func FuzzTable(f *testing.F) {
	f.Add(`{"type":"a","c":[1,{"d":"x"}],"d":NaN}`, `{"type":"b","c":"on"}`, "c", "d", "type=a")
	f.Add("21", "\xa1\x61c\x15", "value", "type", "")
	f.Fuzz(func(t *testing.T, first, second, chart, group, search string) {
		wantSameReduction(t, chart, group, search, true, entry(first), entry(second), entry(first))
	})
}

func TestTableDropsIDsAndKeepsTheirReadings(t *testing.T) {
	var block []Record
	for i := range 3 * maxLabels {
		block = append(block, event(fmt.Sprintf(`{"type":"t","id":"id-%d","room":"r%d","c":"%d"}`, i, i%9, i)))
	}
	if !wantSameReduction(t, "c", "room", "", false, block...) || !wantSameReduction(t, "id", "c", "", false, block...) {
		t.Error("the table lacks the rooms or the readings")
	}
	if wantSameReduction(t, "c", "id", "", false, block...) {
		t.Error("the table keeps every ID")
	}
}

func TestLargeBlockHasNoTable(t *testing.T) {
	var block []Record
	for i := range 40 {
		block = append(block, event(fmt.Sprintf(`{"type":"t","%d":[%s0]}`, i, strings.Repeat("1,", 1000))))
	}
	if d := digestOf(block...); d == nil || d.table != nil {
		t.Error("the block lacks its digest, or has a table")
	}
}
