package settings

import (
	"fmt"
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// TextSizes lists the sizes that the user can choose, in percent.
var TextSizes = []int{80, 90, 100, 110, 120, 130, 150, 170, 200}

// textSizeRow chooses the text size, which belongs to the window and not to the relay.
type textSizeRow struct {
	content fyne.CanvasObject
	list    *widgets.DropDown
	note    *widgets.Paragraph
	percent int
}

func newTextSizeRow(onChange func(percent int)) *textSizeRow {
	var names []string
	for _, percent := range TextSizes {
		names = append(names, fmt.Sprint(percent, "%"))
	}

	r := &textSizeRow{note: widgets.SmallPrint("")}
	r.list = widgets.NewDropDown(names, func(string) {
		if i := r.list.SelectedIndex(); i >= 0 && TextSizes[i] != r.percent {
			onChange(TextSizes[i])
		}
	})
	r.content = shell.FormRow("Text size", "For Hearth only", widgets.HBoxLeft(widgets.FixedWidth(listWidth, r.list)), r.note)
	return r
}

// ShowTextSize displays the chosen text size. It is fixed if FYNE_SCALE sets the scale, and limited if
// the monitor is too small for it.
func (v *Screen) ShowTextSize(percent int, fixed, limited bool) {
	r := v.textSize
	r.percent = percent
	r.list.SetSelectedIndex(slices.Index(TextSizes, percent))
	r.list.Hidden = fixed

	switch {
	case fixed:
		r.note.SetOrHide("Set by the environment variable FYNE_SCALE. It cannot be changed here.")
	case limited:
		r.note.SetOrHide("The text is smaller than this, so that the window fits on the monitor.")
	default:
		r.note.SetOrHide("")
	}
	r.content.Refresh()
}
