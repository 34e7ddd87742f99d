package overview

import (
	"cmp"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// refusalColumns shows the headline, and below it the code, the stream, the device and the time.
// Half a window is too narrow for a headline and a code in one line.
var refusalColumns = widgets.Columns{
	MinFlexWidth: 70,
	List:         []widgets.Column{{Color: theme.ColorNameForeground}},
	SecondLine: &widgets.Columns{MinFlexWidth: 96, List: []widgets.Column{
		{Width: 120, Grow: 0.1},
		{Width: 70, Grow: 0.55, Color: style.ColorMuted, TruncateMiddle: true, HidePriority: 1},
		{Color: style.ColorMuted, TruncateMiddle: true},
		{Width: 78, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 2},
	}},
}

// showRefusals lists the latest refusals, starting with those that the sidebar counts, which it highlights.
func (v *Screen) showRefusals() {
	all := slices.DeleteFunc(slices.Clone(v.health.Refusals), func(r admin.Refusal) bool { return v.precededCreation(r) || v.isIssue(r) })
	if len(all) == 0 {
		v.refusals.hide()
		return
	}

	all = distinct(moveFirst(all, v.env.State.IsUnseen))

	var lines []line
	for _, r := range all[:min(len(all), maxRows)] {
		color := style.ColorMuted
		if v.env.State.IsUnseen(r) {
			color = theme.ColorNamePrimary
		}

		stream := format.FullName(refusedStream(r))
		if r.Stream == "" {
			stream = "–"
		}
		device := cmp.Or(v.env.DeviceName(r.Key), refusal.Device(r, v.env.Keys, v.env.RelayName))
		headline := render.Line(refusal.Explain(r).Title, 2*format.MaxLineLen)

		lines = append(lines, line{
			cells:  []string{headline, r.Code, render.Line(stream, format.MaxLineLen), device, format.Ago(r.Last, v.env.Now())},
			colors: []fyne.ThemeColorName{1: color},
			link:   shell.Link{To: shell.ToRefusals},
		})
	}
	v.refusals.show(lines, "")
	v.refusals.note.Set(moreNote(len(all)))
}

// distinct keeps the first refusal of each code, stream and device.
func distinct(list []admin.Refusal) []admin.Refusal {
	seen := make(map[[4]string]bool)
	return slices.DeleteFunc(list, func(r admin.Refusal) bool {
		id := [...]string{r.Code, r.Space, r.Stream, cmp.Or(r.Key, r.Client)}
		repeated := seen[id]
		seen[id] = true
		return repeated
	})
}

// isIssue reports whether r is the lasting refusal of a key, which the issues already show.
func (v *Screen) isIssue(r admin.Refusal) bool {
	id := admin.FetchID{StreamRef: refusedStream(r), KeyID: r.Key}
	return r.Key != "" && slices.ContainsFunc(v.health.Fetches, func(f admin.Fetch) bool {
		return f.ID() == id && f.Refusal != nil && f.Refusal.Code == r.Code
	})
}

// precededCreation reports whether r is a read of a stream that has been created since. Every new
// folder and app causes such a refusal.
func (v *Screen) precededCreation(r admin.Refusal) bool {
	if r.Code != "stream_not_found" {
		return false
	}
	_, exists := slices.BinarySearchFunc(v.streams.All, refusedStream(r), func(s admin.Stream, ref admin.StreamRef) int {
		return cmp.Or(cmp.Compare(s.Space, ref.Space), cmp.Compare(s.Name, ref.Name))
	})
	return exists
}

func refusedStream(r admin.Refusal) admin.StreamRef {
	return admin.StreamRef{Space: cmp.Or(r.Space, format.DefaultSpace), Name: r.Stream}
}
