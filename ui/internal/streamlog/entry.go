package streamlog

import (
	"cmp"
	"encoding/hex"
	"fmt"

	"github.com/dustin/go-humanize"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// Titles of an event's tabs.
const (
	envelopeTab = "Envelope"
	chainTab    = "Chain" // its causes and effects
)

// entry is a record with bounded views of it.
type entry struct {
	browse.Record
	views []entryView // best first
}

// entryView is one tab of the pane.
type entryView struct {
	render.View
	display browse.Display // zero for a hex dump
	title   string
	data    []byte // complete
	stored  bool   // data is the stored bytes instead of the content
}

// newEntry formats a record, and marks the matches of a search. It parses the record, so call it in
// the background.
func newEntry(r browse.Record, kind admin.Kind, search string) entry {
	var views []entryView
	add := func(title string, view render.View, shown, data []byte, stored bool) {
		v := entryView{View: view, title: cmp.Or(title, string(view.Kind)), data: data, stored: stored}
		if view.Kind != shell.KindHex && title != chainTab {
			v.display = browse.NewDisplay(view, shown, search)
		}
		views = append(views, v)
	}

	content := r.WithJournalText().Content
	switch {
	case kind == admin.KindEvents && r.State != browse.Unreadable:
		add("Event", formats(content)[0], content, r.Content, false)
		add(envelopeTab, formats(r.Data)[0], r.Data, r.Data, true)
		add(chainTab, render.View{Kind: render.KindJSON}, nil, r.Data, true)
	case r.State == browse.Decrypted:
		for _, view := range append(render.Views(content), hexView(r.Content)) {
			add("", view, content, r.Content, false)
		}
		add("Stored", hexView(r.Data), nil, r.Data, true)
	default:
		for _, view := range append(render.Views(content), hexView(r.Data)) {
			add("", view, content, r.Data, true)
		}
	}
	return entry{Record: r, views: views}
}

// copiedText returns all of the data: text as it is, CBOR in diagnostic notation, or else hexadecimal.
func (v entryView) copiedText() string {
	switch {
	case v.Kind == render.KindJSON || v.Kind == render.KindText:
		return string(v.data)
	case v.Kind == render.KindCBOR && !v.Cut:
		return v.Text
	default:
		return hex.EncodeToString(v.data)
	}
}

// formats returns data in each format that fits, best first.
func formats(data []byte) []render.View { return append(render.Views(data), hexView(data)) }

func hexView(data []byte) render.View {
	return render.View{Kind: shell.KindHex, Text: string(data[:min(len(data), dumpLimit)]), Cut: len(data) > dumpLimit}
}

func (v entryView) sizeLabel() string {
	switch {
	case len(v.data) == 0:
		return "empty"
	case v.Cut:
		return "preview of " + humanize.Bytes(uint64(len(v.data)))
	default:
		return format.Plural(len(v.data), "byte", "bytes")
	}
}

func batchLabel(first, last uint64) string {
	if first == last {
		return "single-entry batch"
	}
	return fmt.Sprintf("batch %s–%s", format.Number(first), format.Number(last))
}
