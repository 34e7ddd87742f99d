package tray

import (
	"strings"
	"unicode/utf16"

	"hearth/relay/admin/render"
)

// maxTooltipLen is Windows' limit in UTF-16 units. The tray library leaves a longer text unterminated.
const maxTooltipLen = 127

// tagReplacer disarms tags, because some Linux panels read a tooltip as markup.
var tagReplacer = strings.NewReplacer("<", "‹", ">", "›")

// tooltip names the program, the relay, the status that the icon shows, and the state of the
// folders. It shortens only the relay's name, which is untrusted text.
func (s trayState) tooltip() string {
	status := ": " + s.iconStatus().String()
	if s.folders.Summary != "" {
		status += "\n" + s.folders.Summary
	}

	if s.name != "" && s.name != "Hearth" {
		name := tagReplacer.Replace(s.name)
		for limit := maxTooltipLen; limit > 0; limit-- { // a character can take several units
			text := "Hearth\n" + render.Line(name, limit) + status
			if len(utf16.Encode([]rune(text))) <= maxTooltipLen {
				return text
			}
		}
	}
	return "Hearth" + status
}

// keepAmpersands returns a tooltip of the same length whose ampersands stay visible. Windows 10 drops
// a plain ampersand, and Windows 11 shows the escape that Windows 10 needs.
func keepAmpersands(goos, text string) string {
	if goos != "windows" {
		return text
	}
	return strings.ReplaceAll(text, "&", "＆")
}
