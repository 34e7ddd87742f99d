package rules

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"hearth/internal/base/escape"
	"hearth/internal/base/escape/escapetest"
	"hearth/internal/base/input"
)

// fromYAML converts the first value of text to JSON with the parsers of Drafts.
func fromYAML(text []byte) ([]byte, error) {
	text, err := input.Text(text)
	if err != nil {
		return nil, err
	}

	values, ok := jsonValues(text)
	if !ok {
		if values, err = yamlValues(text); err != nil {
			return nil, err
		}
	}
	if len(values) == 0 {
		return nil, errEmpty
	}
	return values[0].json()
}

// Strings stay strings, and numbers are copied verbatim.
func TestFromYAML(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": 1.50, "b": "\ud83d\ude00"}`:         `{"a": 1.50, "b": "\ud83d\ude00"}`, // JSON is unchanged
		"kind: on\ntypes: [a, 'b', \"c\"]":         `{"kind":"on","types":["a","b","c"]}`,
		"a: yes\nb: no\nc: off\nd: y":              `{"a":"yes","b":"no","c":"off","d":"y"}`,
		"a: 1.50\nb: -0\nc: 1e3\nd: '1'":           `{"a":1.50,"b":-0,"c":1e3,"d":"1"}`,
		"a: 123456789012345678901234567890":        `{"a":123456789012345678901234567890}`,
		"a: 2026-11-30\nb: 12:30:00\nc: PT5M":      `{"a":"2026-11-30","b":"12:30:00","c":"PT5M"}`,
		"a:\nb: ~\nc: null\nd: ''":                 `{"a":null,"b":null,"c":null,"d":""}`,
		"a: true\nb: FALSE\nc: 'true'":             `{"a":true,"b":false,"c":"true"}`,
		"a: |\n  one\n  two\nb: >-\n  one\n  two":  `{"a":"one\ntwo\n","b":"one two"}`,
		"1: a\ntrue: b\nnull: c":                   `{"1":"a","true":"b","null":"c"}`,
		"a: !!str 1":                               `{"a":"1"}`,
		"# a comment\n---\na: [] # another\nb: {}": `{"a":[],"b":{}}`,
		"a: \"\\u00fc\\n\"\nb: ü":                  `{"a":"ü\n","b":"ü"}`,
		"a: &x 1":                                  `{"a":1}`,
		"cron: '0 0 * * *'\nevery: 0.5":            `{"cron":"0 0 * * *","every":0.5}`,
	} {
		got, err := fromYAML([]byte(text))
		if err != nil || string(got) != want {
			t.Errorf("fromYAML(%q): unexpected result %s, %v", text, got, err)
		}
	}
}

// Ambiguous, unbounded and malformed YAML is rejected with a line number.
func TestFromYAMLErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                       "input is empty",
		"# nothing":              "input is empty",
		"a: &x [1]\nb: *x":       "line 2: aliases are not supported",
		"a: &x {b: 1}\n<<: *x":   "line 2: aliases are not supported",
		"a: &x [*x]":             "aliases are not supported",
		"a: 1\nb: 2\na: 3":       `line 3: duplicate key "a"`,
		"1: a\n'1': b":           `line 2: duplicate key "1"`,
		"a: 010":                 "line 1: 010 is ambiguous in YAML",
		"a: 0x1f":                "is ambiguous in YAML",
		"a: 1_000":               "is ambiguous in YAML",
		"a: .5":                  "is ambiguous in YAML",
		"a: +1":                  "is ambiguous in YAML",
		"a: .inf":                "is ambiguous in YAML",
		"a: !!binary aGk=":       "unsupported tag !!binary",
		"a: !!int '1'":           "unsupported tag !!int",
		"a: !person {}":          "unsupported tag !person",
		"[a]: 1":                 "line 1: keys must be strings",
		"a: [":                   "line 1",
		"a: b: c":                "contains a colon",
		"\tb: 1":                 "indented with a tab",
		"a: \xff":                "UTF-8",
		strings.Repeat("[", 100): "line",
		strings.Repeat("[", 70) + strings.Repeat("]", 70) + " #": "nested too deeply",
	} {
		got, err := fromYAML([]byte(text))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("fromYAML(%.40q) = %s, %v, want %q", text, got, err, want)
		}
	}
}

func TestRuleInYAML(t *testing.T) {
	text, err := fromYAML([]byte(`
# Too many errors of one service.
name: errors
when:
  filter:
    kind: all
    of:
      - {kind: on, types: [log]}
      - {kind: where, field: level, op: in, value: [error, fatal]}
  pattern: {kind: count, at_least: 5, within: PT1M}
scope: {fields: [service]}
then:
  action: webhook
  params: {url: "https://example.com/"}
`))
	if err != nil {
		t.Fatal(err)
	}
	inYAML, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	inJSON, err := Parse([]byte(sampleRules[2]))
	if err != nil {
		t.Fatal(err)
	}
	if inYAML.Definition() != inJSON.Definition() || inYAML.Then.Params["url"] != "https://example.com/" {
		t.Errorf("YAML rule differs from its JSON form: %s", text)
	}
}

func FuzzFromYAML(f *testing.F) {
	for _, text := range []string{"a: 1\nb: [x, 'y', \"z\"]", "a: &x 1\nb: *x", "- |\n  a\n- >\n  b", "? a\n: b", "%YAML 1.2\n---\na: 1\n..."} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		got, err := fromYAML(text)
		if err == nil && !json.Valid(got) {
			t.Errorf("fromYAML(%q) = %s, want valid JSON", text, got)
		}
	})
}

// JSON survives a round trip through YAML, including strings that resemble other YAML
// types.
func TestToYAML(t *testing.T) {
	for _, text := range []string{
		`{"name":"a: b","when":{"filter":{"kind":"on","types":["on","off","yes","~","","null","1","1.0","0x1f","1_000","2026-11-30","12:30:00"]}}}`,
		`{"a":"two\nlines","b":" blank ","c":"\ttab\u0001","d":"# no comment","e":"'\"","f":"ü😀","g":"a\n\n b \n"}`,
		`{"a":[],"b":{},"c":null,"d":true,"e":1.50,"f":-0,"g":1e3,"h":12345678901234567890123,"i":[[1,[2]],{"j":[{}]}]}`,
		`{"a":"123E45","b":"123E456","c":"-1.5e999","d":1e999}`,
		`{"on":1,"yes":2,"1":3,"":4,"a b":5,"<<":6,"=":7}`,
	} {
		written, err := ToYAML([]byte(text))
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got, err := fromYAML(written); err != nil || string(got) != text {
			t.Errorf("round trip of %s\nthrough\n%s\nreturned\n%s, %v", text, written, got, err)
		}
	}
}

// Any string survives printing as YAML, and no control character is printed.
func TestYAMLStringRoundTrip(t *testing.T) {
	for _, s := range append(escapetest.Strings(1000), "<<", "\na", "\ta\nb") {
		text, _ := json.Marshal(map[string][]string{s: {s}})
		printed, err := ToYAML(text)
		if err != nil || escape.TerminalText(string(printed)) != string(printed) {
			t.Fatalf("%q: printed %q, %v", s, printed, err)
		}
		var got map[string][]string
		if text, err = fromYAML(printed); err != nil || json.Unmarshal(text, &got) != nil || !slices.Equal(got[s], []string{s}) {
			t.Fatalf("%q: printed %q, read %q, %v", s, printed, text, err)
		}
	}
}
