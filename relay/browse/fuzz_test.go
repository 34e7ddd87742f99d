package browse

import (
	"bytes"
	"encoding/json"
	"math"
	"testing"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/store"
)

// A scan can end an event at any byte, and a damaged event need not be JSON.
func FuzzEvent(f *testing.F) {
	for _, seed := range []string{`{"type":"a","data":{"n":[1.5,"\u00fc"]}}`, `{"type":"\u001b",]"\}`, `{"no":"type"}`} {
		data := event(seed).Data
		f.Add(data, false, `"n": 1.5`)
		f.Add(data[:len(data)-8], true, "data.n ü")
	}
	f.Fuzz(func(t *testing.T, data []byte, partial bool, search string) {
		match := admin.ScanMatch{}
		match.Data = data
		match.Size = len(data)
		if partial {
			match.Size++
		}

		record := eventRecord(match, actorCache{})
		if row := record.Row("").String(); row != escape.TerminalLine(row) {
			t.Errorf("unsafe row %q", row)
		}
		record.Text()
		record.NumericFields()
		for _, f := range record.Fields() {
			if text := record.Cells([]string{f.Name}, "")[0].Text; text != escape.TerminalLine(text) {
				t.Errorf("unsafe cell %q", text)
			}
		}

		envelope, err := store.ReadEnvelope(data)
		event, quotedType, _ := locateEvent(data)
		at := locateTime(data)
		isPlain := err == nil && json.Valid(data) && bytes.Count(data[:len(data)-len(envelope.Event)], []byte(eventMember)) == 1
		if isPlain && (!bytes.Equal(event, envelope.Event) || !bytes.Equal(quotedType, envelope.Type) || !at.Equal(envelope.TS)) {
			t.Errorf("located %s of the type %s at %v", event, quotedType, at)
		}
		if m, _ := newMatcher(search, ""); m != nil && err == nil {
			m.matchEvent(envelope, data)
		}
	})
}

// Each field that is offered for a chart has a finite number.
func FuzzNumbers(f *testing.F) {
	for _, seed := range []string{`{"a":[1e400,{"b":" -2.5"}],"a":3}`, `{"on":true,"off":" false"}`, "21.5\n", "0\v ", "\x1b[1m7", "\xa1\x61n\xf9\x7c\x00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data string) {
		record := entry(data).preview()
		for _, name := range record.NumericFields() {
			n, _, ok := chartedValue(record, name)
			if !ok || math.IsInf(n, 0) || math.IsNaN(n) {
				t.Errorf("field %q is %v, %v", name, n, ok)
			}
		}
	})
}
