package ui

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

// cursorChecker is a dialog that checks a pasted cursor against a stream.
type cursorChecker struct {
	env            *env
	stream         console.Stream
	nameByIdentity func(identity string) string // returns "" for an unknown identity

	cursor  *entry
	title   *paragraph
	code    *label
	label   *panel
	message *paragraph
	content *fyne.Container
	result  *fyne.Container
}

func newCursorChecker(s *env, stream console.Stream, nameByIdentity func(string) string) *cursorChecker {
	m := &cursorChecker{
		env: s, stream: stream, nameByIdentity: nameByIdentity, cursor: newEntry(), title: newParagraph("", theme.ColorNameForeground),
		code: newLabel("", theme.ColorNamePrimary), message: newParagraph("", theme.ColorNameForeground),
	}
	m.title.style.TextStyle.Bold = true
	m.code.sizeName = theme.SizeNameCaptionText
	m.label = chip(m.code, colorTint)
	m.cursor.SetPlaceHolder("position.identity.link")
	m.cursor.OnChanged = guardArg(func(string) { m.check() })
	m.result = vBox(6, m.title, m.message, hBoxLeft(caption("Relay response:"), m.label))
	m.result.Hide()
	m.content = vBox(12,
		newParagraph("An app stores a cursor to remember how far it has read a stream. Paste one here to see how the relay would respond.", colorMuted),
		m.cursor, m.result,
	)
	return m
}

func (m *cursorChecker) open(above fyne.CanvasObject) *dialog.CustomDialog {
	w := windowOf(above)
	d := dialog.NewCustom("Check a cursor for "+shortenMiddle(m.stream.Name, maxTitleLen), "Close", container.NewStack(m.content), w)
	size := dialogSize(above)
	d.Resize(fyne.NewSize(min(size.Width, 600), min(size.Height, 380)))
	d.Show()
	w.Canvas().Focus(m.cursor)
	return d
}

// check sends the current input to the relay.
func (m *cursorChecker) check() {
	pasted := strings.TrimSpace(m.cursor.Text)
	if pasted == "" {
		m.result.Hide()
		return
	}
	current := func() bool { return strings.TrimSpace(m.cursor.Text) == pasted }
	m.env.runAsync(func(ctx context.Context) (func(), error) {
		verdict, err := m.env.console.Check(ctx, m.stream.StreamRef, pasted)
		if err != nil {
			return nil, err
		}
		return func() {
			if current() {
				m.showVerdict(verdict)
			}
		}, nil
	}, func(err error) {
		if current() {
			m.showResult("Cannot check this cursor.", theme.ColorNameForeground, sentence(err.Error()), "")
		}
	})
}

func (m *cursorChecker) showVerdict(v console.Verdict) {
	e := console.ExplainVerdict(v, m.stream)
	color := theme.ColorNameWarning
	if v.Answer == console.AnswerEntries {
		color = theme.ColorNameSuccess
	}
	text := e.What + " " + e.Todo
	if name := m.nameByIdentity(v.Identity); v.Answer == console.AnswerReplaced && name != "" {
		text = e.What + " This cursor belongs to the stream “" + name + "”. Check it there."
	}
	m.showResult(e.Title, color, text, string(v.Answer))
}

// showResult displays the outcome. The code is empty if the check failed.
func (m *cursorChecker) showResult(title string, color fyne.ThemeColorName, text, code string) {
	m.title.setColored(title, color)
	m.message.set(text)
	m.code.set(code)
	m.result.Objects[2].(*fyne.Container).Hidden = code == ""
	m.result.Show()
	m.content.Refresh()
}
