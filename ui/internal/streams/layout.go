package streams

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"

	"hearth/ui/internal/widgets"
)

// minLogHeight fits the controls of the log and a few rows.
const minLogHeight = 260

// minPropertiesHeight fits a few readers and properties. The others are a scroll away.
const minPropertiesHeight = 200

// detailLayout stacks a stream's title, its properties and its log. In a short window, the
// properties replace the log.
type detailLayout struct{}

func (detailLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	title, log := objects[0].MinSize(), objects[2].MinSize()
	title.Width++ // at exactly its least width, a Bar would not wrap
	return fyne.NewSize(max(title.Width, log.Width), title.Height+log.Height)
}

func (detailLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	title, properties, log := objects[0].(*fyne.Container), objects[1].(*container.Scroll), objects[2].(*fyne.Container)
	y := widgets.PlaceRow(title, 0, size.Width, widgets.WrappedHeight(title, size.Width))

	room := size.Height - y
	log.Hidden = properties.Visible() && room < minPropertiesHeight+minLogHeight
	if !log.Hidden {
		room -= minLogHeight
	}
	y = widgets.PlaceRow(properties, y, size.Width, min(properties.Content.MinSize().Height, room))
	widgets.PlaceRow(log, y, size.Width, size.Height-y)
}
