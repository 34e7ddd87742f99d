package streams

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// entryPane shows the content of an entry.
type entryPane struct {
	*widgets.ItemPane
	env       *shell.Env
	pager     *shell.Pager[console.Entry]
	stream    console.Stream // snapshot from when the entry was opened
	position  uint64         // 0 for none
	entry     console.Entry  // zero if not cached
	text      entryText
	preferred render.Kind // the format that the user selected last

	info     *widgets.Label
	tabs     []*widgets.Tab // in the order of text.kinds
	tabLine  *fyne.Container
	lines    *widgets.RowList
	save     *shell.SaveButton
	onToggle func() // called when the pane opens or closes
}

func newEntryPane(env *shell.Env, onToggle func()) *entryPane {
	p := &entryPane{env: env, onToggle: onToggle, info: widgets.Caption(""), tabLine: widgets.HBox(2)}
	p.info.Truncate = true
	p.text.kind = shell.KindHex
	p.lines = widgets.NewRowList(&entryTextColumns, 17, &p.text)
	p.lines.HideSeparators = true
	p.lines.Resized = func(size fyne.Size) { p.text.setWidth(charsIn(size.Width - 2*style.Gap)) }

	copyText := widgets.NewCopyButton("", p.text.clipboardText)
	p.save = shell.NewSaveButton(env, func() shell.SaveTarget {
		return shell.SaveTarget{
			Ref:      p.stream.StreamRef,
			Position: p.position,
			Name:     shell.FileName(p.stream.Name, p.position, p.text.kinds()[0]),
		}
	}, p.info.Set, func(message string) { p.ShowError(message) })
	header := widgets.VBox(2, p.info, widgets.Padded(widgets.HBoxLeft(p.tabLine), -style.SmallGap, 2))
	p.ItemPane = widgets.NewItemPane(header, p.lines.Content(), p.close, copyText.Button, p.save.Button)
	return p
}

// charsIn returns the number of monospace characters that fit in width.
func charsIn(width float32) int {
	size := fyne.CurrentApp().Settings().Theme().Size(theme.SizeNameCaptionText) + 1
	return int(width / fyne.MeasureText("0", size, fyne.TextStyle{Monospace: true}).Width)
}

func (p *entryPane) open(pager *shell.Pager[console.Entry], stream console.Stream, position uint64) {
	if p.pager == pager && p.position == position {
		return
	}
	p.pager, p.stream, p.position = pager, stream, position
	p.entry, _ = pager.Cached(position)
	current := func() bool { return p.pager == pager && p.position == position }
	p.env.RunAsync(func(ctx context.Context) (func(), error) {
		data, err := p.env.Console.EntryData(ctx, pager.Ref, position)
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
			p.Name.Set(fmt.Sprintf("Cannot load entry %s: %v", format.Number(position), err))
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
	p.ShowError("")
	p.setTabs(kinds)
	p.Content.Show()
	p.showAs(kind)
	p.onToggle()
}

// setTabs creates a tab for each format. Unchanged tabs are reused to preserve focus.
func (p *entryPane) setTabs(kinds []render.Kind) {
	if slices.EqualFunc(p.tabs, kinds, func(t *widgets.Tab, k render.Kind) bool { return t.Title.Text == string(k) }) {
		return
	}
	p.tabs = nil
	p.tabLine.RemoveAll()
	for _, k := range kinds {
		t := widgets.NewTab(string(k), func() {
			p.preferred = k
			p.showAs(k)
		})
		p.tabs = append(p.tabs, t)
		p.tabLine.Add(t.Clickable)
	}
}

func (p *entryPane) showAs(kind render.Kind) {
	p.text.setKind(kind)
	p.Name.Set(entryTitle(p.position, p.text.size, p.text.truncated()))
	for i, k := range p.text.kinds() {
		p.tabs[i].SetSelected(k == kind)
	}
	p.refreshTimes()
	p.lines.ScrollToTop()
	p.lines.Refresh()
}

func (p *entryPane) close() {
	p.pager, p.position = nil, 0
	p.text = entryText{kind: shell.KindHex, width: p.text.width}
	p.Content.Hide()
	p.onToggle()
}

func (p *entryPane) refreshTimes() {
	if p.position == 0 {
		return
	}
	var parts []string
	if p.entry.Position == p.position {
		parts = append(parts, format.Timestamp(p.entry.WrittenAt, p.env.Now()))
		if first, last, ok := batchAround(p.pager, p.position); ok {
			parts = append(parts, batchLabel(first, last))
		}
		parts = append(parts, cmp.Or(p.env.DeviceName(p.entry.Writer), "no key"))
	}
	p.info.Set(strings.Join(parts, " · "))
}

// batchAround returns the bounds of the batch that contains position, if the whole batch
// is cached.
func batchAround(p *shell.Pager[console.Entry], position uint64) (first, last uint64, ok bool) {
	for last = position; ; last++ {
		e, cached := p.Cached(last)
		if !cached {
			return 0, 0, false
		}
		if e.EndsBatch {
			break
		}
	}
	for first = position; first > 1; first-- {
		e, cached := p.Cached(first - 1)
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
	return fmt.Sprintf("batch %s–%s", format.Number(first), format.Number(last))
}

// entryTitle formats an entry's position and size.
func entryTitle(position uint64, size int, truncated bool) string {
	title := "Entry " + format.Number(position) + " · "
	switch {
	case size == 0:
		return title + "empty"
	case truncated:
		return title + "preview of " + format.ByteSize(uint64(size))
	default:
		return title + format.Plural(size, "byte", "bytes")
	}
}
