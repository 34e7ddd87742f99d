package overview

import (
	"cmp"
	"net/netip"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/admin/render"
	"hearth/relay/protocol"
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

// showRefusals lists the lasting refusals, then those that the sidebar counts, then the rest. Only a
// lasting refusal has the color of a warning, because any other refusal may have ended.
func (v *Screen) showRefusals() {
	var lasting []admin.Refusal
	for _, f := range v.health.Fetches {
		if f.Refusal != nil && !f.Stuck() {
			lasting = append(lasting, *f.Refusal)
		}
	}

	recent := slices.DeleteFunc(slices.Clone(v.health.Refusals), v.precededCreation)
	all := distinct(slices.Concat(lasting, moveFirst(recent, v.env.State.IsUnseen)))
	if len(all) == 0 {
		v.refusals.hide()
		return
	}

	var lines []line
	for i, r := range all[:min(len(all), maxRows)] {
		colors := []fyne.ThemeColorName{style.ColorMuted, style.ColorMuted}
		link := shell.Link{To: shell.ToRefusals}
		switch {
		case i < len(lasting):
			colors = []fyne.ThemeColorName{theme.ColorNameForeground, theme.ColorNameWarning}
			link = shell.Link{To: shell.ToLastingRefusals, Stream: refusedStream(r), Key: r.Key}
		case v.env.State.IsUnseen(r):
			colors[0] = theme.ColorNameForeground
		}

		stream := format.FullName(refusedStream(r))
		if r.Stream == "" {
			stream = "–"
		}
		headline := render.Line(refusal.Explain(r).Title, 2*format.MaxLineLen)

		lines = append(lines, line{
			cells:  []string{headline, string(r.Code), render.Line(stream, format.MaxLineLen), v.refusedName(r), format.Ago(r.Last, v.env.Now())},
			colors: colors,
			link:   link,
		})
	}
	v.refusals.show(lines, "")
	v.refusals.note.Set(moreNote(len(all)))
}

// refusedName returns the name of a client or else its address. The card has no room for both.
func (v *Screen) refusedName(r admin.Refusal) string {
	if r.Key != "" {
		return v.env.DeviceName(r.Key)
	}
	if addr, err := netip.ParseAddr(r.Client); err == nil && addr.IsLoopback() {
		return cmp.Or(v.env.RelayName, r.Client)
	}
	return r.Client
}

// distinct keeps the first refusal of each code, stream and device.
func distinct(list []admin.Refusal) []admin.Refusal {
	seen := make(map[[4]string]bool)
	return slices.DeleteFunc(list, func(r admin.Refusal) bool {
		id := [...]string{string(r.Code), r.Space, r.Stream, cmp.Or(r.Key, r.Client)}
		repeated := seen[id]
		seen[id] = true
		return repeated
	})
}

// precededCreation reports whether r is a read of a stream that has been created since. Every new
// folder and app causes such a refusal.
func (v *Screen) precededCreation(r admin.Refusal) bool {
	if r.Code != protocol.StreamNotFound {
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
