package streams

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// cursorChecker is a dialog that checks a pasted cursor against a stream.
type cursorChecker struct {
	env            *shell.Env
	stream         admin.Stream
	nameByIdentity func(identity string) string // returns "" for an unknown identity

	cursor  *widgets.Entry
	title   *widgets.Paragraph
	code    *widgets.Label
	label   *widgets.Panel
	message *widgets.Paragraph
	content *fyne.Container
	result  *fyne.Container
}

func newCursorChecker(env *shell.Env, stream admin.Stream, nameByIdentity func(string) string) *cursorChecker {
	c := &cursorChecker{
		env:            env,
		stream:         stream,
		nameByIdentity: nameByIdentity,
		cursor:         widgets.NewEntry(),
		title:          widgets.NewParagraph("", theme.ColorNameForeground),
		code:           widgets.NewLabel("", theme.ColorNamePrimary),
		message:        widgets.NewParagraph("", theme.ColorNameForeground),
	}
	c.title.Style.TextStyle.Bold = true
	c.code.SizeName = theme.SizeNameCaptionText
	c.label = widgets.Chip(c.code, style.ColorTint)
	c.cursor.SetPlaceHolder("position.identity.link")
	c.cursor.OnChanged = widgets.GuardArg(func(string) { c.check() })
	c.result = widgets.VBox(6, c.title, c.message, widgets.HBoxLeft(widgets.Caption("Relay response:"), c.label))
	c.result.Hide()
	c.content = widgets.VBox(12,
		widgets.NewParagraph(
			"An app stores a cursor to remember how far it has read a stream. Paste one here to see how the relay would respond.",
			style.ColorMuted,
		),
		c.cursor, c.result,
	)
	return c
}

func (c *cursorChecker) open(above fyne.CanvasObject) {
	w := widgets.WindowOf(above)
	title := "Check a cursor for " + format.ShortenMiddle(format.StreamName(c.stream.StreamRef), format.MaxTitleLen)
	size := widgets.DialogSize(above).Min(fyne.NewSize(600, 380))
	widgets.ShowDialog(w, title, size, c.content, widgets.CloseButton())
	w.Canvas().Focus(c.cursor)
}

// check sends the current input to the relay.
func (c *cursorChecker) check() {
	pasted := strings.TrimSpace(c.cursor.Text)
	if pasted == "" {
		c.result.Hide()
		return
	}
	current := func() bool { return strings.TrimSpace(c.cursor.Text) == pasted }
	c.env.RunAsync(func(ctx context.Context) (func(), error) {
		verdict, err := c.env.Owner.Check(ctx, c.stream.StreamRef, pasted)
		if err != nil {
			return nil, err
		}
		return func() {
			if current() {
				c.showVerdict(verdict)
			}
		}, nil
	}, func(err error) {
		if current() {
			c.showResult("Cannot check this cursor.", theme.ColorNameForeground, format.Error(err), "")
		}
	})
}

func (c *cursorChecker) showVerdict(v admin.Verdict) {
	e := refusal.ExplainVerdict(v, c.stream)
	color := theme.ColorNameWarning
	if v.Answer == admin.AnswerEntries {
		color = theme.ColorNameSuccess
	}
	text := e.What + " " + e.Advice
	if name := c.nameByIdentity(v.Identity); v.Answer == protocol.StreamReplaced && name != "" {
		text = e.What + " This cursor belongs to the stream “" + name + "”. Check it there."
	}
	c.showResult(e.Title, color, text, string(v.Answer))
}

// showResult displays the outcome. The code is empty if the check failed.
func (c *cursorChecker) showResult(title string, color fyne.ThemeColorName, text, code string) {
	c.title.SetColored(title, color)
	c.message.Set(text)
	c.code.Set(code)
	c.result.Objects[2].(*fyne.Container).Hidden = code == ""
	c.result.Show()
	c.content.Refresh()
}
