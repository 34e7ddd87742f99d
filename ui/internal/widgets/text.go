package widgets

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// Label is a single line of text without padding. It uses color and size names, so it
// follows theme changes.
type Label struct {
	widget.BaseWidget
	Text     string
	Color    fyne.ThemeColorName
	SizeName fyne.ThemeSizeName
	Style    fyne.TextStyle

	// Truncate lets the label shrink by cutting off the end of the text, or its middle if
	// TruncateMiddle is also set.
	Truncate, TruncateMiddle bool
}

// NewLabel returns a label in the normal text size.
func NewLabel(text string, color fyne.ThemeColorName) *Label {
	l := &Label{Text: text, Color: color, SizeName: theme.SizeNameText}
	l.ExtendBaseWidget(l)
	return l
}

// Caption returns a small, muted label.
func Caption(text string) *Label {
	l := NewLabel(text, style.ColorMuted)
	l.SizeName = theme.SizeNameCaptionText
	return l
}

// Bold returns a bold label.
func Bold(text string) *Label {
	l := NewLabel(text, theme.ColorNameForeground)
	l.Style.Bold = true
	return l
}

// Title returns the heading of a dialog, a pane or an empty state.
func Title(text string) *Label {
	l := Bold(text)
	l.SizeName = theme.SizeNameSubHeadingText
	return l
}

// Mono returns a monospace label for identities, links and addresses.
func Mono(text string) *Label {
	l := NewLabel(text, theme.ColorNameForeground)
	l.Style.Monospace = true
	l.SizeName = theme.SizeNameCaptionText
	return l
}

// Set replaces the text.
func (l *Label) Set(text string) { l.SetColored(text, l.Color) }

// SetColored replaces the text and its color.
func (l *Label) SetColored(text string, color fyne.ThemeColorName) {
	if l.Text == text && l.Color == color {
		return
	}
	l.Text, l.Color = text, color
	l.Refresh()
}

// measure returns the size that a text needs in the label's font.
func (l *Label) measure(text string) fyne.Size {
	return fyne.MeasureText(text, l.Theme().Size(l.SizeName), l.Style)
}

// CreateRenderer implements fyne.Widget.
func (l *Label) CreateRenderer() fyne.WidgetRenderer {
	r := guardRenderer(&labelRenderer{label: l, line: canvas.NewText("", color.Transparent)})
	r.Refresh()
	return r
}

type labelRenderer struct {
	label *Label
	line  *canvas.Text
}

func (r *labelRenderer) Layout(size fyne.Size) {
	r.line.Text = r.label.Text
	if r.label.Truncate {
		r.line.Text = ellipsis(r.label.Text, r.label.TruncateMiddle, size.Width, r.line.TextSize, r.line.TextStyle)
	}
	height := r.line.MinSize().Height
	r.line.Move(fyne.NewPos(0, (size.Height-height)/2))
	r.line.Resize(fyne.NewSize(size.Width, height))
}

func (r *labelRenderer) MinSize() fyne.Size {
	size := fyne.MeasureText(r.label.Text, r.line.TextSize, r.line.TextStyle)
	if r.label.Truncate {
		size.Width = min(size.Width, 2*r.line.TextSize)
	}
	return size
}

func (r *labelRenderer) Refresh() {
	th := r.label.Theme()
	r.line.Color = th.Color(r.label.Color, fyne.CurrentApp().Settings().ThemeVariant())
	r.line.TextSize = th.Size(r.label.SizeName)
	r.line.TextStyle = r.label.Style
	r.Layout(r.label.Size())
	r.line.Refresh()
}

func (r *labelRenderer) Objects() []fyne.CanvasObject { return []fyne.CanvasObject{r.line} }
func (r *labelRenderer) Destroy()                     {}

// ellipsis truncates text at the end or in the middle to fit width.
func ellipsis(text string, middle bool, width, size float32, style fyne.TextStyle) string {
	fits := func(s string) bool { return fyne.MeasureText(s, size, style).Width <= width }
	if fits(text) {
		return text
	}
	return format.ElideToFit([]rune(text), middle, fits)
}

// Paragraph is word-wrapped text.
type Paragraph struct {
	widget.BaseWidget
	text  *widget.RichText
	Style widget.RichTextStyle
}

// NewParagraph returns a paragraph in the normal text size.
func NewParagraph(text string, color fyne.ThemeColorName) *Paragraph {
	p := &Paragraph{
		text:  widget.NewRichText(),
		Style: widget.RichTextStyle{ColorName: color, SizeName: theme.SizeNameText},
	}
	p.text.Wrapping = fyne.TextWrapWord
	p.text.Segments = []widget.RichTextSegment{&widget.TextSegment{Text: text, Style: p.Style}}
	p.ExtendBaseWidget(p)
	return p
}

// SmallPrint returns a small, muted paragraph.
func SmallPrint(text string) *Paragraph {
	p := NewParagraph("", style.ColorMuted)
	p.Style.SizeName = theme.SizeNameCaptionText
	p.Set(text)
	return p
}

// NewMessage returns a hidden paragraph for use with SetOrHide.
func NewMessage(color fyne.ThemeColorName) *Paragraph {
	p := NewParagraph("", color)
	p.Hide()
	return p
}

// SetOrHide sets the text and hides the paragraph if it is empty. It reports whether
// visibility changed, in which case the parent needs a refresh.
func (p *Paragraph) SetOrHide(text string) (toggled bool) {
	p.Set(text)
	toggled = p.Hidden != (text == "")
	p.Hidden = text == ""
	return toggled
}

// Set replaces the text.
func (p *Paragraph) Set(text string) { p.SetColored(text, p.Style.ColorName) }

// SetColored replaces the text and its color.
func (p *Paragraph) SetColored(text string, color fyne.ThemeColorName) {
	line := p.text.Segments[0].(*widget.TextSegment)
	if line.Text == text && p.Style.ColorName == color {
		return
	}
	p.Style.ColorName = color
	line.Text, line.Style = text, p.Style
	p.text.Refresh()
}

// CreateRenderer implements fyne.Widget.
func (p *Paragraph) CreateRenderer() fyne.WidgetRenderer {
	return widget.NewSimpleRenderer(NewContainer(borderless{p.text.Theme}, p.text))
}

// borderless cancels the padding that Fyne puts around text. A theme override would also
// work, but Fyne reloads and leaks all fonts each time one is shown.
type borderless struct {
	theme func() fyne.Theme
}

func (b borderless) border() float32 { return b.theme().Size(theme.SizeNameInnerPadding) }

func (b borderless) MinSize(text []fyne.CanvasObject) fyne.Size {
	return text[0].MinSize().SubtractWidthHeight(2*b.border(), 2*b.border())
}

func (b borderless) Layout(text []fyne.CanvasObject, size fyne.Size) {
	text[0].Move(fyne.NewPos(-b.border(), -b.border()))
	text[0].Resize(size.AddWidthHeight(2*b.border(), 2*b.border()))
}

// Unindented removes a label's horizontal padding to align it with text fields.
func Unindented(l *widget.Label) fyne.CanvasObject {
	return Padded(NewContainer(borderless{l.Theme}, l), 0, 7)
}
