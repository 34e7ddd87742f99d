package network

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Announcements are untrusted, so the list is bounded.
const (
	maxFoundRelays = 64
	maxRelayURLs   = 6 // IPv4 and IPv6 on three networks

)

// foundList shows the discovered relays.
type foundList struct {
	now     func() time.Time
	last    []admin.FoundRelay
	loaded  bool
	rows    []*foundRow
	content *fyne.Container
}

func newFoundList(now func() time.Time) *foundList {
	return &foundList{now: now, content: widgets.VBox(0)}
}

// show updates the list and reports whether it was rebuilt. If only the times changed, rows
// are reused to preserve focus.
func (l *foundList) show(found []admin.FoundRelay) bool {
	found = sortRelays(found, l.last)
	same := l.loaded && slices.EqualFunc(l.last, found, sameRelay)
	l.last, l.loaded = found, true
	if same {
		for i, row := range l.rows {
			row.relay = found[i]
		}
		l.refreshTimes()
		return false
	}
	l.rows, l.content.Objects = nil, nil
	for i, r := range found[:min(len(found), maxFoundRelays)] {
		if i > 0 {
			l.content.Add(widget.NewSeparator())
		}
		row := newFoundRow(r)
		l.rows = append(l.rows, row)
		l.content.Add(row.content)
	}
	switch more := len(found) - maxFoundRelays; {
	case more > 0:
		l.content.Add(widget.NewSeparator())
		l.content.Add(widgets.Padded(widgets.Caption(fmt.Sprintf("and %s more", format.Number(more))), style.Gap, 10))
	case len(found) == 0:
		l.content.Add(widgets.Padded(widgets.NewParagraph(
			"No relays found. Other computers appear here when they run Hearth with sharing on.",
			style.ColorMuted,
		), style.Gap, 10))
	}
	l.refreshTimes()
	return true
}

func (l *foundList) refreshTimes() {
	for _, row := range l.rows {
		row.refreshTimes(l.now())
	}
}

// sortRelays puts this relay first, so that it is always listed. The relays in shown keep their order,
// so that no row moves under the pointer. New relays follow, and the stale ones among them come last.
func sortRelays(found, shown []admin.FoundRelay) []admin.FoundRelay {
	places := make(map[string]int)
	for i, r := range shown {
		places[r.Name] = i + 1
	}

	rank := func(r admin.FoundRelay) int {
		switch {
		case r.Self:
			return 0
		case places[r.Name] > 0:
			return places[r.Name]
		case r.Stale:
			return len(shown) + 2
		default:
			return len(shown) + 1
		}
	}
	return slices.SortedStableFunc(slices.Values(found), func(a, b admin.FoundRelay) int { return rank(a) - rank(b) })
}

// sameRelay reports whether a and b are equal except for SeenAt.
func sameRelay(a, b admin.FoundRelay) bool {
	a.SeenAt = b.SeenAt
	return reflect.DeepEqual(a, b)
}

// foundRow is one relay with its addresses.
type foundRow struct {
	relay   admin.FoundRelay
	info    *widgets.Label
	content fyne.CanvasObject
}

func newFoundRow(r admin.FoundRelay) *foundRow {
	row := &foundRow{relay: r, info: widgets.Caption("")}
	row.info.Truncate = true
	name := widgets.Bold(format.ShortenMiddle(r.Name, format.MaxNameLen))
	name.Truncate, name.TruncateMiddle = true, true
	title := []fyne.CanvasObject{name}
	if r.Stale {
		title = append(title, widgets.Chip(warningCaption("not responding"), theme.ColorNameBackground))
	}
	if r.Self {
		title = append(title, widgets.Chip(widgets.Caption("this relay"), theme.ColorNameBackground))
	}
	lines := widgets.VBox(2, widgets.HBoxGrow(style.SmallGap, 0, title...), row.info)
	for _, url := range r.URLs[:min(len(r.URLs), maxRelayURLs)] {
		lines.Add(addressRow(url, ""))
	}
	switch more := len(r.URLs) - maxRelayURLs; {
	case more > 0:
		lines.Add(widgets.Caption("and " + format.Plural(uint64(more), "more address", "more addresses")))
	case len(r.URLs) == 0:
		lines.Add(widgets.Caption("No address announced."))
	}
	row.content = widgets.Padded(lines, style.Gap, 10)
	return row
}

func warningCaption(text string) *widgets.Label {
	w := widgets.Caption(text)
	w.Color = theme.ColorNameWarning
	return w
}

func (r *foundRow) refreshTimes(now time.Time) {
	access := "key requirement unknown"
	switch r.relay.Key {
	case admin.KeyNeeded:
		access = "key required"
	case admin.KeyNotNeeded:
		access = "no key required"
	case admin.KeyNotTold:
	}
	parts := []string{format.ShortenMiddle(r.relay.Host, format.MaxNameLen), access}
	if r.relay.ID != "" {
		parts = append(parts, "id "+format.Shorten(r.relay.ID, 8))
	}
	seen := "seen "
	if r.relay.Stale {
		seen = "last seen "
	}
	r.info.Set(strings.Join(append(parts, seen+format.Ago(r.relay.SeenAt, now)), " · "))
}
