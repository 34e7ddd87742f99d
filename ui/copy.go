package ui

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// copyFeedbackTime is how long the button shows a check mark after copying.
const copyFeedbackTime = 1500 * time.Millisecond

// copyButton copies text to the clipboard.
type copyButton struct {
	*widget.Button
	text     func() string
	feedback *fyne.Animation
}

// newCopyButton returns a button that copies the result of text. With an empty label it shows only an
// icon.
func newCopyButton(label string, text func() string) *copyButton {
	b := &copyButton{text: text}
	b.Button = newIconButton(label, theme.ContentCopyIcon(), b.copy)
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

func (b *copyButton) copy() {
	text := b.text()
	if text == "" {
		return
	}
	fyne.CurrentApp().Clipboard().SetContent(text)
	b.feedback.Stop()
	b.SetIcon(theme.ConfirmIcon())
	b.feedback.Start()
}
