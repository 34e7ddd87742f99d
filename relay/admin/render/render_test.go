package render

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"
	"github.com/google/go-cmp/cmp"
)

func TestViews(t *testing.T) {
	for _, test := range []struct {
		name string
		data string
		want []View
	}{
		{"nothing", "", nil},
		{"sealed", "S\x01\xf8\x85\xe0\xaa\x47\x6a\x32\x76\xec", nil},
		{"an object", `{"a":[1,2,{}],"b":"x,y"}`, []View{{KindJSON, "{\n  \"a\": [\n    1,\n    2,\n    {}\n  ],\n  \"b\": \"x,y\"\n}", false}}},
		{"irregular white space", " { \"a\" :\n[ ] }\n", []View{{KindJSON, "{\n  \"a\": []\n}", false}}},
		{"quotes in strings", `["\"}","\\",""]`, []View{{KindJSON, "[\n  \"\\\"}\",\n  \"\\\\\",\n  \"\"\n]", false}}},
		{"escaped characters", `["\u00e4\ud83d\udd25\u0022\ud800\u202e"]`, []View{{KindJSON, "[\n  \"ä🔥\\u0022\\ud800\\u202e\"\n]", false}}},
		{"joiners", `["\u0647\u200c\u0647a\u200c"]`, []View{{KindJSON, "[\n  \"\u0647\u200c\u0647a\\u200c\"\n]", false}}},
		{"format characters", "[\"a\u202eb\u2028\"]", []View{{KindJSON, "[\n  \"a\\u202eb\\u2028\"\n]", false}}},
		{"truncated object", `{"a":`, []View{{KindText, `{"a":`, false}}},
		{"text", "milk\r\n\tbread äé\n", []View{{KindText, "milk\n\tbread äé\n", false}}},
		{"right-to-left override", "abc\u202ecba", []View{{KindText, `abc\u202ecba`, false}}},
		{"a control character", "a\x01b", nil},
		{"colors", "\x1b[36mport\x1b[0m=8080", []View{{KindText, "port=8080", false}}},
		{"another escape sequence", "a\x1b[2Jb", []View{{KindText, `a\u001b[2Jb`, false}}},
		{"CBOR", "\xa2\x01\x82\x02\x43abc\x62ä\xf6", []View{{KindCBOR, "{\n  1: [\n    2,\n    h'616263'\n  ],\n  \"ä\": null\n}", false}}},
		{"CBOR of indefinite length", "\x9f\xbf\xff\x7f\x61a\x61b\xff\xff", []View{{KindCBOR, "[_\n  {_},\n  (_ \"a\",\n  \"b\")\n]", false}}},
		{"CBOR with tags", "\xc1\x1a\x66\x00\x00\x00", []View{{KindCBOR, "1(1711276032)", false}}},
		{"CBOR with trailing data", "\xa0\xa0", nil},
		{"both text and CBOR", "ehello", []View{{KindText, "ehello", false}, {KindCBOR, `"hello"`, false}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, Views([]byte(test.data))); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestViewsAreBounded(t *testing.T) {
	deepCBOR := append(bytes.Repeat([]byte{0x81}, 30), 0x01)
	for name, test := range map[string]struct {
		data []byte
		want Kind
		cut  bool
	}{
		"long text":           {bytes.Repeat([]byte("ä"), 10<<20), KindText, true},
		"long JSON":           {[]byte("[" + strings.Repeat("1,", 5<<20) + "1]"), KindText, true},
		"many JSON elements":  {[]byte("[" + strings.Repeat("1,", 100_000) + "1]"), KindJSON, true},
		"deep JSON":           {[]byte(strings.Repeat("[", 9_000) + strings.Repeat("]", 9_000)), KindJSON, true},
		"deeper than allowed": {[]byte(strings.Repeat("[", 11_000) + strings.Repeat("]", 11_000)), KindText, false},
		"deep CBOR":           {deepCBOR, KindCBOR, false},
		"huge bignum":         {append([]byte{0xc2, 0x5a, 0, 3, 0, 0}, bytes.Repeat([]byte{0xff}, 3<<16)...), KindCBOR, true},
		"many escapes":        {bytes.Repeat([]byte("\u202e"), 20_000), KindText, true},
	} {
		t.Run(name, func(t *testing.T) {
			views := Views(test.data)
			if len(views) != 1 || views[0].Kind != test.want || views[0].Cut != test.cut {
				t.Fatalf("got %d views, the first %.40v", len(views), views)
			}
			if got := len(views[0].Text); got > maxViewSize+64 {
				t.Errorf("got %d bytes, want at most maxViewSize", got)
			}
		})
	}
}

// Views are printable and bounded, indenting preserves the JSON value, and only
// well-formed CBOR is shown as CBOR.
func FuzzViews(f *testing.F) {
	for _, seed := range []string{"", "{}", `{"a":[1,"\u00e4\\"],"b":{"c":null}}`, "text", "ehello", "\x9f\x7f\x61a\xff\xff", "\xc2\x49\x01\x00\x00\x00\x00\x00\x00\x00\x00"} {
		f.Add([]byte(seed))
	}
	if sealed, err := hex.DecodeString("5301f885e0aa476a3276ecc053ea7b56"); err == nil {
		f.Add(sealed)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, v := range Views(data) {
			if len(v.Text) > maxViewSize+64 || !utf8.ValidString(v.Text) {
				t.Errorf("%s view of %d bytes is too large or invalid UTF-8", v.Kind, len(v.Text))
			}
			for _, r := range v.Text {
				if !unicode.IsGraphic(r) && r != '\n' && r != '\t' {
					t.Errorf("%s view contains unprintable %U", v.Kind, r)
				}
			}
			switch {
			case v.Kind == KindJSON && !v.Cut:
				if diff := cmp.Diff(decodeJSON(t, data), decodeJSON(t, []byte(v.Text))); diff != "" {
					t.Errorf("indenting changed the JSON (-want +got):\n%s", diff)
				}
			case v.Kind == KindCBOR:
				if err := cbor.Wellformed(data); err != nil {
					t.Errorf("got a CBOR view of malformed data: %v", err)
				}
			}
		}
	})
}

func decodeJSON(t *testing.T, data []byte) any {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		t.Fatalf("%q is not JSON: %v", data, err)
	}
	return v
}
