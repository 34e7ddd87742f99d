package streams

import (
	"fyne.io/fyne/v2/theme"
)

// foldList hides or shows the list of streams, also for the next start.
func (v *Screen) foldList(folded bool) {
	v.env.State.Views.ListFolded = folded
	v.env.SaveViews()
	v.renderFold()
}

// renderFold shows even a folded list while no stream is selected, because the stream's title has the button.
func (v *Screen) renderFold() {
	folded := v.env.State.Views.ListFolded && (v.detail.shown || v.suspended)
	if folded == v.listCard.Hidden {
		return
	}

	icon := theme.ViewFullScreenIcon()
	if folded {
		icon = theme.ListIcon()
	}
	v.detail.foldList.SetIcon(icon)
	v.listCard.Hidden = folded
	v.listView.Refresh()
}
