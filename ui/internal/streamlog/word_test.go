package streamlog

import (
	"strings"
	"testing"
)

func TestWordAt(t *testing.T) {
	for text, want := range map[string]string{ // | marks the pointer
		"key dGV|zdA== ok":                     "dGVzdA==",
		"key dGV|zdGU= ok":                     "dGVzdGU=",
		"a=1 tok|en=YWJj== b":                  "YWJj==",
		`m|sg="disk is full" n=1`:              "disk is full",
		`"a" 20|0 "b"`:                         "200",
		"5\" disk\nwas fu|ll\n\"":              "full",
		"u=http://nas/a?i|ds=1,2&f[a]=(b). Ok": "http://nas/a?ids=1,2&f[a]=(b)",
		"(see http://n|as/a), then":            "http://nas/a",
		"http://[:|:1]:2451/v1":                "http://[::1]:2451/v1",
		"at open (/srv/ap|p.js:7)":             "/srv/app.js:7",
		"one  |  two":                          "",
		"|":                                    "",
	} {
		before, after, _ := strings.Cut(text, "|")
		at := wordAt(before+after, len(before))
		if got := (before + after)[at.Start:at.End]; got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
