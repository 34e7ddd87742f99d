package browse

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"hearth/relay/admin/render"
)

func display(content, search string) Display {
	return NewDisplay(render.Views([]byte(content))[0], []byte(content), search)
}

func marked(d Display) (texts []string) {
	for _, m := range d.Matches {
		texts = append(texts, d.Text[m.Start:m.End])
	}
	return texts
}

func TestDisplayedStrings(t *testing.T) {
	for token, want := range map[string]string{
		`"a \"b\"\r\n\tat C:\\x"`:    "\"a \"b\"\n\tat C:\\x\"",
		`"a \"b\" C:\\x"`:            `"a \"b\" C:\\x"`,
		`"\/var\/www \u003cb\u003e"`: `"/var/www <b>"`,
		`"\u001b[31mred\u001b[2J\n"`: "\"red\\u001b[2J\n\"",
		`"a\u202eb\u0000\r"`:         `"a\u202eb\u0000\u000d"`,
		`""`:                         `""`,
	} {
		d := display(`{"s":`+token+`}`, "")
		if want := "{\n  \"s\": " + want + "\n}"; d.Text != want {
			t.Errorf("got %q, want %q", d.Text, want)
		}

		var exact string
		json.Unmarshal([]byte(token), &exact)
		exact = strings.ReplaceAll(exact, "\x1b[31m", "")
		if name, text := d.Field(d.Values[0]); name != "s" || text != exact {
			t.Errorf("%s has the field %s with %q", token, name, text)
		}
	}
}

func TestDisplayedValues(t *testing.T) {
	for content, want := range map[string][]string{
		`{"a":{"b":1.50},"l":["x",{}],"n":null}`: {`a.b|1.50|"b": 1.50`, `l[0]|x|"x",`, `l[1]|{}|{}`, `n|null|"n": null`},
		"\xa2\x01\xc1\x02\x61b\x41\xff":          {`1|2|1: 1(2`, `b|h'ff'|"b": h'ff'`},
		"plain text":                             nil,
	} {
		d := display(content, "")
		var got []string
		for _, v := range d.Values {
			name, text := d.Field(v)
			got = append(got, name+"|"+text+"|"+d.Text[v.Member.Start:v.Member.End])
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDisplayMarksEveryMatch(t *testing.T) {
	for _, test := range []struct {
		content, search string
		want            []string
	}{
		{`{"kettle":"A KETTLE, a kettle"}`, "kettle", []string{"kettle", "KETTLE", "kettle"}},
		{`{"a":"front\n  door","b":"front"}`, `"front door"`, []string{"front\n  door"}},
		{`{"id":2,"box":{"id":2},"n":2}`, "id=2", []string{`"id": 2`}},
		{`{"sender":{"login":"a"}}`, "sender.login", []string{`"login": "a"`}},
		{`{"a":"\/var\/www","b":"C:\\Users"}`, `/var/www c:\users`, []string{"/var/www", `C:\\Users`}},
		{"İȺ Ku\u0308che", "küche", []string{"Ku\u0308che"}},
		{"port=80 and 80", "port=80", []string{"port=80"}},
		{"21.5", "value>21", []string{"21.5"}},
		{`{"a":1}`, "", nil},
	} {
		if got := marked(display(test.content, test.search)); !slices.Equal(got, test.want) {
			t.Errorf("%s in %s: got %q", test.search, test.content, got)
		}
	}
}

func TestDisplayShowsMatchesBeyondItsView(t *testing.T) {
	for _, size := range []int{100_000, 1_000_000} { // only the first is indented
		body := "kettle\n" + strings.Repeat("word ", size/5) + "a Kettle"
		quoted, _ := json.Marshal(body)
		d := display(`{"body":`+string(quoted)+`,"l":[{"n":7},"KETTLE"]}`, "kettle n=7")

		if got, want := marked(d), []string{"kettle", "Kettle", "l[0].n: 7", "KETTLE"}; !slices.Equal(got, want) || d.More {
			t.Errorf("got %q, want %q", got, want)
		}
		if _, text := d.Field(d.Values[0]); text != body {
			t.Errorf("the value has %d bytes, want %d", len(text), len(body))
		}
	}

	const viewSize = 64 << 10
	for start := viewSize - 7; start <= viewSize; start++ {
		d := display(strings.Repeat("-", start)+"kettle"+strings.Repeat("-", 100), "kettle")
		if got := marked(d); len(got) != 1 {
			t.Errorf("at %d: got %q", start, got)
		}
	}

	d := display(strings.Repeat(" ", viewSize)+strings.Repeat("kettle"+strings.Repeat(" ", 200), 1000), "kettle")
	if lines := strings.Count(d.Text, "\n"); lines != 1+maxLaterMatches || !d.More {
		t.Errorf("%d lines follow the view", lines)
	}
}

// A display is safe, and its places are in order and within its text.
func FuzzDisplay(f *testing.F) {
	for _, seed := range []string{`{"a":["ü\n",{},{"b":"\u202e\ud800"}],"":[]}`, "a.b Ü\r\n", "\xbf\x61a\x9f\xff\x01\x7f\x61a\xff\xff", "u\u0308\u0308"} {
		f.Add(seed, `a.b Ü a=1 "a b"`, false)
		f.Add(seed, "a", true)
	}
	f.Fuzz(func(t *testing.T, content, search string, cut bool) {
		for _, view := range render.Views([]byte(content)) {
			if cut {
				view.Text = strings.ToValidUTF8(view.Text[:len(view.Text)/2], "")
				view.Cut = true
			}
			d := NewDisplay(view, []byte(content), search)
			if !utf8.ValidString(d.Text) || strings.ContainsAny(d.Text, "\x00\x1b\r\u202e") {
				t.Errorf("unsafe text %q", d.Text)
			}

			var values []Range
			for _, v := range d.Values {
				values = append(values, v.Member)
				if v.Start < v.Member.Start || v.End < v.Start || v.Member.End < v.End {
					t.Errorf("%+v in %q", v, d.Text)
				}
			}
			for _, ranges := range [][]Range{values, d.Matches} {
				end := 0
				for _, r := range ranges {
					if r.Start < end || !utf8.ValidString(d.Text[r.Start:r.End]) {
						t.Errorf("%v in %q", ranges, d.Text)
					}
					end = r.End
				}
			}
		}
	})
}
