package automations

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// filterLayout aligns the filters to the right, and shrinks them when the tabs need the
// space.
type filterLayout struct{}

// MinSize fits a short word.
func (filterLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return fyne.NewSize(80, objects[0].MinSize().Height)
}

func (filterLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	width := min(size.Width, style.SelectWidth+style.Gap)
	for _, o := range objects {
		o.Resize(fyne.NewSize(width, size.Height))
		o.Move(fyne.NewPos(size.Width-width, 0))
	}
}
