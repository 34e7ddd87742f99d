package ui

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/relay/console/render"
)

// entryPane shows the content of an entry.
type entryPane struct {
	*itemPane
	env       *env
	pager     *pager[console.Entry]
	stream    console.Stream // snapshot from when the entry was opened
	position  uint64         // 0 for none
	entry     console.Entry  // zero if not cached
	text      entryText
	preferred render.Kind // the format that the user selected last

	info     *label
	tabs     []*tab // in the order of text.kinds
	tabLine  *fyne.Container
	lines    *rowList
	save     *saveButton
	onToggle func() // called when the pane opens or closes
}

func newEntryPane(s *env, onToggle func()) *entryPane {
	p := &entryPane{env: s, onToggle: onToggle, info: caption(""), tabLine: hBox(2)}
	p.info.truncate = true
	p.text.kind = kindHex
	p.lines = newRowList(&entryTextColumns, 17, &p.text)
	p.lines.HideSeparators = true
	p.lines.resized = func(size fyne.Size) { p.text.setWidth(charsIn(size.Width - 2*gap)) }

	copyText := newCopyButton("", p.text.clipboardText)
	p.save = newSaveButton(s, func() saveTarget {
		return saveTarget{p.stream.StreamRef, p.position, fileName(p.stream.Name, p.position, p.text.kinds()[0])}
	}, p.info.set, func(message string) { p.showError(message) })
	header := vBox(2, p.info, padded(hBoxLeft(p.tabLine), -smallGap, 2))
	p.itemPane = newItemPane(header, p.lines.content(), p.close, copyText.Button, p.save.Button)
	return p
}

// charsIn returns the number of monospace characters that fit in width.
func charsIn(width float32) int {
	size := fyne.CurrentApp().Settings().Theme().Size(theme.SizeNameCaptionText) + 1
	return int(width / fyne.MeasureText("0", size, fyne.TextStyle{Monospace: true}).Width)
}

func (p *entryPane) open(pager *pager[console.Entry], stream console.Stream, position uint64) {
	if p.pager == pager && p.position == position {
		return
	}
	p.pager, p.stream, p.position = pager, stream, position
	p.entry, _ = pager.cached(position)
	current := func() bool { return p.pager == pager && p.position == position }
	p.env.runAsync(func(ctx context.Context) (func(), error) {
		data, err := p.env.console.EntryData(ctx, pager.ref, position)
		if err != nil {
			return nil, err
		}
		size, views := len(data), render.Views(data)
		data = slices.Clone(data[:min(size, dumpLimit)]) // release the rest
		return func() {
			if current() {
				p.show(size, data, views)
			}
		}, nil
	}, func(err error) {
		if current() {
			p.show(0, nil, nil)
			p.name.set(fmt.Sprintf("Cannot load entry %s: %v", number(position), err))
		}
	})
}

func (p *entryPane) show(size int, data []byte, views []render.View) {
	p.text.size, p.text.data, p.text.views = size, data, views
	kinds := p.text.kinds()
	kind := kinds[0]
	if slices.Contains(kinds, p.preferred) {
		kind = p.preferred
	}
	p.showError("")
	p.setTabs(kinds)
	p.content.Show()
	p.showAs(kind)
	p.onToggle()
}

// setTabs creates a tab for each format. Unchanged tabs are reused to preserve focus.
func (p *entryPane) setTabs(kinds []render.Kind) {
	if slices.EqualFunc(p.tabs, kinds, func(t *tab, k render.Kind) bool { return t.title.text == string(k) }) {
		return
	}
	p.tabs = nil
	p.tabLine.RemoveAll()
	for _, k := range kinds {
		t := newTab(string(k), func() {
			p.preferred = k
			p.showAs(k)
		})
		p.tabs = append(p.tabs, t)
		p.tabLine.Add(t.clickable)
	}
}

func (p *entryPane) showAs(kind render.Kind) {
	p.text.setKind(kind)
	p.name.set(entryTitle(p.position, p.text.size, p.text.truncated()))
	for i, k := range p.text.kinds() {
		p.tabs[i].setSelected(k == kind)
	}
	p.refreshTimes()
	p.lines.ScrollToTop()
	p.lines.Refresh()
}

func (p *entryPane) close() {
	p.pager, p.position = nil, 0
	p.text = entryText{kind: kindHex, width: p.text.width}
	p.content.Hide()
	p.onToggle()
}

func (p *entryPane) refreshTimes() {
	if p.position == 0 {
		return
	}
	var parts []string
	if p.entry.Position == p.position {
		parts = append(parts, timestamp(p.entry.WrittenAt, p.env.now()))
		if first, last, ok := batchAround(p.pager, p.position); ok {
			parts = append(parts, batchLabel(first, last))
		}
		parts = append(parts, writtenBy(p.entry))
	}
	p.info.set(strings.Join(parts, " · "))
}

func writtenBy(e console.Entry) string {
	if e.Writer == "" {
		return "no key"
	}
	return "key " + e.Writer
}

// batchAround returns the bounds of the batch that contains position, if the whole batch is cached.
func batchAround(p *pager[console.Entry], position uint64) (first, last uint64, ok bool) {
	for last = position; ; last++ {
		e, cached := p.cached(last)
		if !cached {
			return 0, 0, false
		}
		if e.EndsBatch {
			break
		}
	}
	for first = position; first > 1; first-- {
		e, cached := p.cached(first - 1)
		if !cached {
			return 0, 0, false
		}
		if e.EndsBatch {
			break
		}
	}
	return first, last, true
}

func batchLabel(first, last uint64) string {
	if first == last {
		return "single-entry batch"
	}
	return fmt.Sprintf("batch %s–%s", number(first), number(last))
}

// entryTitle formats an entry's position and size.
func entryTitle(position uint64, size int, truncated bool) string {
	title := "Entry " + number(position) + " · "
	switch {
	case size == 0:
		return title + "empty"
	case truncated:
		return title + "preview of " + byteSize(uint64(size))
	default:
		return title + plural(size, "byte", "bytes")
	}
}
