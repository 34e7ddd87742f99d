package escape

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
)

var markup = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// Notification encodes a title and body for Fyne's SendNotification on the operating
// system goos.
func Notification(goos, title, body string) (string, string) {
	title, body = TerminalLine(title), TerminalText(body)
	switch goos {
	case "windows":
		return powerShell(title), powerShell(body)
	case "darwin":
		return title, body
	default: // freedesktop.org: the title is plain text and the body is markup
		return title, markup.Replace(body)
	}
}

// powerShell encodes s for a double-quoted PowerShell string. Fyne writes that string
// with %q, whose escapes PowerShell does not know. So every character that is special to
// either is written as its code, which %q leaves alone.
func powerShell(s string) string {
	var b strings.Builder
	for _, r := range s {
		if strconv.IsPrint(r) && !strings.ContainsRune("$`\\\"“”„", r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, "$([char]%d)", unit)
		}
	}
	return b.String()
}
