package streamlog

import (
	"errors"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// footer counts the rows, and says whether the log follows the head.
type footer struct {
	paused             bool
	summary            *widgets.Label
	clear, save, pause *widgets.Button
	buttons            *fyne.Container
	line, content      *fyne.Container
}

func newFooter(v *View) *footer {
	f := &footer{
		summary: widgets.NewLabel("", style.ColorMuted),
		clear:   widgets.NewButton("Clear", v.clearFilter),
		save:    widgets.NewButton("", v.chooseFormat),
		pause:   widgets.NewButton("", v.togglePause),
	}
	f.clear.Importance = widget.LowImportance

	f.buttons = widgets.HBox(style.SmallGap, f.clear, f.save, f.pause)
	f.line = widgets.Bar(f.buttons, f.summary)
	f.content = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(f.line, style.Gap, 3))
	return f
}

func (f *footer) render(v *View) {
	f.paused = v.paused()
	f.summary.Text = v.summary() + v.chartStatus()
	f.pause.Text = "Pause"
	f.pause.Icon = nil
	f.pause.Importance = widget.MediumImportance
	if f.paused {
		f.summary.Text += " · paused"
		f.pause.Text = "Follow"
		f.pause.Icon = theme.MoveUpIcon()
	}
	if n := v.listing.pending(); f.paused && n > 0 {
		f.pause.Text = format.Number(n) + " new"
		f.pause.Importance = widget.HighImportance
	}

	f.clear.Hidden = !isFiltered(v.listing.query)
	f.save.Hidden = v.listing.matches() == 0 || v.Kind() == Folder
	f.save.Text = v.saveTitle() + "…"
	f.line.Refresh()
	widgets.Relayout(f.buttons) // a button knows its width only after its refresh
	widgets.Relayout(f.line)
}

// chartStatus returns the progress of an incomplete chart, unless the footer already shows it for the search.
func (v *View) chartStatus() string {
	p := v.chart.pass
	switch {
	case v.chart.shown.lacksLine && v.next != nil:
		return " · chart at " + v.next.search.progress
	case p == nil || p.complete() || p == v.listing.search && !v.listing.truncated():
		return ""
	case p.err != nil || v.stream.Damage != "":
		return " · the chart is incomplete"
	default:
		return " · chart at " + p.progress
	}
}

func (v *View) clearFilter() {
	v.state.clearFilter()
	v.state.changed()
	v.focus(v.filter.text)
}

// count formats a number of entries or events.
func (k Kind) count(n uint64) string {
	if k == Events {
		return format.Plural(n, "event", "events")
	}
	return format.Plural(n, "entry", "entries")
}

func (v *View) summary() string {
	search := v.listing.search
	matches := format.Plural(v.listing.total(), "match", "matches")
	groups := v.listing.groups
	if groups != nil {
		matches = groups.summary()
	} else if v.listing.selection.Changes != "" {
		matches = format.Plural(v.listing.total(), "change", "changes")
	}

	switch {
	case search == nil || errors.Is(search.err, browse.ErrLocked):
		return v.kind.count(v.stream.Head)
	case search.hasTooManyValues():
		return "Too many values"
	case search.err != nil || v.stream.Damage != "" && !search.complete():
		return "The search has failed"
	case v.listing.truncated():
		return matches + " in the newest " + v.kind.count(search.newest+1-v.listing.cutoff)
	case search.complete() && groups != nil:
		return matches
	case search.complete():
		return matches + " in " + v.kind.count(search.covered())
	default:
		return matches + ", searching… " + search.progress
	}
}
