package streamlog

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxQuickSearch is the size in bytes of the largest entry that waits for its matches, for about 10 ms.
const maxQuickSearch = 1 << 20

// pane shows the selected entry or event.
type pane struct {
	env       *shell.Env
	reader    *browse.Reader
	stream    admin.Stream
	position  uint64 // of the selection; 0 for none
	job       *shell.Job
	entry     entry // the previous selection while job runs
	view      entryView
	preferred string // the tab that the user chose last
	search    string // whose matches the entry marks

	name, size, info *widgets.Label
	link             *widgets.Label
	linkLine         *fyne.Container
	message          *widgets.Paragraph
	tabTitles        []string
	tabs             []*widgets.Tab
	tabLine, top     *fyne.Container
	save             *shell.SaveButton
	text             *textView
	matchCount       *widgets.Label
	nextMatch        *widgets.Clickable
	chain            *chainView
	content          *fyne.Container
}

// newPane returns a closed pane. It calls goTo to open a related event.
func newPane(env *shell.Env, goTo func(admin.Event), onMenu textMenuFunc, onClose func()) *pane {
	p := &pane{
		env:     env,
		name:    widgets.Bold(""),
		size:    widgets.Caption(""),
		info:    widgets.Caption(""),
		link:    widgets.Caption(""),
		message: widgets.NewMessage(theme.ColorNameError),
		tabLine: widgets.HBox(2),
		text:    newTextView(onMenu),
	}
	p.matchCount = widgets.Caption("")
	p.matchCount.Color = theme.ColorNamePrimary
	p.nextMatch = widgets.NewClickable(widgets.Padded(p.matchCount, 4, 0), func() { p.stepMatch(1) })
	p.chain = newChainView(env, goTo, p.setChainTitle)
	p.save = shell.NewSaveButton(env, p.saveTarget, p.showMessage)
	closeButton := widgets.NewIconButton("", theme.CancelIcon(), onClose)
	closeButton.Importance = widget.LowImportance

	p.link.Truncate = true
	copyLink := widgets.NewCopyButton("", func() string { return p.entry.Link })
	p.linkLine = widgets.NewContainer(widgets.FixedHeight(lineHeight), widgets.HBoxGrow(0, 1, p.size, p.link, copyLink.Button))

	tools := widgets.HBox(0, p.tabLine, widgets.NewCopyButton("", p.clipboardText).Button, p.save.Button, closeButton)
	lines := widgets.VBox(0, widgets.Bar(tools, p.name, p.info), widgets.HBoxGrow(0, 0, p.linkLine, p.nextMatch), p.message)
	p.top = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(lines, style.Gap, 3))
	body := container.NewStack(p.text.content(), widgets.Padded(p.chain.content, style.SmallGap, 0))
	p.content = widgets.HeaderBody(p.top, body)
	p.content.Hide()
	return p
}

// open loads and shows the entry at a position, and then calls onShown. It marks the matches of a
// search, and scrolls to the first.
func (p *pane) open(reader *browse.Reader, s admin.Stream, position uint64, search string, onShown func()) {
	p.job.Cancel()
	p.reader = reader
	p.stream = s
	p.position = position

	p.job = p.env.StartJob(func(ctx context.Context) (func(), error) {
		record, err := reader.Record(ctx, position)
		if err != nil {
			return nil, err
		}

		marked := search
		if len(record.Content) > maxQuickSearch {
			marked = ""
		}

		e := newEntry(record, s.Kind, marked)
		return func() {
			p.search = search
			p.show(e, "")
			onShown()
			p.stepMatch(0) // the pane has its size now
			if marked != search {
				p.markLater()
			}
		}, nil
	}, func(err error) {
		p.show(entry{Position: position}, format.Error(fmt.Errorf("cannot load the entry: %w", err)))
		onShown()
	})
}

// markLater searches the shown entry in the background, and then shows it again with its matches.
func (p *pane) markLater() {
	record := p.entry.Record
	kind := p.stream.Kind
	search := p.search
	p.job = p.env.StartJob(func(context.Context) (func(), error) {
		e := newEntry(record, kind, search)
		return func() {
			if p.search == search {
				p.show(e, "")
				p.stepMatch(0)
			}
		}, nil
	}, func(err error) { p.showMessage(format.Error(err), theme.ColorNameError) })
}

func (p *pane) close() {
	if p.content.Visible() {
		widgets.UnfocusWithin(p.content)
	}

	p.job.Cancel()
	p.reader = nil
	p.position = 0
	p.search = ""
	p.entry = entry{}
	p.setTabs(nil)
	p.showView(entryView{})
	p.chain.setEvent(p.stream.StreamRef, 0)
	p.content.Hide()
}

func (p *pane) show(e entry, failure string) {
	p.entry = e
	noun := "Entry "
	if p.stream.Kind == admin.KindEvents {
		noun = "Event "
	}
	p.name.Set(noun + format.Number(e.Position))
	p.link.Set(" · chain link " + e.Link)
	p.linkLine.Hidden = len(e.views) == 0

	var titles []string
	var selected entryView
	for i, view := range e.views {
		titles = append(titles, view.title)
		if i == 0 || view.title == p.preferred {
			selected = view
		}
	}
	p.setTabs(titles)
	if slices.Contains(titles, chainTab) {
		p.chain.setEvent(p.stream.StreamRef, e.Position)
	}

	p.content.Show()
	p.showView(selected)
	p.showMessage(failure, theme.ColorNameError)
}

// setTabs creates the tabs. Unchanged tabs are reused, so that they keep the focus.
func (p *pane) setTabs(titles []string) {
	if slices.Equal(titles, p.tabTitles) {
		return
	}

	widgets.UnfocusWithin(p.tabLine)
	p.tabTitles = titles
	p.tabs = nil
	p.tabLine.RemoveAll()
	for i, title := range titles {
		tab := widgets.NewTab(title, func() {
			p.preferred = title
			p.showView(p.entry.views[i])
			p.stepMatch(0)
		})
		p.tabs = append(p.tabs, tab)
		p.tabLine.Add(tab.Clickable)
	}
}

func (p *pane) setChainTitle(title string) {
	if i := slices.Index(p.tabTitles, chainTab); i >= 0 {
		p.tabs[i].Title.Set(title)
		p.top.Refresh()
	}
}

func (p *pane) showView(view entryView) {
	p.view = view
	for i, tab := range p.tabs {
		tab.SetSelected(p.tabTitles[i] == view.title)
	}
	p.size.Set(view.sizeLabel())

	p.text.Hidden = view.title == chainTab
	p.text.show(view)
	p.chain.content.Hidden = view.title != chainTab
	p.chain.content.Refresh()
	p.showMatchCount()
}

// stepMatch scrolls to the next match for 1, the previous match for -1, or the current match for 0.
func (p *pane) stepMatch(step int) {
	p.text.stepMatch(step)
	p.showMatchCount()
}

func (p *pane) showMatchCount() {
	count := format.Number(len(p.text.Matches))
	if p.text.More {
		count += "+"
	}

	p.nextMatch.Hidden = len(p.text.Matches) == 0
	p.matchCount.Set(fmt.Sprintf("Match %s of %s (F3)", format.Number(p.text.match+1), count))
	p.top.Refresh()
}

// dropMatches removes the marks of a search that has ended. The text keeps its place.
func (p *pane) dropMatches() {
	p.search = ""
	for i := range p.entry.views {
		p.entry.views[i].display.Matches = nil
	}

	p.text.Matches = nil
	p.text.Refresh()
	p.showMatchCount()
}

func (p *pane) showMessage(text string, color fyne.ThemeColorName) {
	p.message.SetColored(text, color)
	p.message.SetOrHide(text)
	p.top.Refresh()
	widgets.Relayout(p.content)
}

// describe says who wrote the entry, when, and in which batch of l.
func (p *pane) describe(l *listing) {
	e := p.entry
	if len(e.views) == 0 {
		p.info.Set("")
		return
	}

	parts := []string{writerName(p.env, e.Record), format.Timestamp(e.Time, p.env.Now())}
	if p.stream.Kind != admin.KindEvents {
		parts = append(parts, "epoch "+format.Number(e.Epoch))
		if first, last, ok := l.batch(e.Position); ok {
			parts = append(parts, batchLabel(first, last))
		}
	}
	if text := strings.Join(parts, " · "); text != p.info.Text {
		p.info.Set(text)
		p.top.Refresh()
	}
}

func (p *pane) clipboardText() string { return p.view.copiedText() }

// saveTarget returns the complete data of the current tab.
func (p *pane) saveTarget() shell.SaveTarget {
	reader := p.reader
	position := p.entry.Position
	stored := p.view.stored

	kind := shell.KindHex
	if i := slices.IndexFunc(p.entry.views, func(v entryView) bool { return v.stored == stored }); i >= 0 {
		kind = p.entry.views[i].Kind
	}
	if p.stream.Kind == admin.KindEvents {
		kind = render.KindJSON
	}

	return shell.SaveTarget{
		Name: shell.FileName(p.stream.Name, position, kind),
		Read: func(ctx context.Context) ([]byte, error) {
			r, err := reader.Record(ctx, position)
			if stored {
				return r.Data, err
			}
			return r.Content, err
		},
	}
}
