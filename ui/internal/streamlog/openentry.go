package streamlog

import (
	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/widgets"
)

// openEntry selects a position. Once the pane has taken its room, scroll brings the row into view.
func (v *View) openEntry(position uint64, scroll func(row int)) {
	v.pane.open(v.reader, v.stream, position, v.listing.query.Search, func() {
		v.render()
		if i := (*logRows)(v).SelectedRow(); i >= 0 {
			scroll(i)
		}
	})
}

// StepMatch scrolls the open entry to its next match for 1, or to its previous match for -1.
func (v *View) StepMatch(step int) { v.pane.stepMatch(step) }

// FocusGoTo gives the keyboard to the "Go to" field, and selects its text.
func (v *View) FocusGoTo() {
	v.focus(v.goTo.text)
	v.goTo.text.TypedShortcut(&fyne.ShortcutSelectAll{})
}

// openTarget opens the target of "Go to", as soon as the listing has reached it.
func (v *View) openTarget() {
	position, ok := v.goTo.take(v.listing)
	if !ok {
		return
	}

	v.listing.include(position)
	v.openEntry(position, v.list.Center)
	if widgets.WindowOf(v.Content).Canvas().Focused() == v.goTo.text {
		v.focus(v.list)
	}
}

// openPoint opens the entry of a point in the chart. Groups stay, so that the chart keeps its lines.
func (v *View) openPoint(position uint64) {
	if v.listing.groups == nil {
		v.goTo.findPosition(position)
		return
	}
	v.openEntry(position, v.list.ScrollTo)
}

// openRelated opens a cause or effect, also if the search does not list it.
func (v *View) openRelated(e admin.Event) {
	v.listing.include(e.Position)
	v.openEntry(e.Position, v.list.ScrollTo)
}

func (v *View) closeEntry() {
	v.banner.note = ""
	v.pane.close()
	v.render()
}
