package streamlog

// paused reports whether the rows stay in place when entries arrive. Groups are a table of the
// present wherever they are scrolled to.
//
// A paused log only counts new rows. Correcting the scroll position instead would fail for a log
// that is shorter than the window.
func (v *View) paused() bool {
	scrolledBack := !v.state.showsGroups() && v.list.GetScrollOffset() > 0
	return v.userPaused || v.pane.position != 0 || scrolledBack
}

// togglePause holds the rows in place, or returns to the head.
func (v *View) togglePause() {
	v.userPaused = !v.paused()
	if !v.userPaused {
		v.goTo.clear()
	}
	if !v.userPaused && !v.state.showsGroups() {
		v.list.ScrollToTop()
	}
	v.closeEntry()
}

func (v *View) onScrolled() {
	v.motion.scrolledTo(v.list.GetScrollOffset())
	if v.listing == nil || v.paused() == v.footer.paused {
		return
	}

	// Fyne also scrolls while it lays out the list, so this must not redraw the list itself.
	v.movePeriod()
	v.filter.period.render(v.paused())
	v.footer.render(v)
	if !v.paused() && v.listing.pending() > 0 {
		v.env.Reload()
	}
}
