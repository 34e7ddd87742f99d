package ruleeditor

import (
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxErrors is the number of errors listed at once. Fixing them reveals the rest.
const maxErrors = 3

// maxPreviewHeight leaves room for the form in a small window. A longer preview scrolls.
const maxPreviewHeight = 150

// footer shows the preview, or the errors that no form field shows.
type footer struct {
	goTo        func(line int)
	saveWarning *widgets.Paragraph
	mistakes    *widgets.Paragraph // the warnings of the preview
	message     *widgets.Paragraph
	errors      *fyne.Container
	content     *fyne.Container
}

func newFooter(goTo func(line int)) *footer {
	f := &footer{
		goTo: goTo, saveWarning: widgets.NewMessage(theme.ColorNameWarning), mistakes: widgets.NewMessage(theme.ColorNameWarning),
		message: widgets.NewParagraph("", style.ColorMuted), errors: widgets.VBox(0),
	}
	preview := widgets.ScrolledUpTo(maxPreviewHeight, widgets.VBox(4, f.mistakes, f.message))
	f.content = widgets.VBox(0,
		widget.NewSeparator(),
		widgets.Padded(widgets.VBox(4, f.saveWarning, preview, widgets.Padded(f.errors, -style.SmallGap, 0)), style.Gap, 10),
	)
	return f
}

// show displays a message above errors that link to their lines.
func (f *footer) show(message string, warnings []string, color fyne.ThemeColorName, list mistakes) {
	f.mistakes.SetOrHide(strings.Join(warnings, "\n"))
	f.message.SetColored(message, color)
	f.errors.RemoveAll()
	for _, m := range list[:min(len(list), maxErrors)] {
		lines := widgets.VBox(1,
			widgets.Caption(errorLocation(m)),
			widgets.NewParagraph(wording.Sentence(m.Reason), theme.ColorNameForeground),
		)
		f.errors.Add(widgets.NewClickable(widgets.Padded(lines, style.SmallGap, 3), func() { f.goTo(m.Line) }))
	}
	f.content.Refresh()
}

func errorLocation(m admin.Mistake) string {
	var parts []string
	if m.Line > 0 {
		parts = append(parts, fmt.Sprintf("Line %d", m.Line))
	}
	if m.Place != "" {
		parts = append(parts, m.Place)
	}
	if len(parts) == 0 {
		return "Entire text"
	}
	return strings.Join(parts, " · ")
}
