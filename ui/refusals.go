package ui

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// pageSize is the number of refusals that "Show more" adds.
const pageSize = 50

// refusalsScreen lists refused requests with explanations.
type refusalsScreen struct {
	env    *env
	all    []console.Refusal // newest first
	shown  []console.Refusal
	limit  int       // maximum number of visible rows
	seen   time.Time // refusals up to this time are marked as seen
	loaded bool

	// onUnseenChange receives the number of unseen refusals.
	onUnseenChange func(int)

	navigate  func(link)
	filter    *refusalFilter
	summary   *label
	mark      *widget.Button
	rows      []*refusalRow // reused; visible rows come first
	lines     *fyne.Container
	more      *widget.Button
	listView  fyne.CanvasObject
	emptyView fyne.CanvasObject
	body      *fyne.Container
}

func newRefusals(s *env, navigate func(link), onUnseenChange func(int)) *refusalsScreen {
	v := &refusalsScreen{env: s, navigate: navigate, limit: pageSize, onUnseenChange: onUnseenChange, summary: newLabel("", colorMuted)}
	v.filter = newRefusalFilter(func() { v.limit = pageSize; v.applyFilter() })
	v.mark = newButton("Mark all as seen", v.markSeen)
	v.mark.Disable()
	v.more = newButton("Show more", func() { v.limit += pageSize; v.applyFilter() })
	v.more.Hide()
	v.lines = vBox(0)
	list := scrolled(container.NewVBox(card(v.lines), v.more))
	line := append([]fyne.CanvasObject{v.mark, list}, v.filter.controls()...)
	v.listView = newContainer(filterBarLayout{}, append(line, newContainer(fixedHeight(v.mark.MinSize().Height), v.summary))...)
	v.emptyView = container.NewVBox(card(emptyState("No refused requests",
		newParagraph("Requests refused since Hearth started appear here, with the reason and what to do.", colorMuted),
	)))
	v.body = container.NewStack(container.NewVBox(newLabel("Loading refusals…", colorMuted)))
	return v
}

func (v *refusalsScreen) title() string               { return "Refusals" }
func (v *refusalsScreen) content() fyne.CanvasObject  { return v.body }
func (v *refusalsScreen) filterField() fyne.Focusable { return v.filter.text }
func (v *refusalsScreen) needsPolling() bool          { return false }

func (v *refusalsScreen) load(ctx context.Context) (func(), error) {
	all, err := v.env.console.Refusals(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list refusals: %w", err)
	}
	return func() { v.show(all) }, nil
}

func (v *refusalsScreen) show(all []console.Refusal) {
	if v.loaded && slices.Equal(v.all, all) {
		return
	}
	v.all, v.loaded = all, true
	v.filter.setOptions(all)
	v.applyFilter()
	content := v.listView
	if len(all) == 0 {
		content = v.emptyView
	}
	swap(v.body, content)
}

// unseen counts the refusals that occurred or recurred since all were marked as seen.
func (v *refusalsScreen) unseen() int {
	n := 0
	for _, r := range v.all {
		if r.Last.After(v.seen) {
			n++
		}
	}
	return n
}

func (v *refusalsScreen) markSeen() {
	for _, r := range v.all {
		if r.Last.After(v.seen) {
			v.seen = r.Last
		}
	}
	v.applyFilter()
}

func (v *refusalsScreen) applyFilter() {
	v.shown = v.shown[:0]
	for _, r := range v.all {
		if v.filter.matches(r) {
			v.shown = append(v.shown, r)
		}
	}
	v.summary.set("")
	if v.filter.active() {
		v.summary.set(fmt.Sprintf("%s of %s", number(len(v.shown)), number(len(v.all))))
	}
	unseen := v.unseen()
	if unseen > 0 {
		v.mark.Enable()
	} else {
		v.mark.Disable()
	}
	v.onUnseenChange(unseen)
	v.render()
}

func (v *refusalsScreen) render() {
	n := v.visibleRows()
	for len(v.rows) < n {
		v.rows = append(v.rows, newRefusalRow(v.navigate))
	}
	objects := make([]fyne.CanvasObject, 0, 2*n)
	for i, row := range v.rows[:n] {
		if i > 0 {
			objects = append(objects, widget.NewSeparator())
		}
		row.set(v.shown[i], v.shown[i].Last.After(v.seen), v.env.now())
		objects = append(objects, row.content)
	}
	if n == 0 {
		objects = append(objects, padded(newLabel("No refusals match the filter.", colorMuted), gap, gap))
	}
	v.lines.Objects = objects
	if n < len(v.shown) {
		v.more.Show()
	} else {
		v.more.Hide()
	}
	v.body.Refresh()
}

func (v *refusalsScreen) visibleRows() int { return min(len(v.shown), v.limit) }

func (v *refusalsScreen) refreshTimes() {
	for _, row := range v.rows[:v.visibleRows()] {
		row.refreshTimes(v.env.now())
	}
}
