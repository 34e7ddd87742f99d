package ui

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// panel draws a background and border behind its content. It uses color names, so it follows
// theme changes.
type panel struct {
	widget.BaseWidget
	fill, border fyne.ThemeColorName
	radius       float32
	content      fyne.CanvasObject
}

func newPanel(fill, border fyne.ThemeColorName, radius float32, content fyne.CanvasObject) *panel {
	p := &panel{fill: fill, border: border, radius: radius, content: content}
	p.ExtendBaseWidget(p)
	return p
}

// card returns the bordered panel used for lists and details.
func card(content fyne.CanvasObject) *panel {
	// The padding keeps the content from covering the border.
	return newPanel(colorSurface, theme.ColorNameSeparator, cornerRadius, padded(content, 1, 1))
}

// chip returns a label on a small rounded background.
func chip(text *label, fill fyne.ThemeColorName) *panel {
	return newPanel(fill, colorNone, 5, padded(text, 7, 2))
}

func (p *panel) setFill(fill fyne.ThemeColorName) {
	if p.fill != fill {
		p.fill = fill
		p.Refresh()
	}
}

func (p *panel) CreateRenderer() fyne.WidgetRenderer {
	r := guardRenderer(&panelRenderer{panel: p, background: canvas.NewRectangle(color.Transparent)})
	r.Refresh()
	return r
}

type panelRenderer struct {
	panel      *panel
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
	if r.panel.border != colorNone {
		r.background.StrokeWidth = th.Size(theme.SizeNameSeparatorThickness)
	}
	r.background.CornerRadius = r.panel.radius
	r.background.Refresh()
}

func (r *panelRenderer) Objects() []fyne.CanvasObject {
	return []fyne.CanvasObject{r.background, r.panel.content}
}
func (r *panelRenderer) Destroy() {}
