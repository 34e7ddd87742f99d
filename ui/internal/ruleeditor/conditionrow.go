package ruleeditor

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"

	"hearth/ui/internal/widgets"
)

const (
	operatorWidth = 116 // fits the longest operator
	conditionGap  = 4
	fieldShare    = 0.6
)

// conditionRow edits a condition.
type conditionRow struct {
	*row
	condition    *condition
	field, value *widgets.SuggestEntry
	operator     *widgets.DropDown
}

// newConditionRow fills an empty row with the controls for c, followed by buttons.
func newConditionRow(empty *row, c *condition, fieldHint string, buttons ...fyne.CanvasObject) conditionRow {
	r := conditionRow{row: empty, condition: c}
	r.field = r.suggestEntry(&c.field, fieldHint)
	r.operator = addChoice(r.row, &c.op, operators)
	r.value = r.suggestEntry(&c.value, "Value")

	controls := []fyne.CanvasObject{r.field, widgets.FixedWidth(operatorWidth, container.NewStack(r.operator)), r.value}
	r.control.RemoveAll()
	r.control.Add(widgets.NewContainer(conditionLayout{}, append(controls, buttons...)...))
	return r
}

// conditionLayout arranges a field, an operator, a value and any buttons. The field and the
// value share the spare width.
type conditionLayout struct{}

func (conditionLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return widgets.HBoxLayout{Space: conditionGap}.MinSize(objects)
}

func (conditionLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	const field, value = 0, 2 // indexes
	widths := make([]float32, len(objects))
	spare := size.Width - conditionGap*float32(len(objects)-1)
	for i, o := range objects {
		if i != field && i != value {
			widths[i] = o.MinSize().Width
			spare -= widths[i]
		}
	}
	widths[field] = spare * fieldShare
	widths[value] = spare * (1 - fieldShare)

	x := float32(0)
	for i, width := range widths {
		objects[i].Move(fyne.NewPos(x, 0))
		objects[i].Resize(fyne.NewSize(width, size.Height))
		x += width + conditionGap
	}
}
