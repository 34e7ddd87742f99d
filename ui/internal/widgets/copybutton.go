package widgets

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// copyFeedbackTime is how long the button shows a check mark after copying.
const copyFeedbackTime = 1500 * time.Millisecond

// CopyButton copies text to the clipboard.
type CopyButton struct {
	*Button
	text     func() string
	feedback *fyne.Animation
}

// NewCopyButton returns a button that copies the result of text. With an empty label it
// shows only an icon.
func NewCopyButton(label string, text func() string) *CopyButton {
	b := &CopyButton{text: text}
	b.Button = NewIconButton(label, theme.ContentCopyIcon(), b.copy)
	if label == "" {
		b.Importance = widget.LowImportance
	}
	// Unlike a timer, an animation calls back on the UI thread.
	b.feedback = fyne.NewAnimation(copyFeedbackTime, func(done float32) {
		if done == 1 {
			b.SetIcon(theme.ContentCopyIcon())
		}
	})
	return b
}

func (b *CopyButton) copy() {
	text := b.text()
	if text == "" {
		return
	}
	fyne.CurrentApp().Clipboard().SetContent(text)
	b.feedback.Stop()
	b.SetIcon(theme.ConfirmIcon())
	b.feedback.Start()
}

// Copyable shows a line of monospace text with a button that copies it in full.
func Copyable(text *Label) fyne.CanvasObject {
	text.Truncate = true
	return HBoxGrow(style.SmallGap, 0, text, NewCopyButton("", func() string { return text.Text }).Button)
}

// CopyableWrapped is like [Copyable], but wraps the text instead of cutting it. Use it for text
// that the user may have to type on another device.
func CopyableWrapped(text string) fyne.CanvasObject {
	lines := NewParagraph("", theme.ColorNameForeground)
	lines.text.Wrapping = fyne.TextWrapBreak
	lines.Style.TextStyle.Monospace = true
	lines.Style.SizeName = theme.SizeNameCaptionText
	lines.Set(text)

	return HBoxGrow(style.SmallGap, 0, lines, NewCopyButton("", func() string { return text }).Button)
}
