package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"github.com/skip2/go-qrcode"
)

// qrSide gives a typical link four pixels per module, enough for a phone camera.
const qrSide = 185

// NewQRCode returns a blank image for SetQRCode.
func NewQRCode() *canvas.Image {
	image := &canvas.Image{FillMode: canvas.ImageFillContain, ScaleMode: canvas.ImageScalePixels}
	image.SetMinSize(fyne.NewSquareSize(qrSide))
	return image
}

// SetQRCode shows text black on white in every theme, because some cameras cannot read an
// inverted code. Text that is empty or too long leaves the image blank.
func SetQRCode(image *canvas.Image, text string) {
	image.Image = nil
	// Medium recovers 15% of the code, enough for reflections on a screen.
	code, err := qrcode.New(text, qrcode.Medium)
	if err == nil {
		image.Image = code.Image(-1) // one pixel per module
	}
	image.Refresh()
}
