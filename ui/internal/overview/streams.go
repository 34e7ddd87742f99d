package overview

import (
	"cmp"
	"context"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// pausePerPage is the time between two listings of the streams, for each full page of them.
	pausePerPage = 3 * time.Second

	// shortLinkLen is the number of hexadecimal digits shown of a link, as in the list of entries.
	shortLinkLen = 8
)

var streamColumns = widgets.Columns{MinFlexWidth: 72, List: []widgets.Column{
	{Title: "Name", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Head", Width: 56, Grow: 0.15, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Chain link", Width: 66, Style: fyne.TextStyle{Monospace: true}, Color: style.ColorMuted, HidePriority: 2},
	{Title: "Last write", Width: 78, Grow: 0.1, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 1},
}}

// listing is the result of listing all streams. It is immutable.
type listing struct {
	count  int            // without Hearth's own streams
	latest []admin.Stream // the streams of apps and folders that were written last
	next   time.Time      // earliest time of the next listing
	behind bool           // only latest has been read again since
}

// LoadHeads implements shell.HeadLoader. It also loads the Streams screen, whose list it uses.
func (v *Screen) LoadHeads(ctx context.Context) (func(), error) {
	show, err := v.loadStreams(ctx)
	return func() {
		show()
		v.headsLoaded = true
	}, err
}

// loadStreams lists the streams, but less often the more there are. In between, it reads only
// the displayed streams.
func (v *Screen) loadStreams(ctx context.Context) (func(), error) {
	if last := v.listing.Load(); v.env.Now().Before(last.next) {
		updated, err := v.reread(ctx, *last)
		if err == nil { // otherwise a stream may be gone
			return func() { v.listing.Store(&updated) }, nil
		}
	}

	show, err := v.streams.LoadList(ctx)
	return func() {
		show()
		all := v.streams.All
		pause := time.Duration(len(all)/shell.StreamPageSize) * pausePerPage
		v.listing.Store(&listing{count: countStreams(all), latest: latestStreams(v.streams.Listed()), next: v.env.Now().Add(pause)})
	}, err
}

// reread returns l with the current heads.
func (v *Screen) reread(ctx context.Context, l listing) (listing, error) {
	l.behind = true
	l.latest = slices.Clone(l.latest)
	for i, old := range l.latest {
		s, err := v.env.Owner.Stream(ctx, old.StreamRef)
		if err != nil {
			return listing{}, err
		}
		l.latest[i] = s
	}
	return l, nil
}

// isOwn reports whether Hearth itself writes s.
func isOwn(s *admin.Stream) bool {
	return s.Name == admin.RelayStream || s.Name == admin.RecoveryStream
}

// countStreams counts the streams of apps and folders.
func countStreams(all []admin.Stream) int {
	n := 0
	for i := range all {
		if !isOwn(&all[i]) {
			n++
		}
	}
	return n
}

// latestStreams returns the streams of apps and folders that were written last. It keeps the
// order of all, so that rows do not change places with every write.
func latestStreams(all []admin.Stream) []admin.Stream {
	var indexes []int
	for i := range all {
		if !isOwn(&all[i]) {
			indexes = append(indexes, i)
		}
	}

	slices.SortFunc(indexes, func(a, b int) int { return cmp.Or(all[b].WrittenAt.Compare(all[a].WrittenAt), a-b) })
	indexes = indexes[:min(len(indexes), maxRows)]
	slices.Sort(indexes)

	latest := make([]admin.Stream, len(indexes))
	for i, index := range indexes {
		latest[i] = all[index]
	}
	return latest
}

func (v *Screen) showStreams() {
	l := v.listing.Load()
	var lines []line
	for _, s := range l.latest {
		lines = append(lines, line{
			cells: []string{
				format.FullName(s.StreamRef), format.Number(s.Head), format.Shorten(s.Link, shortLinkLen), format.Ago(s.WrittenAt, v.env.Now()),
			},
			link: shell.Link{To: shell.ToStream, Stream: s.StreamRef},
		})
	}

	switch {
	case l.count == 0:
		v.heads.hide()
	case len(lines) == 0:
		v.heads.collapse(format.Number(l.count) + " hidden")
	default:
		v.heads.show(lines, "")
		v.heads.note.Set(moreNote(l.count))
	}
}
