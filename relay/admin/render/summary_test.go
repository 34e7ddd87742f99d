package render

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"pgregory.net/rapid"
)

// A summary starts with the headline and puts IDs after the other values.
func TestSummary(t *testing.T) {
	for _, test := range []struct{ name, event, want string }{
		{"a message", `{"type":"service.error","service":"auth","severity":8,"message":"token check failed"}`, "token check failed · service auth · severity 8"},
		{"a title before a name", `{"type":"x","name":"n","title":"T"}`, "T · name n"},
		{"no headline", `{"type":"run_started","run_id":"r1","attempt":1}`, "attempt 1 · run_id r1"},
		{"exact numbers", `{"type":"x","a":1.50,"b":12345678901234567890123}`, "a 1.50 · b 12345678901234567890123"},
		{"nested values", `{"type":"x","matched":[1,2],"note":{"a":"b"},"on":true}`, "on true · matched · note"},
		{"a hook's payload", `{"type":"x","data": {"c":1,"more":{}},"title":"T"}`, "T · c 1 · more"},
		{"a hook's form", `{"type":"x","data":{"c":"1","body":"b"},"body":"c=1&body=b"}`, "c 1 · body b"},
		{"empty values", `{"type":"x","a":null,"b":"","c":false}`, "c false"},
		{"type only", `{"type":"tick"}`, ""},
		{"control characters", `{"type":"x","text":" a\n\tb\u202ec\u0007 "}`, `a b\u202ec\u0007`},
		{"joiners", `{"type":"x","text":"À\u200c A\u200c"}`, "À\u200c " + `A\u200c`},
		{"message is an object", `{"type":"x","message":{"a":1},"error":"E"}`, "E · message"},
		{"truncated message", `{"type":"x","message":"\u00e4` + strings.Repeat("y", 10_000) + `"}`, "ä" + strings.Repeat("y", 239) + "…"},
		{"truncated string", `{"type":"x","text":"a","b":"` + strings.Repeat("x", 10_000) + `"}`, "a · b " + strings.Repeat("x", 60) + "…"},
		{"truncated array", `{"type":"x","text":"a","b":[` + strings.Repeat("1,", 10_000) + `1]}`, "a · b"},
		{"truncated number", `{"type":"x","text":"a","b":` + strings.Repeat("1", 10_000) + `}`, "a"},
		{"a long value", `{"type":"x","text":"a","b":"` + strings.Repeat("x", 61) + `"}`, "a · b " + strings.Repeat("x", 60) + "…"},
		{"not an object", `["type"]`, ""},
		{"nothing", ``, ""},
	} {
		if got := Summary([]byte(test.event)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestSummaryIsOnePrintableLine(t *testing.T) {
	wantPrintableLine(t, Summary([]byte(`{"text":"À\u200c"}`)))

	rapid.Check(t, func(t *rapid.T) {
		event := rapid.OneOf(
			rapid.SliceOf(rapid.Byte()),
			rapid.Map(rapid.MapOf(rapid.String(), rapid.String()), func(m map[string]string) []byte {
				data, err := json.Marshal(m)
				if err != nil {
					t.Fatal(err)
				}
				return data
			}),
		).Draw(t, "event")
		wantPrintableLine(t, Summary(event))
	})
}

// wantPrintableLine accepts a joiner only after a graphic character outside ASCII, where emoji and
// some scripts need it.
func wantPrintableLine(t rapid.TB, summary string) {
	t.Helper()
	if len(summary) > 12*(maxSummaryLen+1) || !utf8.ValidString(summary) {
		t.Fatalf("summary of %d bytes is too long or invalid UTF-8: %q", len(summary), summary)
	}

	var before rune
	for _, r := range summary {
		joins := unicode.Is(unicode.Join_Control, r) && before > unicode.MaxASCII && unicode.IsGraphic(before)
		if !unicode.IsGraphic(r) && !joins || r != ' ' && unicode.IsSpace(r) {
			t.Fatalf("%q contains %q", summary, r)
		}
		before = r
	}
}

func TestLine(t *testing.T) {
	for _, test := range []struct {
		text  string
		limit int
		want  string
	}{
		{"abc", 3, "abc"},
		{"abcd", 3, "abc…"},
		{"  a \r\n b  ", 9, "a b"},
		{"a b", 2, "a…"},
		{"äöü", 2, "äö…"},
		{"نامه\u200cها.txt", 20, "نامه\u200cها.txt"},
		{"👨\u200d👩\u200d👧", 9, "👨\u200d👩\u200d👧"},
		{"\u200da\u200db", 9, `\u200da\u200db`},
		{"я\u202eя\u2067я\u200f", 9, `я\u202eя\u2067я\u200f`},
		{"", 3, ""},
	} {
		if got := Line(test.text, test.limit); got != test.want {
			t.Errorf("Line(%q, %d) = %q, want %q", test.text, test.limit, got, test.want)
		}
	}
}

func TestContains(t *testing.T) {
	for _, test := range []struct {
		json, lowered string
		want          bool
	}{
		{`{"a":"Milk"}`, "milk", true},
		{`{"a":8}`, `"a":8`, true},
		{`{"a":"\u00c4pfel \ud83d\udd25"}`, "äpfel 🔥", true},
		{`{"a":"say \"Hi\"\nnow"}`, `say "hi" now`, true},
		{`{"a":"back\\slash"}`, `back\slash`, true},
		{`{"a":"\ud800"}`, "x", false},
		{`{"a":"\`, "b", false},
		{`{"a":"Milk"}`, "bread", false},
	} {
		if got := Contains([]byte(test.json), []byte(test.lowered)); got != test.want {
			t.Errorf("search for %s in %s = %v", test.lowered, test.json, got)
		}
	}
}

// Contains must be fast enough to search 100,000 events as the user types.
func BenchmarkContains(b *testing.B) {
	event := []byte(`{"type":"service.error","service":"auth","severity":8,"message":"token check failed","host":"nas","note":"` + strings.Repeat("x", 120) + `"}`)
	b.SetBytes(int64(len(event)))
	for b.Loop() {
		if Contains(event, []byte("nothing like it")) {
			b.Fatal(bytes.ToLower(event))
		}
	}
}

func BenchmarkSummary(b *testing.B) {
	event := []byte(`{"type":"service.error","service":"auth","severity":8,"message":"token check failed","host":"nas"}`)
	for b.Loop() {
		Summary(event)
	}
}
