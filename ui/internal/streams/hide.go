package streams

import (
	"slices"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

func (v *Screen) isHidden(s *admin.Stream) bool { return v.env.State.HiddenStreams[s.Identity] }

// Listed returns the streams that are not hidden. A corrupt stream is always listed.
func (v *Screen) Listed() []admin.Stream {
	if len(v.env.State.HiddenStreams) == 0 {
		return v.All
	}
	return slices.DeleteFunc(slices.Clone(v.All), func(s admin.Stream) bool { return v.isHidden(&s) && s.Damage == "" })
}

// toggleHidden hides a stream, or lists it again.
func (v *Screen) toggleHidden(s admin.Stream) {
	state := v.env.State
	if v.isHidden(&s) {
		delete(state.HiddenStreams, s.Identity)
	} else {
		if state.HiddenStreams == nil {
			state.HiddenStreams = map[string]bool{}
		}
		state.HiddenStreams[s.Identity] = true
		v.selected = admin.StreamRef{}
	}

	v.applyFilter()
	v.selectFirst()
	v.env.SaveState(func(err error) { widgets.ShowError(widgets.WindowOf(v.body), "Cannot save the hidden streams", err) })
}

// applyHiding updates the "Show hidden" checkbox and returns the streams that it selects.
func (v *Screen) applyHiding() []admin.Stream {
	listed := v.Listed()
	n := len(v.All) - len(listed)
	if label := "Show hidden (" + format.Number(n) + ")"; label != v.showHidden.Text {
		v.showHidden.Text, v.showHidden.Hidden = label, n == 0
		v.showHidden.Checked = v.showHidden.Checked && n > 0
		v.listPane.Refresh()
	}
	if v.showHidden.Checked {
		return v.All
	}
	return listed
}
