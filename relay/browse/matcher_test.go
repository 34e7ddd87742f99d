package browse

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf16"

	"github.com/fxamacker/cbor/v2"
	"pgregory.net/rapid"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

func envelope(event string) string {
	return `{"seq":190,"id":"evt_0bed17c0ffee","ts":"2026-12-28T15:00:00Z","stream_id":"house",` +
		`"actor":{"kind":"source","name":"hall"},"causation":null,"correlation_id":"c1","event":` + event + "}"
}

func entry(data string) Record {
	return entryRecord(admin.ScanMatch{Position: 1, Size: len(data), Data: []byte(data)}, nil)
}

func event(object string) Record {
	data := envelope(object)
	return eventRecord(admin.ScanMatch{Position: 190, Size: len(data), Data: []byte(data)}, actorCache{})
}

// finds reports whether a relay's scan for text returns r.
func finds(t rapid.TB, r Record, text string) bool {
	return scanFinds(t, r, admin.ScanQuery{Text: text})
}

func scanFinds(t rapid.TB, r Record, q admin.ScanQuery) bool {
	var s admin.Stream
	if r.isEvent() {
		s.Kind = admin.KindEvents
	}
	c, err := NewCollector(s, q)
	if err != nil {
		t.Fatal(err)
	}
	stored := protocol.Entry{Seq: 1, Data: r.Data}
	if skipped, _ := c.Skip(store.Segment{First: 1, Count: 1, Wire: stored.Append(nil)}); !skipped {
		c.Add(&store.Record{Entry: stored})
	}
	return len(c.Result().Matches) == 1
}

func TestMatch(t *testing.T) {
	for _, test := range []struct {
		record         Record
		found, missing []string
	}{
		{
			event(`{"type":"temperature","room":"K\u00fcche","at":"15:30","box":{"url":"a\/b"}}`),
			[]string{
				"room küche", `"room": "Küche",`, `"room":"K\u00fcche"`, "KÜCHE temp", "box.url a/b", "15:30",
				"evt_0bed17c0ffee", "17C0FFEE room", `"seq": 190,`, `"name": "hall"`, " ",
			},
			[]string{"küche attic", "house", "190", "bed", "u00fc", "30:15", "room.url", `"room": "house"`, "room=küche"},
		},
		{entry(`Saved C:\new\ΟΔΌΣ :)`), []string{`c:\new`, "οδός", ":)"}, []string{":(", "old"}},
		{entry("\xa2\x61n\x19\x04\xd2\x01\xc1\x18\x63"), []string{"n 1234", "1: 1(99)"}, []string{"1235"}},
		{entry("a\\\u200b"), []string{`a\\u200b`}, nil},
		{entry("c: empty crew"), nil, []string{`C:\temp\new`, `\temp`, `\u0041`, `crew\n`}},
		{event(`{"type":"t","path":"C:\\temp\\new"}`), []string{`C:\temp\new`, `"C:\\temp\\new"`, `\new`}, []string{`C:\new`, `C:\temp\few`}},
		{entry(`["one\ntwo \"x\" \ud83d"]`), []string{`one\ntwo`, `\"x\"`, `\ud83d`}, []string{`two\none`, `one\ttwo`}},
		{entry(`\\nas\u2024\bills`), []string{`\\nas\u2024\bills`}, []string{`\\nas\u2025\bills`}},
		{entry("Cafe\u0301 \u1112\u1161\u11ab"), []string{"CAFÉ", "cafe\u0301", "한"}, []string{"cafe", "cafè"}},
		{event(`{"type":"café"}`), []string{"CAFE\u0301", `cafe\u0301`}, []string{"cafe"}},
		{event(`{"type":"cafe\u0301"}`), []string{"café"}, []string{"cafe"}},
		{entry("port 8443"), nil, []string{"56(84)"}},
		{entry("\x1b[36mport\x1b[0m=8080"), []string{"port=80", "[36m"}, []string{"[31m"}},
		{entry(`{"contact":true,"low":false}`), []string{`"contact": false`}, []string{"contact=true"}},
		{entry("410(not found)"), []string{"410(not found)"}, []string{"404(not found)"}},
		{entry("\x00\xffBuy milk\x00"), []string{"milk buy"}, []string{"tea"}},
		{entry("S\x01" + strings.Repeat("a", 60)), nil, []string{"a"}},
		{entry(strings.Repeat(`{"a":`, 9000) + `"deep"` + strings.Repeat("}", 9000)), []string{"a.a.a deep"}, []string{"a.deep"}},
	} {
		for _, text := range slices.Concat(test.found, test.missing) {
			if got := finds(t, test.record, text); got != slices.Contains(test.found, text) {
				t.Errorf("%q in %.80q: found is %v", text, test.record.Content, got)
			}
		}
	}
}

func drawText(t *rapid.T) string {
	return rapid.StringOfN(rapid.RuneFrom([]rune("aAzZ@`kK\u212aüÜσςΣİi1n./\\\"<=,[\n :😀\u200b\u0301\u0308uá")), 1, 10, -1).Draw(t, "text")
}

func drawValue(t *rapid.T, depth int) any {
	switch rapid.IntRange(0, 2+2*min(depth, 1)).Draw(t, "kind") {
	case 0:
		return drawText(t)
	case 1:
		return rapid.Int64().Draw(t, "number")
	case 2:
		return rapid.SampledFrom([]any{true, -1.5, []any{}, map[string]any{}}).Draw(t, "constant")
	case 3:
		return []any{drawValue(t, depth-1), drawValue(t, depth-1)}
	default:
		return map[string]any{drawText(t): drawValue(t, depth-1), drawText(t): drawValue(t, depth-1)}
	}
}

// drawRecord returns a value, and a record that holds it in one of its encodings.
func drawRecord(t *rapid.T) (any, Record) {
	value := map[string]any{"type": "t", "v": drawValue(t, 2)}
	return value, drawEncoding(t, value)
}

// drawEncoding returns a JSON entry, an event or a CBOR entry. The value must have the type "t".
func drawEncoding(t *rapid.T, value map[string]any) Record {
	data, _ := json.Marshal(value)
	text := string(data)
	if rapid.Bool().Draw(t, "escaped") {
		for _, r := range "ZÜ😀\u0308" {
			var escaped []byte
			for _, unit := range utf16.AppendRune(nil, r) {
				escaped = fmt.Appendf(escaped, `\u%04X`, unit)
			}
			text = strings.ReplaceAll(text, string(r), string(escaped))
		}
		text = strings.ReplaceAll(text, "/", `\/`)
	}

	mode, _ := cbor.CanonicalEncOptions().EncMode()
	data, _ = mode.Marshal(value)
	typeFirst := `{"type":"t",` + strings.NewReplacer(`"type":"t",`, "", `,"type":"t"`, "").Replace(text[1:])
	records := []Record{entry(text), event(typeFirst), entry(string(data))}
	return records[rapid.IntRange(0, 2).Draw(t, "encoding")]
}

// plainTexts lists the paths and values in a decoded value.
func plainTexts(path string, value any) []string {
	texts := []string{path}
	switch value := value.(type) {
	case map[string]any:
		for name, member := range value {
			texts = append(texts, plainTexts(strings.TrimPrefix(path+"."+name, "."), member)...)
		}
	case []any:
		for _, element := range value {
			texts = append(texts, plainTexts(path, element)...)
		}
	default:
		texts = append(texts, fmt.Sprint(value))
	}
	slices.Sort(texts)
	return texts
}

func TestMatcherAgreesWithPlainMatcher(t *testing.T) {
	fold := func(s string) string { return strings.Map(foldRune, string(compose([]byte(s)))) }
	rapid.Check(t, func(t *rapid.T) {
		value, record := drawRecord(t)
		texts := plainTexts("", value)
		for range 20 {
			var parts []string
			for range rapid.IntRange(1, 2).Draw(t, "words") {
				runes := []rune(rapid.SampledFrom(append(texts, drawText(t))).Draw(t, "source"))
				parts = append(parts, string(runes[rapid.IntRange(0, len(runes)).Draw(t, "start"):]))
			}
			search := strings.ToUpper(strings.Join(parts, " "))
			if record.isEvent() && strings.Contains(search, `":`) {
				continue // also searches the envelope
			}

			want := true
			for _, word := range newWords(splitWords(search)) {
				want = want && slices.ContainsFunc(texts, func(text string) bool { return word.occursIn([]byte(fold(text))) })
			}
			if got := finds(t, record, search); got != want {
				t.Fatalf("%q in %q: got %v", search, record.Content, got)
			}
		}
	})
}

func TestCopiedTextFindsItsRecord(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		_, record := drawRecord(t)
		for _, text := range []string{record.Row("").String(), render.Views(record.Content)[0].Text} {
			if !finds(t, record, text) {
				t.Fatalf("%q does not find %q", text, record.Content)
			}
		}
	})
}

func TestOnlyIHasCasesOutsideASCII(t *testing.T) {
	var buffer []byte
	for r := rune(unicode.MaxASCII + 1); r <= unicode.MaxRune; r++ {
		buffer = appendFolded(buffer[:0], []byte(string(r)))
		if folded := buffer[0]; folded <= unicode.MaxASCII && folded != 'i' {
			t.Errorf("the prefilter misses %U, which folds to %c", r, folded)
		}
	}
}

func TestRowKeepsAccentsWithTheirLetters(t *testing.T) {
	record := entry("x" + strings.Repeat("e\u0301", maxRowLen))
	row := record.Row("").String()
	if !finds(t, record, row) || !strings.HasPrefix(highlighted(record, "xe\u0301"), "<xé>é") {
		t.Errorf("the row %q does not find its entry, or has no highlight", row)
	}
}
