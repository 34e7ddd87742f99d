package streams

import (
	"slices"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

func (v *Screen) isHidden(s *console.Stream) bool { return v.env.State.HiddenStreams[s.Identity] }

// Listed returns the streams that are not hidden. A corrupt stream is always listed.
func (v *Screen) Listed() []console.Stream {
	if len(v.env.State.HiddenStreams) == 0 {
		return v.All
	}
	return slices.DeleteFunc(slices.Clone(v.All), func(s console.Stream) bool { return v.isHidden(&s) && s.Damage == "" })
}

// toggleHidden lists a hidden stream again, or hides a stream after an explanation.
func (v *Screen) toggleHidden(s console.Stream) {
	w, state := widgets.WindowOf(v.body), v.env.State
	apply := func() {
		v.applyFilter()
		v.selectFirst()
		v.env.SaveState(func(err error) { widgets.ShowError(w, "Cannot save the hidden streams", err) })
	}
	if v.isHidden(&s) {
		delete(state.HiddenStreams, s.Identity)
		apply()
		return
	}
	const text = "Hiding deletes nothing. It removes the stream from the list; its data stays and apps can still use it. “Show hidden” brings it back."
	shell.Confirm(w, "Hide “"+format.ShortenMiddle(format.StreamName(s.StreamRef), format.MaxTitleLen)+"”?", text, "Hide stream", func() {
		if state.HiddenStreams == nil {
			state.HiddenStreams = map[string]bool{}
		}
		state.HiddenStreams[s.Identity] = true
		v.selected = console.StreamRef{}
		apply()
	})
}

// applyHiding updates the "Show hidden" checkbox and returns the streams that it selects.
func (v *Screen) applyHiding() []console.Stream {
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
