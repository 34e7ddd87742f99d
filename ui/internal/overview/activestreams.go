package overview

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/recovery"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxActiveStreams keeps the card within a window of the default size.
const maxActiveStreams = 3

var activeColumns = widgets.Columns{MinFlexWidth: 160, List: []widgets.Column{
	{Title: "Name", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Head", Width: 90, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Recent writes", Width: 130, Grow: 0.1, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Last write", Width: 90, Grow: 0.1, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
}}

// activeStream is a stream and its writes in the last hour.
type activeStream struct {
	*console.Stream
	sum int // batches
}

// mostActive returns the streams with the most writes in the last hour, and among equals
// those written last. It excludes Hearth's own streams.
func mostActive(all []console.Stream) []activeStream {
	var list []activeStream
	for i := range all {
		s := activeStream{Stream: &all[i]}
		for _, n := range s.Hour {
			s.sum += int(n)
		}
		if s.Name != console.RelayStream && s.Name != recovery.Stream {
			list = append(list, s)
		}
	}
	// The input is sorted by name, which breaks ties.
	slices.SortStableFunc(list, func(a, b activeStream) int {
		return cmp.Or(cmp.Compare(b.sum, a.sum), b.WrittenAt.Compare(a.WrittenAt))
	})
	return list[:min(len(list), maxActiveStreams)]
}

func (v *Screen) showStreams() {
	var lines []line
	for _, s := range v.mostActive {
		lines = append(lines, line{
			cells: []string{format.FullName(s.StreamRef), format.Number(s.Head), format.Number(s.sum), format.Ago(s.WrittenAt, v.env.Now())},
			link:  shell.Link{To: shell.ToStream, Stream: s.StreamRef},
		})
	}
	message := ""
	if len(lines) == 0 {
		message = "No streams yet. They appear when a folder syncs or an app writes to this relay."
	}
	v.active.show(lines, message)

	if title := "Writes " + v.env.ActivityPeriod(); v.activeHeader.State.Cells[2] != title {
		v.activeHeader.State.Cells[2] = title
		v.activeHeader.Refresh()
	}
	v.activeHeader.Hidden = len(lines) == 0

	refusals, color := "No refusals", style.ColorMuted
	if n := v.health.RecentRefusals; n > 0 {
		refusals = format.Plural(n, "refusal", "refusals")
	}
	if v.health.UnseenRefusals > 0 { // the others are routine, or known
		color = theme.ColorNamePrimary
	}
	v.active.note.SetColored(refusals+" in the last 24 hours", color)
}
