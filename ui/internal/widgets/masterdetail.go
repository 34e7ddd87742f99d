package widgets

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

const (
	// DetailShare suits a pane beside a list with several columns.
	DetailShare = 0.42

	minListWidth   = 120
	minDetailWidth = 320 // fits a line of a hex dump
)

// MasterDetail puts a list next to a detail pane. The pane gets a share of the width, which the
// user changes by dragging the gap. If the list is hidden, the pane gets the whole width.
func MasterDetail(share float32, list, detail fyne.CanvasObject) *fyne.Container {
	return KeptMasterDetail(share, func(float32) {}, list, detail)
}

// KeptMasterDetail is like MasterDetail, and passes the share to keep after each drag.
func KeptMasterDetail(share float32, keep func(share float32), list, detail fyne.CanvasObject) *fyne.Container {
	l := &masterDetailLayout{share: share}
	var c *fyne.Container
	divider := NewDivider(func(to fyne.Position) {
		listWidth := max(minListWidth, to.X-style.Gap/2)
		l.share = 1 - listWidth/(c.Size().Width-style.Gap)
		Relayout(c)
	}, func() { keep(l.share) })
	c = NewContainer(l, list, detail, divider)
	return c
}

type masterDetailLayout struct{ share float32 }

func (*masterDetailLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	list, detail := objects[0].MinSize(), objects[1].MinSize()
	return fyne.NewSize(list.Width+style.Gap+max(detail.Width, minDetailWidth), max(list.Height, detail.Height))
}

func (l *masterDetailLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	list, detail, divider := objects[0], objects[1], objects[2]
	divider.(*Divider).Hidden = !list.Visible()
	if !list.Visible() {
		setBounds(detail, fyne.Position{}, size)
		return
	}

	width := size.Width - style.Gap
	wanted := min(width*l.share, width-list.MinSize().Width)
	detailWidth := max(minDetailWidth, detail.MinSize().Width, wanted)
	listWidth := max(0, width-detailWidth)

	list.Resize(fyne.NewSize(listWidth, size.Height))
	setBounds(divider, fyne.NewPos(listWidth, 0), fyne.NewSize(style.Gap, size.Height))
	setBounds(detail, fyne.NewPos(listWidth+style.Gap, 0), fyne.NewSize(detailWidth, size.Height))
}
