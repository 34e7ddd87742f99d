package refusals

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// filterBarLayout puts the first object in the top right corner and fills the body with
// the second. The others flow above the body and wrap as needed.
type filterBarLayout struct{}

func (filterBarLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	corner, body := objects[0].MinSize(), objects[1].MinSize()
	widest, height := float32(0), corner.Height
	for _, o := range objects[2:] {
		widest = max(widest, o.MinSize().Width)
		height = max(height, o.MinSize().Height)
	}
	return fyne.NewSize(max(widest+style.Gap+corner.Width, body.Width), height+style.Gap+body.Height)
}

func (filterBarLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	corner := objects[0].MinSize()
	objects[0].Resize(corner)
	objects[0].Move(fyne.NewPos(size.Width-corner.Width, 0))
	x, y, line := float32(0), float32(0), corner.Height
	for _, o := range objects[2:] {
		if !o.Visible() || o.MinSize().Width == 0 {
			continue
		}
		m := o.MinSize()
		if x > 0 && x+m.Width > size.Width-corner.Width-style.Gap {
			x, y = 0, y+line+style.SmallGap
			line = 0
		}
		line = max(line, m.Height)
		o.Resize(m)
		o.Move(fyne.NewPos(x, y))
		x += m.Width + style.SmallGap
	}
	top := y + line + style.Gap
	objects[1].Move(fyne.NewPos(0, top))
	objects[1].Resize(fyne.NewSize(size.Width, size.Height-top))
}
