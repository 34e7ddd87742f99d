package refusal_test

import (
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
)

func TestEveryVerdictIsExplained(t *testing.T) {
	s := admin.Stream{Name: "notes"}
	unknown := refusal.ExplainVerdict(admin.Verdict{Answer: "from_tomorrow"}, s)
	for _, test := range []struct {
		verdict admin.Verdict
		want    []string
	}{
		{admin.Verdict{Answer: admin.AnswerEntries, Position: 1_204, Head: 1_204}, []string{"is valid", "up to date", "1,204", "“notes”"}},
		{admin.Verdict{Answer: admin.AnswerEntries, Position: 1_200, Head: 1_204, Behind: 4}, []string{"is valid", "history matches", "1,200", "1,204", "to read: 4"}},
		{admin.Verdict{Answer: admin.AnswerEntries, Head: 1_204, Behind: 1_204}, []string{"the beginning of “notes”", "to read: 1,204"}},
		{admin.Verdict{Answer: admin.AnswerEntries}, []string{"no entries"}},
		{admin.Verdict{Answer: protocol.StreamReplaced, Identity: "a1b2c3"}, []string{"different stream", "a1b2c3"}},
		{admin.Verdict{Answer: protocol.CursorAhead, Position: 18_502, Head: 18_430}, []string{"ahead", "18,502", "18,430"}},
		{admin.Verdict{Answer: protocol.CursorDiverged, Position: 1_204}, []string{"diverged", "1,204"}},
		{admin.Verdict{Answer: "from_tomorrow"}, []string{"from_tomorrow"}},
	} {
		e := refusal.ExplainVerdict(test.verdict, s)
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
