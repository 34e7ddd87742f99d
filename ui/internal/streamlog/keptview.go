package streamlog

import (
	"maps"
	"reflect"
	"slices"

	"hearth/relay/console"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// unsavedView is the view of a stream of entries. It never reaches the disk, because its words and
// names can come from decrypted entries.
type unsavedView struct {
	shell.StreamView
	encrypted bool
}

// currentView returns the state of the controls, without the stream's ID.
func (v *View) currentView() shell.StreamView {
	view := v.filter.view()
	view.Chart = v.chart.menu.field
	view.Group = v.groupBy.field
	view.Sort = v.order
	view.Back = v.back
	view.Columns = v.columnMenu.chosen
	view.Hidden = v.columnMenu.hidden
	return view
}

// setView sets all controls, and lists the entries.
func (v *View) setView(view shell.StreamView) {
	v.filter.set(view)
	v.chart.menu.set(view.Chart)
	v.groupBy.set(view.Group)
	v.order = view.Sort
	v.back = view.Back
	v.columnMenu.set(view.Columns, view.Hidden)
	v.restart()
}

// HasView reports whether the user has made any choice for the open stream.
func (v *View) HasView() bool { return v.hasView }

// ResetView undoes all choices for the open stream.
func (v *View) ResetView() {
	v.setView(shell.StreamView{})
	widgets.WindowOf(v.Content).Canvas().Unfocus() // the button has disappeared
}

// keptView returns the view that the open stream had last.
func (v *View) keptView() shell.StreamView {
	id := shell.IDOf(v.stream)
	for _, view := range v.env.State.Views.Streams {
		if view.StreamID == id {
			return view
		}
	}
	return v.unsaved[id].StreamView
}

// keepView records the open stream and its view. Each change calls it, so a crash loses nothing.
func (v *View) keepView() {
	v.lifted = false
	id := shell.IDOf(v.stream)
	view := v.currentView()
	hadView := v.hasView
	v.hasView = !reflect.ValueOf(view).IsZero()
	view.StreamID = id

	saved := &v.env.State.Views
	saved.Stream = id
	saved.Streams = slices.DeleteFunc(saved.Streams, func(old shell.StreamView) bool { return old.StreamID == id })
	delete(v.unsaved, id)
	switch {
	case !v.hasView:
	case v.kind == Events:
		saved.Streams = append(saved.Streams, view)
	default:
		v.unsaved[id] = unsavedView{StreamView: view, encrypted: v.kind == Encrypted || v.Unlocked()}
	}
	v.env.SaveViews()

	if v.hasView != hadView {
		v.onChange()
	}
}

// DropViews forgets the views of the streams that are gone. It needs all streams of the relay.
func (v *View) DropViews(all []console.Stream) {
	isGone := func(id shell.StreamID) bool {
		for i := range all {
			if all[i].Name == id.Name && shell.IDOf(all[i]) == id {
				return false
			}
		}
		return true
	}
	maps.DeleteFunc(v.unsaved, func(id shell.StreamID, _ unsavedView) bool { return isGone(id) })

	saved := &v.env.State.Views
	count := len(saved.Streams)
	saved.Streams = slices.DeleteFunc(saved.Streams, func(view shell.StreamView) bool { return isGone(view.StreamID) })
	if len(saved.Streams) < count {
		v.env.SaveViews()
	}
}

// RenewPeriod computes a named period again, unless the user has paused the log to read it.
func (v *View) RenewPeriod() {
	if v.listing == nil || v.paused() {
		return
	}

	s := v.filter.period
	before := s.value
	s.restore(s.saved())
	if s.value != before {
		v.restart()
	}
}
