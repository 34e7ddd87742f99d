package ui

import "fyne.io/fyne/v2"

// detailLayout stacks five objects: a title, an info block, a list header, a list and a pane for the
// open item. It hides the info block if the list and the pane would be too short.
type detailLayout struct {
	// minListHeight is the smallest useful height of the list and of the pane.
	minListHeight float32
}

func (*detailLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	var size fyne.Size
	for i, o := range objects {
		m := o.MinSize()
		size.Width = max(size.Width, m.Width)
		if i != 1 { // the info block can be hidden
			size.Height += m.Height
		}
	}
	return size
}

func (l *detailLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	name, info, heading, entries, open := objects[0], objects[1].(*fyne.Container), objects[2], objects[3], objects[4]
	rest := size.Height - name.MinSize().Height - heading.MinSize().Height
	info.Hidden = open.Visible() && rest-info.MinSize().Height < 2*l.minListHeight
	lower := float32(0)
	if !info.Hidden {
		rest -= info.MinSize().Height
	}
	if open.Visible() {
		lower = rest * 3 / 5
	}
	y := float32(0)
	for _, part := range []struct {
		object fyne.CanvasObject
		height float32
	}{{name, name.MinSize().Height}, {info, info.MinSize().Height}, {heading, heading.MinSize().Height}, {entries, rest - lower}, {open, lower}} {
		if !part.object.Visible() {
			continue
		}
		part.object.Move(fyne.NewPos(0, y))
		part.object.Resize(fyne.NewSize(size.Width, part.height))
		y += part.height
	}
}
