package widgets

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// Panel draws a background and border behind its content. It uses color names, so it
// follows theme changes.
type Panel struct {
	widget.BaseWidget
	fill, border fyne.ThemeColorName
	radius       float32
	content      fyne.CanvasObject
}

// NewPanel returns a panel. Use style.ColorNone to omit the fill or the border.
func NewPanel(fill, border fyne.ThemeColorName, radius float32, content fyne.CanvasObject) *Panel {
	p := &Panel{fill: fill, border: border, radius: radius, content: content}
	p.ExtendBaseWidget(p)
	return p
}

// Card returns the bordered panel used for lists and details.
func Card(content fyne.CanvasObject) *Panel {
	// The padding keeps the content from covering the border.
	return NewPanel(style.ColorSurface, theme.ColorNameSeparator, style.CornerRadius, Padded(content, 1, 1))
}

// Chip returns a label on a small rounded background.
func Chip(text *Label, fill fyne.ThemeColorName) *Panel {
	return NewPanel(fill, style.ColorNone, 5, Padded(text, 7, 2))
}

// SetFill changes the background color.
func (p *Panel) SetFill(fill fyne.ThemeColorName) {
	if p.fill != fill {
		p.fill = fill
		p.Refresh()
	}
}

// CreateRenderer implements fyne.Widget.
func (p *Panel) CreateRenderer() fyne.WidgetRenderer {
	r := guardRenderer(&panelRenderer{panel: p, background: canvas.NewRectangle(color.Transparent)})
	r.Refresh()
	return r
}

type panelRenderer struct {
	panel      *Panel
	background *canvas.Rectangle
}

func (r *panelRenderer) Layout(size fyne.Size) {
	r.background.Resize(size)
	r.panel.content.Resize(size)
}

func (r *panelRenderer) MinSize() fyne.Size { return r.panel.content.MinSize() }

func (r *panelRenderer) Refresh() {
	th, variant := r.panel.Theme(), fyne.CurrentApp().Settings().ThemeVariant()
	r.background.FillColor = th.Color(r.panel.fill, variant)
	r.background.StrokeColor = th.Color(r.panel.border, variant)
	r.background.StrokeWidth = 0
	if r.panel.border != style.ColorNone {
		r.background.StrokeWidth = th.Size(theme.SizeNameSeparatorThickness)
	}
	r.background.CornerRadius = r.panel.radius
	r.background.Refresh()
}

func (r *panelRenderer) Objects() []fyne.CanvasObject {
	return []fyne.CanvasObject{r.background, r.panel.content}
}
func (r *panelRenderer) Destroy() {}

// Section returns a card with a heading.
func Section(title string, content fyne.CanvasObject) fyne.CanvasObject {
	return Card(VBox(0, Padded(Bold(title), style.Gap, 10), widget.NewSeparator(), Padded(content, style.Gap, 6)))
}

// Notice returns a bold title above an optional text, with buttons on the right.
func Notice(title string, color fyne.ThemeColorName, text string, buttons ...fyne.CanvasObject) fyne.CanvasObject {
	head := NewParagraph("", color)
	head.Style.TextStyle.Bold = true
	head.Set(title)
	body := NewMessage(style.ColorMuted)
	body.SetOrHide(text)

	right := NewContainer(LeftMargin(style.SmallGap), HBox(style.SmallGap, buttons...))
	return container.NewBorder(nil, nil, nil, right, NewContainer(MaxWidth(style.ReadableWidth), VBox(3, head, body)))
}

// EmptyState returns the placeholder for an empty list or pane: an icon, a title, one sentence, and
// the action that leads on. The action is a plain button, or nil in a pane that waits for a selection.
func EmptyState(icon fyne.Resource, title, sentence string, action fyne.CanvasObject) *fyne.Container {
	lines := VBox(6, Title(title), NewParagraph(sentence, style.ColorMuted))
	if b, ok := action.(*Button); ok {
		action = HBoxLeft(b)
	}
	if action != nil {
		lines.Add(NewContainer(TopMargin(6), action))
	}

	muted := widget.NewIcon(theme.NewColoredResource(icon, style.ColorMuted))
	left := VBox(0, container.NewGridWrap(fyne.NewSquareSize(32), muted))
	row := container.NewBorder(nil, nil, left, nil, NewContainer(LeftMargin(12), lines))
	return VBox(0, Padded(row, style.Gap+style.SmallGap, style.Gap+style.SmallGap))
}

// Unpadded cancels the padding of a Section for rows that have their own.
func Unpadded(o fyne.CanvasObject) fyne.CanvasObject { return Padded(o, -style.Gap, -6) }

// NewDot returns a status dot. SetFill changes its color.
func NewDot() *Panel {
	disc := canvas.NewRectangle(color.Transparent)
	disc.SetMinSize(fyne.NewSquareSize(10))
	return NewPanel(style.ColorMuted, style.ColorNone, 5, disc)
}
