package streams

import (
	"slices"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
)

// selectFirst selects the stream that was open last, or else the first row. It does nothing if a
// stream is selected or the instructions are shown.
func (v *Screen) selectFirst() {
	if v.selected != (admin.StreamRef{}) || len(v.shown) == 0 || !v.hasUserStreams() {
		return
	}

	last := v.env.State.Views.Stream
	i := max(0, slices.IndexFunc(v.shown, func(s *admin.Stream) bool { return shell.IDOf(*s) == last }))
	(*streamRows)(v).SelectRow(i)
	v.list.Refresh()
	if i > 0 {
		v.list.ScrollTo(i)
	}
}

func (v *Screen) keepShare(share float32) {
	v.env.State.Views.LogShare = share
	v.env.SaveViews()
}

// SetOffScreen says whether the window shows another screen. The log's scans wait meanwhile.
func (v *Screen) SetOffScreen(off bool) { v.detail.log.SetOffScreen(off) }

// Suspend ends all scans, and forgets the keys of all unlocked streams. The next LoadHeads opens the
// selected stream again, at the head that it has then.
func (v *Screen) Suspend() {
	v.suspended = true
	v.detail.closeLog()
	v.detail.log.LockAll()
}

func (v *Screen) resume() {
	if v.suspended {
		v.suspended = false
		v.applyFilter()
	}
}
