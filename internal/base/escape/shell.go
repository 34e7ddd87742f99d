package escape

import (
	"strings"

	"hearth/internal/base/lazyregexp"
)

var (
	plainWord = lazyregexp.New(`^[\w/.-]+$`)

	// PowerShell also ends a string at typographic quotes.
	powerShellQuote = lazyregexp.New(`['‘’‚‛]`)
)

// ShellWord quotes an argument for PowerShell if goos is Windows, and else for a POSIX shell.
func ShellWord(goos, word string) string {
	switch {
	case goos == "windows":
		return "'" + powerShellQuote().ReplaceAllString(word, "$0$0") + "'"
	case plainWord().MatchString(word):
		return word
	default:
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
}
