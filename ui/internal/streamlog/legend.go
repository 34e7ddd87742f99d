package streamlog

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const swatchWidth, swatchHeight = 14, 4

// legend names the lines of a chart, or offers the fields that would divide its single line.
// A click on the names opens the menu of lines.
type legend struct {
	onGroup        func(field string)
	menu           *lineMenu
	items, content *fyne.Container

	lines  []legendEntry
	offers []string
	others int
}

// legendEntry is a line without its values.
type legendEntry struct {
	Name  string
	Color int
}

func newLegend(s *state) *legend {
	l := &legend{onGroup: s.chooseGroup, menu: newLineMenu(s), items: widgets.NewContainer(new(flowLayout))}
	l.content = container.NewStack(widgets.Padded(l.menu.button, -style.SmallGap, -1), l.items) // the focus ring clears the names
	return l
}

// set keeps the widgets of an unchanged legend, so that they keep the focus.
func (l *legend) set(s chartSnapshot) {
	wasGrouped := l.menu.button.Visible()
	l.menu.set(s)

	var lines []legendEntry
	for _, line := range s.lines {
		lines = append(lines, legendEntry{Name: line.Name, Color: line.Color})
	}
	sameItems := slices.Equal(lines, l.lines) && slices.Equal(s.offers, l.offers) && s.others == l.others
	if sameItems && s.grouped == wasGrouped {
		return
	}
	l.lines = lines
	l.offers = s.offers
	l.others = s.others

	var items []fyne.CanvasObject
	for _, line := range lines {
		if line.Name != "" {
			items = append(items, newLegendItem(line.Name, style.LineColors[line.Color]))
		}
	}
	if s.others > 0 {
		items = append(items, widgets.Caption(format.Plural(s.others, "other value is", "other values are")+" not drawn"))
	}
	if s.grouped {
		hint := widgets.Caption("Choose lines…")
		hint.Color = theme.ColorNamePrimary
		items = append(items, hint)
	}
	for _, field := range s.offers {
		items = append(items, l.newOffer(field))
	}

	widgets.UnfocusWithin(l.items)
	l.items.Objects = items
	l.content.Refresh()
}

func newLegendItem(name string, color fyne.ThemeColorName) fyne.CanvasObject {
	space := widgets.FixedWidth(swatchWidth, widgets.NewContainer(widgets.FixedHeight(swatchHeight), widgets.VBox(0)))
	swatch := widgets.NewPanel(color, style.ColorNone, swatchHeight/2, space)
	label := widgets.Caption(name)
	label.Color = theme.ColorNameForeground
	return widgets.HBox(4, container.NewCenter(swatch), label)
}

func (l *legend) newOffer(field string) fyne.CanvasObject {
	label := widgets.NewLabel("Draw one line per "+shortLabel(field), theme.ColorNamePrimary)
	return widgets.NewClickable(widgets.Padded(label, 4, 2), func() { l.onGroup(field) })
}

// flowLayout places objects from left to right, and starts a new line when one is full.
type flowLayout struct{ height float32 }

func (l *flowLayout) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.NewSize(0, l.height) }

func (l *flowLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	l.height = 0
	var at fyne.Position
	for _, o := range objects {
		if !o.Visible() {
			continue
		}

		need := o.MinSize()
		if at.X > 0 && at.X+need.Width > size.Width {
			at = fyne.NewPos(0, l.height)
		}

		o.Move(at)
		o.Resize(need)
		at.X += need.Width + style.Gap
		l.height = max(l.height, at.Y+need.Height)
	}
}
