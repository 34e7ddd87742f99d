package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
)

// NewRadioButtons returns a button for each label, of which at most one is checked. Unlike Fyne's
// radio buttons, they have the focus ring, and pass Enter and Esc on to their dialog.
func NewRadioButtons(labels []string, onSelect func(i int)) []*Check {
	group := make([]*Check, len(labels))
	for i, label := range labels {
		group[i] = NewCheck(label, func(bool) {
			for j, button := range group {
				button.Checked = j == i
				button.Refresh()
			}
			onSelect(i)
		})
		group[i].radio = true
	}
	return group
}

// radioRenderer replaces the two layers of a checkbox with those of a radio button.
type radioRenderer struct {
	fyne.WidgetRenderer
	check *Check
}

func (r *radioRenderer) Refresh() {
	r.WidgetRenderer.Refresh()

	layers := []fyne.Resource{nil, theme.NewColoredResource(theme.RadioButtonIcon(), theme.ColorNameInputBorder)}
	if r.check.Checked {
		layers[1] = theme.NewPrimaryThemedResource(theme.RadioButtonCheckedIcon())
	}
	for _, o := range r.Objects() {
		if image, ok := o.(*canvas.Image); ok {
			image.Resource = layers[0]
			image.Refresh()
			layers = layers[1:]
		}
	}
}
