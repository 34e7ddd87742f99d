package escape

import (
	"strings"
)

var markup = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// Notification encodes a title and body for the notifications of the operating system goos.
func Notification(goos, title, body string) (string, string) {
	title, body = TerminalLine(title), TerminalText(body)
	switch goos {
	case "windows": // text nodes in the XML of a toast
		return markup.Replace(title), markup.Replace(body)
	case "darwin":
		return title, body
	default: // freedesktop.org: the title is plain text and the body is markup
		return title, markup.Replace(body)
	}
}
