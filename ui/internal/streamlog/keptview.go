package streamlog

import (
	"maps"
	"reflect"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// retention says how long a view is kept. The words and names in the view of an encrypted stream can
// come from decrypted entries, so they never reach the disk.
type retention int

const (
	untilQuit retention = iota // the stream may be encrypted
	untilLock
	onDisk
)

// unsavedView is a view that is only in memory.
type unsavedView struct {
	shell.StreamView
	retention retention
}

// HasView reports whether the user has made any choice for the open stream.
func (v *View) HasView() bool { return hasChoices(v.state.kept()) }

func hasChoices(view shell.StreamView) bool { return !reflect.ValueOf(view).IsZero() }

// ResetView undoes all choices for the open stream.
func (v *View) ResetView() {
	v.state.set(shell.StreamView{})
	v.state.changed()
	widgets.WindowOf(v.Content).Canvas().Unfocus() // the button has disappeared
}

// DropViews forgets the views of the streams that are gone. It needs all streams of the relay.
func (v *View) DropViews(all []admin.Stream) { v.views.dropMissing(all) }

// keepView records the open stream and its view. Each change calls it, so a crash loses nothing.
func (v *View) keepView() {
	keep := untilQuit
	switch {
	case v.kind == Encrypted || v.Unlocked(): // readKind may not have returned yet
		keep = untilLock
	case v.plain:
		keep = onDisk
	}

	id := shell.IDOf(v.stream)
	hadView := hasChoices(v.views.get(id))
	v.views.put(id, v.state.kept(), keep)
	if v.HasView() != hadView {
		v.onChange()
	}
}

// keepLines records the groups that the chart has drawn.
func (v *View) keepLines(lines shell.ChartLines) {
	if !sameLines(lines, v.state.ChartLines) {
		v.state.ChartLines = lines
		v.keepView()
	}
}

// viewStore holds the view that each stream had last.
type viewStore struct {
	env     *shell.Env
	unsaved map[shell.StreamID]unsavedView
}

func newViewStore(env *shell.Env) viewStore {
	return viewStore{env: env, unsaved: map[shell.StreamID]unsavedView{}}
}

func (s viewStore) get(id shell.StreamID) shell.StreamView {
	if view, ok := s.unsaved[id]; ok {
		return view.StreamView
	}
	for _, view := range s.env.State.Views.Streams {
		if view.StreamID == id {
			return view
		}
	}
	return shell.StreamView{}
}

// put records the view of a stream, and that this stream is open.
func (s viewStore) put(id shell.StreamID, view shell.StreamView, keep retention) {
	isEmpty := !hasChoices(view)
	view.StreamID = id
	view.Search = format.Shorten(view.Search, browse.MaxSearch) // a longer search stays an error

	saved := &s.env.State.Views
	saved.Stream = id
	if isEmpty || keep != untilQuit { // a saved view must survive a failure of readKind
		saved.Streams = slices.DeleteFunc(saved.Streams, func(old shell.StreamView) bool { return old.StreamID == id })
	}
	s.dropUnsaved(id)
	switch {
	case isEmpty:
	case keep == onDisk:
		saved.Streams = append(saved.Streams, view)
	default:
		s.unsaved[id] = unsavedView{StreamView: view, retention: keep}
	}
	s.env.SaveViews()
}

func (s viewStore) dropUnsaved(id shell.StreamID) { delete(s.unsaved, id) }

func (s viewStore) dropEncrypted() {
	maps.DeleteFunc(s.unsaved, func(_ shell.StreamID, view unsavedView) bool { return view.retention == untilLock })
}

// dropMissing forgets the views of the streams that all lacks.
func (s viewStore) dropMissing(all []admin.Stream) {
	isGone := func(id shell.StreamID) bool {
		for i := range all {
			if all[i].Name == id.Name && shell.IDOf(all[i]) == id {
				return false
			}
		}
		return true
	}
	maps.DeleteFunc(s.unsaved, func(id shell.StreamID, _ unsavedView) bool { return isGone(id) })

	saved := &s.env.State.Views
	count := len(saved.Streams)
	saved.Streams = slices.DeleteFunc(saved.Streams, func(view shell.StreamView) bool { return isGone(view.StreamID) })
	if len(saved.Streams) < count {
		s.env.SaveViews()
	}
}
