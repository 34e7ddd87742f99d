package widgets

import (
	"image"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/widget"
)

// newRasterRenderer returns a renderer that calls draw with a size in device pixels,
// so that it is sharp at any scale. If draw panics, the area stays blank.
func newRasterRenderer(minSize fyne.Size, draw func(width, height int) image.Image) fyne.WidgetRenderer {
	raster := canvas.NewRaster(func(width, height int) image.Image {
		drawn, err := RecoverValue(func() (image.Image, error) { return draw(width, height), nil })
		if err != nil {
			return image.NewNRGBA(image.Rect(0, 0, width, height))
		}
		return drawn
	})
	raster.SetMinSize(minSize)
	return guardRenderer(widget.NewSimpleRenderer(raster))
}
