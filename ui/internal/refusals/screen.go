// Package refusals implements the Refusals screen.
package refusals

import (
	"context"
	"fmt"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// pageSize is the number of refusals that "Show more" adds.
const pageSize = 50

// Screen lists refused requests with explanations.
type Screen struct {
	env    *shell.Env
	All    []admin.Refusal // newest first
	shown  []admin.Refusal
	limit  int // maximum number of visible rows
	loaded bool

	// onUnseenChange receives the number of unseen refusals.
	onUnseenChange func(int)

	navigate  func(shell.Link)
	filter    *refusalFilter
	summary   *widgets.Label
	mark      *widgets.Button
	rows      []*refusalRow // reused; visible rows come first
	lines     *fyne.Container
	more      *widgets.Button
	listView  fyne.CanvasObject
	emptyView fyne.CanvasObject
	body      *fyne.Container
}

// New returns the Refusals screen.
func New(env *shell.Env, navigate func(shell.Link), onUnseenChange func(int)) *Screen {
	v := &Screen{
		env:            env,
		navigate:       navigate,
		limit:          pageSize,
		onUnseenChange: onUnseenChange,
		summary:        widgets.NewLabel("", style.ColorMuted),
	}
	v.filter = newRefusalFilter(func() { v.limit = pageSize; v.applyFilter() })
	v.mark = widgets.NewButton("Mark all as seen", v.markSeen)
	v.mark.Disable()
	v.more = widgets.NewButton("Show more", func() { v.limit += pageSize; v.applyFilter() })
	v.more.Hide()
	v.lines = widgets.VBox(0)
	list := widgets.Scrolled(container.NewVBox(widgets.Card(v.lines), v.more))
	line := append([]fyne.CanvasObject{v.mark, list}, v.filter.controls()...)
	v.listView = widgets.NewContainer(
		filterBarLayout{},
		append(line, widgets.NewContainer(widgets.FixedHeight(v.mark.MinSize().Height), v.summary))...,
	)
	v.emptyView = container.NewVBox(widgets.Card(widgets.EmptyState(theme.WarningIcon(), "No refused requests",
		"Requests that reach the relay and are refused appear here, with the reason and what to do.",
		widgets.NewButton("Network settings", func() { navigate(shell.Link{To: shell.ToNetwork}) }),
	)))
	v.body = container.NewStack(widgets.Loading("refusals"))
	return v
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Refusals" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.body }

// FilterField returns the field that the filter shortcut focuses.
func (v *Screen) FilterField() fyne.Focusable { return v.filter.text }

// NeedsPolling implements shell.Screen.
func (v *Screen) NeedsPolling() bool { return false }

// Load implements shell.Screen. The window calls LoadRefusals on every screen, so only the names of the
// devices are left.
func (v *Screen) Load(context.Context) (func(), error) { return v.RefreshTimes, nil }

// LoadRefusals reads the refusals off the UI thread, and returns a function that displays them.
func (v *Screen) LoadRefusals(ctx context.Context) (func(), error) {
	all, err := v.env.Owner.Refusals(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list refusals: %w", err)
	}
	return func() { v.show(all) }, nil
}

func (v *Screen) show(all []admin.Refusal) {
	if v.loaded && slices.Equal(v.All, all) {
		return
	}
	v.All, v.loaded = all, true
	v.filter.setOptions(all)
	v.applyFilter()
	content := v.listView
	if len(all) == 0 {
		content = v.emptyView
	}
	widgets.Swap(v.body, content)
}

// Unseen counts the unseen refusals; see [shell.State.IsUnseen].
func (v *Screen) Unseen() int {
	n := 0
	for _, r := range v.All {
		if v.env.State.IsUnseen(r) {
			n++
		}
	}
	return n
}

func (v *Screen) markSeen() {
	for _, r := range v.All {
		if r.Last.After(v.env.State.RefusalsSeen) {
			v.env.State.RefusalsSeen = r.Last
		}
	}
	v.env.SaveState(func(err error) { widgets.ShowError(widgets.WindowOf(v.body), "Cannot save the seen refusals", err) })
	v.applyFilter()
}

func (v *Screen) applyFilter() {
	v.shown = v.shown[:0]
	for _, r := range v.All {
		if v.filter.matches(r, refusal.Device(r, v.env.Keys, v.env.RelayName)) {
			v.shown = append(v.shown, r)
		}
	}
	v.summary.Set("")
	if v.filter.active() {
		v.summary.Set(fmt.Sprintf("%s of %s", format.Number(len(v.shown)), format.Number(len(v.All))))
	}
	unseen := v.Unseen()
	if unseen > 0 {
		v.mark.Enable()
	} else {
		v.mark.Disable()
	}
	v.onUnseenChange(unseen)
	v.render()
}

func (v *Screen) render() {
	n := v.visibleRows()
	for len(v.rows) < n {
		v.rows = append(v.rows, newRefusalRow(v.env, v.navigate))
	}
	objects := make([]fyne.CanvasObject, 0, 2*n)
	for i, row := range v.rows[:n] {
		if i > 0 {
			objects = append(objects, widget.NewSeparator())
		}
		row.set(v.shown[i], v.env.State.IsUnseen(v.shown[i]), v.env)
		objects = append(objects, row.content)
	}
	if n == 0 {
		objects = append(objects, widgets.Padded(
			widgets.NewLabel("No refusals match the filter.", style.ColorMuted),
			style.Gap, style.Gap,
		))
	}
	v.lines.Objects = objects
	if n < len(v.shown) {
		v.more.Show()
	} else {
		v.more.Hide()
	}
	v.body.Refresh()
}

func (v *Screen) visibleRows() int { return min(len(v.shown), v.limit) }

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() {
	for _, row := range v.rows[:v.visibleRows()] {
		row.refreshTimes(v.env)
	}
}
