package format

import "regexp"

// These patterns only shorten what is shown. The words of the second are SQLite's.
var (
	corruptStream = regexp.MustCompile(`( is corrupt at position \d+): .* until you run hearth verify --repair`)
	corruptPage   = regexp.MustCompile(`sqlite: .*database disk image is malformed(; .* hearth verify --repair)?`)
)

// Plain rewrites the reports of corruption in text. It omits SQLite's words, which the log has,
// and the repair command, for which the window has a button.
func Plain(text string) string {
	text = corruptStream.ReplaceAllString(text, "$1")
	return corruptPage.ReplaceAllString(text, "the database is corrupt")
}
