package refusal

import (
	"cmp"
	"fmt"

	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// ExplainVerdict explains the result of checking a cursor against s.
func ExplainVerdict(v admin.Verdict, s admin.Stream) Explanation {
	name := "“" + s.Name + "”"
	switch v.Answer {
	case admin.AnswerEntries:
		e := Explanation{
			Title:  "The cursor is valid and up to date.",
			What:   fmt.Sprintf("It points to position %s, the end of %s, and its history matches.", formatNumber(v.Position), name),
			Advice: "No action needed. The app has every entry.",
		}
		if v.Position == 0 {
			e.What = fmt.Sprintf("It points to the beginning of %s, which has no entries.", name)
		}
		if v.Behind > 0 {
			e.Title = "The cursor is valid."
			e.What = fmt.Sprintf("It points to position %s of %s in %s, and its history matches.", formatNumber(v.Position), formatNumber(v.Head), name)
			e.Advice = fmt.Sprintf("No action needed. Entries left to read: %s.", formatNumber(v.Behind))
			if v.Position == 0 {
				e.What = fmt.Sprintf("It points to the beginning of %s.", name)
			}
		}
		return e
	case protocol.StreamReplaced:
		return Explanation{
			Title:  "The cursor belongs to a different stream.",
			What:   fmt.Sprintf("Its stream identity, %s, does not match %s. The stream was recreated, or the cursor comes from elsewhere.", v.Identity, name),
			Advice: hintReplaced,
		}
	case protocol.CursorAhead:
		return Explanation{
			Title:  "The cursor is ahead of the stream.",
			What:   fmt.Sprintf("It points to position %s, but %s ends at %s. This happens after the relay is restored from an older backup.", formatNumber(v.Position), name, formatNumber(v.Head)),
			Advice: hintAhead,
		}
	case protocol.CursorDiverged:
		return Explanation{
			Title:  "The cursor has diverged from the stream.",
			What:   fmt.Sprintf("%s has a different entry at position %s. This happens when new entries are written after a restore.", name, formatNumber(v.Position)),
			Advice: hintDiverged,
		}
	default:
		return Explanation{
			Title:  "The result is unknown.",
			What:   fmt.Sprintf("This version of Hearth does not recognize the answer %s.", cmp.Or(string(v.Answer), "(none)")),
			Advice: hintUnknown,
		}
	}
}
