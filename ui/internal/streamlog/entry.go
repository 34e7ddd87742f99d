package streamlog

import (
	"fmt"

	"hearth/internal/browse"
	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// chainTab is the title of the tab with an event's causes and effects.
const chainTab = "Chain"

// entry is a record without its data, but with bounded views of it.
type entry struct {
	browse.Record
	views []entryView // best first
}

// entryView is one tab of the pane.
type entryView struct {
	render.View
	title  string
	size   int  // of the complete data
	stored bool // Save writes the stored bytes instead of the content
}

// newEntry formats a record. It parses the record, so call it in the background.
func newEntry(r browse.Record, kind console.Kind) entry {
	var views []entryView
	add := func(title string, view render.View, data []byte, stored bool) {
		views = append(views, entryView{View: view, title: title, size: len(data), stored: stored})
	}

	switch {
	case kind == console.KindEvents && r.State != browse.Unreadable:
		add("Event", formats(r.Content)[0], r.Content, false)
		add("Envelope", formats(r.Data)[0], r.Data, true)
		add(chainTab, render.View{Kind: render.KindJSON}, r.Data, true)
	case r.State == browse.Decrypted:
		for _, view := range formats(r.Content) {
			add(string(view.Kind), view, r.Content, false)
		}
		add("Stored", hexView(r.Data), r.Data, true)
	default:
		for _, view := range formats(r.Data) {
			add(string(view.Kind), view, r.Data, true)
		}
	}

	r.Data, r.Content = nil, nil
	return entry{Record: r, views: views}
}

// formats returns data in each format that fits, best first.
func formats(data []byte) []render.View { return append(render.Views(data), hexView(data)) }

func hexView(data []byte) render.View {
	return render.View{Kind: shell.KindHex, Text: string(data[:min(len(data), dumpLimit)]), Cut: len(data) > dumpLimit}
}

func (v entryView) sizeLabel() string {
	switch {
	case v.size == 0:
		return "empty"
	case v.Cut:
		return "preview of " + format.ByteSize(uint64(v.size))
	default:
		return format.Plural(v.size, "byte", "bytes")
	}
}

func batchLabel(first, last uint64) string {
	if first == last {
		return "single-entry batch"
	}
	return fmt.Sprintf("batch %s–%s", format.Number(first), format.Number(last))
}
