package widgets

import "fyne.io/fyne/v2"

// ScrolledUpTo is like [Scrolled], but is as high as o until that exceeds height. It keeps the
// buttons of a dialog on screen.
func ScrolledUpTo(height float32, o fyne.CanvasObject) fyne.CanvasObject {
	capped := func(fyne.Size) fyne.Size {
		size := o.MinSize()
		return fyne.NewSize(size.Width, min(size.Height, height))
	}
	return NewContainer(MinSizeFunc(capped), Scrolled(o))
}

// scrolledIfShort asks for the full height of o, and scrolls o if it gets less. Unlike [Scrolled],
// it leaves the wheel to the lists in o.
func scrolledIfShort(o fyne.CanvasObject) fyne.CanvasObject {
	return NewContainer(fullHeightLayout{content: o}, NewScroll(o))
}

type fullHeightLayout struct {
	gutterLayout
	content fyne.CanvasObject
}

func (l fullHeightLayout) MinSize([]fyne.CanvasObject) fyne.Size {
	return l.content.MinSize().AddWidthHeight(0, 1) // a rounding error would show the scroll bar
}
