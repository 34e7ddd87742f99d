package admin

import (
	"cmp"
	"fmt"
)

// ExplainVerdict explains the result of checking a cursor against s.
func ExplainVerdict(v Verdict, s Stream) Explanation {
	name := "“" + s.Name + "”"
	switch v.Answer {
	case AnswerEntries:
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
	case AnswerReplaced:
		return Explanation{
			Title:  "The cursor belongs to a different stream.",
			What:   fmt.Sprintf("Its stream identity, %s, does not match %s. The stream was recreated, or the cursor comes from elsewhere.", v.Identity, name),
			Advice: hintReplaced,
		}
	case AnswerAhead:
		return Explanation{
			Title:  "The cursor is ahead of the stream.",
			What:   fmt.Sprintf("It points to position %s, but %s ends at %s. This happens after the relay is restored from an older backup.", formatNumber(v.Position), name, formatNumber(v.Head)),
			Advice: hintAhead,
		}
	case AnswerDiverged:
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

// Answer is the outcome of a read from a cursor.
type Answer string

// AnswerEntries means that the cursor is valid. The other values are refusal codes.
const (
	AnswerEntries  Answer = "entries"
	AnswerReplaced Answer = "stream_replaced"
	AnswerAhead    Answer = "cursor_ahead"
	AnswerDiverged Answer = "cursor_diverged"
)

// Verdict is the result of checking a cursor against a stream.
type Verdict struct {
	Answer   Answer `json:"answer"`
	Position uint64 `json:"position"` // the cursor's position
	Identity string `json:"identity"` // the stream identity in the cursor
	Head     uint64 `json:"head"`     // the stream's head
	Behind   uint64 `json:"behind"`   // number of entries after a valid cursor
}
