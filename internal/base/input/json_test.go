package input

import (
	"strings"
	"testing"
)

func TestCheckJSON(t *testing.T) {
	for text, want := range map[string]string{
		" \n":                 "it is empty",
		"{\n\"a\": 1,\n}":     "line 3: invalid JSON: remove the comma before }",
		"{\n// note\n}":       "line 2: invalid JSON: comments",
		`{"a": "C:\Users"}`:   "double each backslash",
		`{"a": "C:\users"}`:   "double each backslash",
		"```json\n{}\n```":    "code fence",
		`[NaN]`:               "NaN and Infinity",
		`{“a”: 1}`:            "straight double quotes",
		"{\"a\": \"b\n}":      "line 1: invalid JSON: close the quote",
		"{\u00a0}":            "invisible character U+00A0",
		`{"a": [1`:            "closing quote or bracket is missing",
		"{\"a\": 1\n\"b\":2}": "line 2: invalid JSON: check the commas",
		"{\n}\n{}":            "line 2: the JSON value ends here",
	} {
		if err := CheckJSON([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("CheckJSON(%q) = %v, want %q", text, err, want)
		}
	}
}
