package widgets

import (
	"image"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
)

// rasterRenderer draws a widget in device pixels, so that it is sharp at any scale.
type rasterRenderer struct {
	minSize fyne.Size
	raster  *canvas.Raster
}

// newRasterRenderer returns a renderer that calls draw with a size in pixels. If draw
// panics, the area stays blank.
func newRasterRenderer(minSize fyne.Size, draw func(width, height int) image.Image) fyne.WidgetRenderer {
	return guardRenderer(&rasterRenderer{minSize, canvas.NewRaster(func(width, height int) image.Image {
		drawn, err := RecoverValue(func() (image.Image, error) { return draw(width, height), nil })
		if err != nil {
			return image.NewNRGBA(image.Rect(0, 0, width, height))
		}
		return drawn
	})})
}

func (d *rasterRenderer) Layout(size fyne.Size)        { d.raster.Resize(size) }
func (d *rasterRenderer) MinSize() fyne.Size           { return d.minSize }
func (d *rasterRenderer) Refresh()                     { d.raster.Refresh() }
func (d *rasterRenderer) Objects() []fyne.CanvasObject { return []fyne.CanvasObject{d.raster} }
func (d *rasterRenderer) Destroy()                     {}
