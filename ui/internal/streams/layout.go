package streams

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// minLogHeight fits the controls of the log and a few rows.
const minLogHeight = 260

// detailLayout stacks a stream's title, its properties and its log. In a short window, the
// properties replace the log.
type detailLayout struct{}

func (detailLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	title, log := objects[0].MinSize(), objects[2].MinSize()
	return fyne.NewSize(max(title.Width, log.Width), title.Height+log.Height)
}

func (detailLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	title, properties, log := objects[0], objects[1].(*container.Scroll), objects[2].(*fyne.Container)
	y := widgets.PlaceRow(title, 0, size.Width, title.MinSize().Height)
	y = widgets.PlaceRow(properties, y, size.Width, min(properties.Content.MinSize().Height, size.Height-y))

	log.Hidden = properties.Visible() && size.Height-y < minLogHeight
	widgets.PlaceRow(log, y, size.Width, size.Height-y)
}

// titleLayout puts three labels in a line: a stream's name, its summary and who is behind.
type titleLayout struct{}

// minSummaryWidth keeps the kind of a stream visible beside a long note about a reader.
const minSummaryWidth = 150

func (titleLayout) MinSize(objects []fyne.CanvasObject) fyne.Size { return objects[0].MinSize() }

func (titleLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	var widths [3]float32
	for i, o := range objects {
		label := o.(*widgets.Label)
		widths[i] = fyne.MeasureText(label.Text, theme.Size(label.SizeName), label.Style).Width
	}
	rest := size.Width - widths[0] - 2*style.SmallGap
	widths[1] = min(widths[1], max(rest-widths[2], min(minSummaryWidth, rest-minSummaryWidth)))

	x := float32(0)
	for i, o := range objects {
		width := min(widths[i], size.Width-x)
		o.(*widgets.Label).Hidden = width < o.MinSize().Width
		if o.Visible() {
			o.Move(fyne.NewPos(x, 0))
			o.Resize(fyne.NewSize(width, size.Height))
			x += width + style.SmallGap
		}
	}
}
