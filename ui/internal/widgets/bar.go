package widgets

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// Bar puts labels at the left of a line, and controls at its right. Labels that do not fit wrap
// onto further lines, so the parent should ask [WrappedHeight]. If even the first label does not
// fit, it stands above the controls.
func Bar(controls fyne.CanvasObject, labels ...*Label) *fyne.Container {
	var objects []fyne.CanvasObject
	for _, label := range labels {
		label.Truncate = true // if it is longer than a whole line
		objects = append(objects, label)
	}
	return NewContainer(&barLayout{labels: labels, controls: controls}, append(objects, controls)...)
}

type barLayout struct {
	labels    []*Label
	controls  fyne.CanvasObject
	lastWidth float32
}

func (l *barLayout) MinSize([]fyne.CanvasObject) fyne.Size {
	size := l.controls.MinSize()
	if l.lastWidth > size.Width { // the parent has assigned a width
		size.Height = l.arrange(func(fyne.CanvasObject, fyne.Position, fyne.Size) {})
	}
	return size
}

func (l *barLayout) Layout(_ []fyne.CanvasObject, size fyne.Size) {
	l.lastWidth = size.Width
	l.arrange(setBounds)
}

// arrange calls place for each object, and returns the height of all lines.
func (l *barLayout) arrange(place func(fyne.CanvasObject, fyne.Position, fyne.Size)) float32 {
	controls := l.controls.MinSize()
	line := fyne.NewSize(l.lastWidth-controls.Width-style.SmallGap, controls.Height)
	labels := l.labels
	var at fyne.Position

	if first := labels[0].measure(labels[0].Text); first.Width > line.Width {
		place(labels[0], at, fyne.NewSize(l.lastWidth, first.Height))
		at.Y = first.Height + style.SmallGap/2
		labels = labels[1:]
	}
	place(l.controls, fyne.NewPos(l.lastWidth-controls.Width, at.Y), controls)

	for _, label := range labels {
		size := label.measure(label.Text)
		if label.Text != "" && at.X+size.Width > line.Width {
			at = fyne.NewPos(0, at.Y+line.Height)
			line = fyne.NewSize(l.lastWidth, size.Height)
		}
		place(label, at, fyne.NewSize(min(size.Width, l.lastWidth), line.Height))
		at.X += size.Width + style.SmallGap
	}
	return at.Y + line.Height
}
