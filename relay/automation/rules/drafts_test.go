package rules

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// Drafts accepts every supported layout and reports source lines.
func TestDrafts(t *testing.T) {
	for name, text := range map[string]string{
		"documents": "# Two of them.\nname: a\nwhen: {filter: 1}\n---\n---\n\nevery: PT1M\nname: b\n...\n",
		"values":    "{\"name\":\"a\",\n\n\"when\":{\"filter\":1}}\n\n\n\n{\"every\":\"PT1M\",\n\"name\":\"b\"}",
		"list":      "- name: a\n\n  when: {filter: 1}\n\n-\n\n  every: PT1M\n  name: b",
		"array":     "[{\"name\":\"a\",\n\n\"when\":{\"filter\":1}},\n\n\n\n{\"every\":\"PT1M\",\n\"name\":\"b\"}]",
		"bundle":    "rules:\n- name: a\n  when: {filter: 1}\nschedules:\n\n\n- every: PT1M\n  name: b",
		"object":    "{\"rules\":[{\"name\":\"a\",\n\n\"when\":{\"filter\":1}}],\"schedules\":\n\n\n\n[{\"every\":\"PT1M\",\n\"name\":\"b\"}]}",
	} {
		drafts, err := Drafts([]byte(text))
		if err != nil || len(drafts) != 2 {
			t.Errorf("%s: got %d drafts, %v, want 2", name, len(drafts), err)
			continue
		}
		a, b := drafts[0], drafts[1]
		if text := strings.ReplaceAll(string(a.JSON), "\n", ""); text != `{"name":"a","when":{"filter":1}}` {
			t.Errorf("%s: unexpected first draft %s", name, text)
		}
		if a.Schedule || !b.Schedule {
			t.Errorf("%s: want a rule followed by a schedule", name)
		}
		lines := fmt.Sprint(a.Line("when"), a.Line("when", "filter", "kind"), a.Line("then")-a.Line(), b.Line(), b.Line("name"))
		if want := "3 3 0 7 8"; lines != want {
			t.Errorf("%s: lines = %s, want %s", name, lines, want)
		}
	}
}

// Errors name the offending line.
func TestDraftsErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                                  "input is empty",
		"[]":                                "input is empty",
		"---\n---\n":                        "input is empty",
		"rules:\nschedules: []":             "input is empty",
		"rules:\n- {}\nothers: []":          `line 3: only rules and schedules are allowed here, found "others"`,
		"{\"rules\":\n{}}":                  "line 1: rules must be a list",
		"name: a\n---\nname: a\nname: b":    `line 4: duplicate key "name"`,
		"{\"name\":\"a\",\n\"name\":\"b\"}": `line 2: duplicate key "name"`,
		strings.Repeat(" ", MaxText+1):      "it is larger than 4 MiB, the limit of one file: split it",
	} {
		drafts, err := Drafts([]byte(text))
		if textErr, ok := errors.AsType[*TextError](err); !ok || textErr.Error() != want {
			t.Errorf("Drafts(%.40q) = %v, %v, want %q", text, drafts, err, want)
		}
	}
}
