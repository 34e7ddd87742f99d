package console_test

import (
	"strings"
	"testing"

	"hearth/relay/console"
)

func TestEveryVerdictIsExplained(t *testing.T) {
	s := console.Stream{StreamRef: console.StreamRef{Name: "notes"}}
	unknown := console.ExplainVerdict(console.Verdict{Answer: "from_tomorrow"}, s)
	for _, test := range []struct {
		verdict console.Verdict
		want    []string
	}{
		{console.Verdict{Answer: console.AnswerEntries, Position: 1_204, Head: 1_204}, []string{"is valid", "up to date", "1,204", "“notes”"}},
		{console.Verdict{Answer: console.AnswerEntries, Position: 1_200, Head: 1_204, Behind: 4}, []string{"is valid", "history matches", "1,200", "1,204", "to read: 4"}},
		{console.Verdict{Answer: console.AnswerEntries, Head: 1_204, Behind: 1_204}, []string{"the beginning of “notes”", "to read: 1,204"}},
		{console.Verdict{Answer: console.AnswerEntries}, []string{"no entries"}},
		{console.Verdict{Answer: console.AnswerReplaced, Identity: "a1b2c3"}, []string{"different stream", "a1b2c3"}},
		{console.Verdict{Answer: console.AnswerAhead, Position: 18_502, Head: 18_430}, []string{"ahead", "18,502", "18,430"}},
		{console.Verdict{Answer: console.AnswerDiverged, Position: 1_204}, []string{"diverged", "1,204"}},
		{console.Verdict{Answer: "from_tomorrow"}, []string{"from_tomorrow"}},
	} {
		e := console.ExplainVerdict(test.verdict, s)
		got := strings.Join([]string{e.Title, e.What, e.Advice}, " ")
		for _, want := range test.want {
			if !strings.Contains(got, want) {
				t.Errorf("ExplainVerdict(%+v) = %q, want it to contain %q", test.verdict, got, want)
			}
		}
		if test.verdict.Answer != "from_tomorrow" && e.Title == unknown.Title {
			t.Errorf("%+v is explained as unknown", test.verdict)
		}
		for _, sentence := range []string{e.Title, e.What, e.Advice} {
			if !strings.HasSuffix(sentence, ".") {
				t.Errorf("%q is not a sentence", sentence)
			}
		}
	}
}
