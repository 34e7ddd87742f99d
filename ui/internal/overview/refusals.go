package overview

import (
	"cmp"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

var refusalColumns = widgets.Columns{MinFlexWidth: 70, List: []widgets.Column{
	{Title: "Code", Width: 120, Grow: 0.1},
	{Title: "Stream", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Device", Width: 96, Grow: 0.35, Color: theme.ColorNameForeground, TruncateMiddle: true, HidePriority: 1},
	{Title: "Time", Width: 78, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 2},
}}

// showRefusals lists the latest refusals, and highlights the codes that the sidebar counts.
func (v *Screen) showRefusals() {
	all := v.health.Refusals
	if len(all) == 0 {
		v.refusals.collapse("None")
		return
	}

	var lines []line
	for _, r := range all[:min(len(all), maxRows)] {
		color := style.ColorMuted
		if v.env.State.IsUnseen(r) {
			color = theme.ColorNamePrimary
		}

		stream := format.FullName(console.StreamRef{Space: cmp.Or(r.Space, format.DefaultSpace), Name: r.Stream})
		if r.Stream == "" {
			stream = "–"
		}
		device := cmp.Or(v.env.DeviceName(r.Key), r.Client)

		lines = append(lines, line{
			cells:  []string{r.Code, render.Line(stream, format.MaxLineLen), device, format.Ago(r.Last, v.env.Now())},
			colors: []fyne.ThemeColorName{color},
			link:   shell.Link{To: shell.ToRefusals},
		})
	}
	v.refusals.show(lines, "")
	v.refusals.note.Set(moreNote(len(all)))
}
