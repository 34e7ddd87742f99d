package overview

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/layout"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// pairLayout puts two cards side by side. If only one is collapsed or hidden, it stacks them instead,
// so that a collapsed card stays one line high.
type pairLayout struct{ left, right *card }

func newPair(left, right *card) *fyne.Container {
	return widgets.NewContainer(pairLayout{left, right}, left.content, right.content)
}

// hideIfEmpty hides a pair of hidden cards, which would leave a gap.
func hideIfEmpty(pair *fyne.Container) {
	pair.Hidden = !pair.Objects[0].Visible() && !pair.Objects[1].Visible()
}

func (p pairLayout) current() fyne.Layout {
	if p.left.content.Hidden || p.right.content.Hidden || p.left.body.Hidden != p.right.body.Hidden {
		return layout.NewCustomPaddedVBoxLayout(style.Gap)
	}
	return widgets.TwoColumns{}
}

func (p pairLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return p.current().MinSize(objects)
}

func (p pairLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	p.current().Layout(objects, size)
}
