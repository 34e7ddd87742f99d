package browse

import (
	"encoding/json"
	"regexp"
	"slices"
)

// journalMessage finds the list of bytes that journalctl writes for a message with control
// characters, such as colors. It cannot match within a JSON string, whose quotes are escaped.
var journalMessage = regexp.MustCompile(`"MESSAGE" ?: ?(\[[0-9, ]+\])`)

// WithJournalText returns r with a journal's message as text instead of a list of bytes. The
// result is only for display, because searches and saved files use the stored content.
func (r Record) WithJournalText() Record {
	if len(r.Content) > maxInline {
		return r
	}

	at := journalMessage.FindSubmatchIndex(r.Content)
	if at == nil || r.document().syntax != syntaxJSON {
		return r
	}
	start, end := at[2], at[3]

	var message []byte
	if err := json.Unmarshal(r.Content[start:end], &message); err != nil || !isText(message) {
		return r
	}

	text, _ := json.Marshal(string(message)) // a string cannot fail
	r.Content = slices.Concat(r.Content[:start], text, r.Content[end:])
	return r
}
