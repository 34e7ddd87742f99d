package wording

import (
	"errors"
	"testing"

	"hearth/internal/base/cause"
)

func TestSentence(t *testing.T) {
	for message, want := range map[string]string{
		"“a” is gone":                          "“a” is gone.",
		"line 3: when: unknown field":          "Line 3: when: unknown field.",
		"s3://family/hearth: the key is wrong": "s3://family/hearth: the key is wrong.",
		"hearth-1.backup.age is damaged.":      "hearth-1.backup.age is damaged.",

		"cannot write /home/a/Meeting: notes.csv: permission denied": "Cannot write /home/a/Meeting: notes.csv: permission denied.",
	} {
		if got := Sentence(message); got != want {
			t.Errorf("Sentence(%q) = %q, want %q", message, got, want)
		}
	}
}

func TestErrorSentenceHasOneLine(t *testing.T) {
	err := errors.Join(errors.New("über-0 is down"), cause.New("eth1 is down", "plug it in"))
	if got, want := ErrorSentence(err), "Über-0 is down; eth1 is down. Plug it in."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
