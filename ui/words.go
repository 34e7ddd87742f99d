package ui

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// label is a single line of text without padding. It uses color and size names, so it follows
// theme changes.
type label struct {
	widget.BaseWidget
	text     string
	color    fyne.ThemeColorName
	sizeName fyne.ThemeSizeName
	style    fyne.TextStyle

	// truncate lets the label shrink by cutting off the end of the text, or its middle if
	// TruncateMiddle is also set.
	truncate, truncateMiddle bool
}

func newLabel(text string, color fyne.ThemeColorName) *label {
	w := &label{text: text, color: color, sizeName: theme.SizeNameText}
	w.ExtendBaseWidget(w)
	return w
}

func caption(text string) *label {
	w := newLabel(text, colorMuted)
	w.sizeName = theme.SizeNameCaptionText
	return w
}

func bold(text string) *label {
	w := newLabel(text, theme.ColorNameForeground)
	w.style.Bold = true
	return w
}

// mono returns a monospace label for identities, links and addresses.
func mono(text string) *label {
	w := newLabel(text, theme.ColorNameForeground)
	w.style.Monospace = true
	w.sizeName = theme.SizeNameCaptionText
	return w
}

func (w *label) set(text string) { w.setColored(text, w.color) }

func (w *label) setColored(text string, color fyne.ThemeColorName) {
	if w.text == text && w.color == color {
		return
	}
	w.text, w.color = text, color
	w.Refresh()
}

func (w *label) CreateRenderer() fyne.WidgetRenderer {
	r := guardRenderer(&labelRenderer{label: w, line: canvas.NewText("", color.Transparent)})
	r.Refresh()
	return r
}

type labelRenderer struct {
	label *label
	line  *canvas.Text
}

func (r *labelRenderer) Layout(size fyne.Size) {
	r.line.Text = r.label.text
	if r.label.truncate {
		r.line.Text = ellipsis(r.label.text, r.label.truncateMiddle, size.Width, r.line.TextSize, r.line.TextStyle)
	}
	height := r.line.MinSize().Height
	r.line.Move(fyne.NewPos(0, (size.Height-height)/2))
	r.line.Resize(fyne.NewSize(size.Width, height))
}

func (r *labelRenderer) MinSize() fyne.Size {
	size := fyne.MeasureText(r.label.text, r.line.TextSize, r.line.TextStyle)
	if r.label.truncate {
		size.Width = min(size.Width, 2*r.line.TextSize)
	}
	return size
}

func (r *labelRenderer) Refresh() {
	th := r.label.Theme()
	r.line.Color = th.Color(r.label.color, fyne.CurrentApp().Settings().ThemeVariant())
	r.line.TextSize = th.Size(r.label.sizeName)
	r.line.TextStyle = r.label.style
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
	runes := []rune(text)
	low, high := 0, len(runes) // low runes fit, high do not
	for low+1 < high {
		half := (low + high) / 2
		if fits(elide(runes, half, middle)) {
			low = half
		} else {
			high = half
		}
	}
	return elide(runes, low, middle)
}

// elide keeps n characters of text and puts an ellipsis at the end or in the middle.
func elide(text []rune, n int, middle bool) string {
	end := 0
	if middle {
		end = n / 2
	}
	return string(text[:n-end]) + "…" + string(text[len(text)-end:])
}

// paragraph is word-wrapped text.
type paragraph struct {
	widget.BaseWidget
	text  *widget.RichText
	style widget.RichTextStyle
}

func newParagraph(text string, color fyne.ThemeColorName) *paragraph {
	p := &paragraph{text: widget.NewRichText(), style: widget.RichTextStyle{ColorName: color, SizeName: theme.SizeNameText}}
	p.text.Wrapping = fyne.TextWrapWord
	p.text.Segments = []widget.RichTextSegment{&widget.TextSegment{Text: text, Style: p.style}}
	p.ExtendBaseWidget(p)
	return p
}

// smallPrint returns a small, muted paragraph.
func smallPrint(text string) *paragraph {
	p := newParagraph("", colorMuted)
	p.style.SizeName = theme.SizeNameCaptionText
	p.set(text)
	return p
}

// newMessage returns a hidden paragraph for use with SetOrHide.
func newMessage(color fyne.ThemeColorName) *paragraph {
	p := newParagraph("", color)
	p.Hide()
	return p
}

// setOrHide sets the text and hides the paragraph if it is empty. It reports whether visibility
// changed, in which case the parent needs a refresh.
func (p *paragraph) setOrHide(text string) (toggled bool) {
	p.set(text)
	toggled = p.Hidden != (text == "")
	p.Hidden = text == ""
	return toggled
}

func (p *paragraph) set(text string) { p.setColored(text, p.style.ColorName) }

func (p *paragraph) setColored(text string, color fyne.ThemeColorName) {
	line := p.text.Segments[0].(*widget.TextSegment)
	if line.Text == text && p.style.ColorName == color {
		return
	}
	p.style.ColorName = color
	line.Text, line.Style = text, p.style
	p.text.Refresh()
}

func (p *paragraph) CreateRenderer() fyne.WidgetRenderer {
	return widget.NewSimpleRenderer(newContainer(borderless{p.text.Theme}, p.text))
}

// borderless cancels the padding that Fyne puts around text. A theme override would also work, but
// Fyne reloads and leaks all fonts each time one is shown.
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
