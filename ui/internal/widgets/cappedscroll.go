package widgets

import "fyne.io/fyne/v2"

// ScrolledUpTo is like [Scrolled], but is as high as o until that exceeds height. It keeps the
// buttons of a dialog on screen.
func ScrolledUpTo(height float32, o fyne.CanvasObject) fyne.CanvasObject {
	return NewContainer(cappedLayout{content: o, height: height}, Scrolled(o))
}

type cappedLayout struct {
	content fyne.CanvasObject
	height  float32
}

func (l cappedLayout) MinSize([]fyne.CanvasObject) fyne.Size {
	size := l.content.MinSize()
	return fyne.NewSize(size.Width, min(size.Height, l.height))
}

func (cappedLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) { objects[0].Resize(size) }
