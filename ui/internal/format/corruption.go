package format

import (
	"regexp"

	"hearth/internal/base/cause"
)

// The errors of a relay can arrive as text, and from any release.
var (
	corruptStream = regexp.MustCompile(`(` + cause.CorruptStream + `\d+): .* until you run hearth verify --repair`)
	corruptPage   = regexp.MustCompile(`sqlite: .*` + cause.CorruptPage + `(; .* hearth verify --repair)?`)
)

// Plain rewrites the reports of corruption in text. It omits SQLite's words, which the log has,
// and the repair command, for which the window has a button.
func Plain(text string) string {
	text = corruptStream.ReplaceAllString(text, "$1")
	return corruptPage.ReplaceAllString(text, "the database is corrupt")
}
