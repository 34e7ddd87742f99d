package automations

import (
	"context"
	"reflect"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// runPageSize covers several screens.
	runPageSize = 64

	// maxRuns bounds memory use during a long scroll.
	maxRuns = 10_000
)

// runList lists runs, newest first. A reload refreshes the newest page and the visible one.
type runList struct {
	env        *shell.Env
	query      admin.RunQuery
	all        []admin.Run
	next       uint64 // cursor for older runs; 0 if there are none
	wantOlder  bool   // the user scrolled near the end
	generation int    // incremented per query to detect stale results
	reloader   *shell.Reloader

	cells     func(admin.Run) ([]string, []fyne.ThemeColorName)
	emptyText string
	pane      *runPane // shows the selected run
	list      *widgets.RowList
	emptyView *widgets.Label
	body      *fyne.Container
}

// newRunList returns a list that formats each run with cells.
func newRunList(env *shell.Env, c *widgets.Columns, cells func(admin.Run) ([]string, []fyne.ThemeColorName), pane *runPane, onDone func(error)) *runList {
	r := &runList{
		env:       env,
		cells:     cells,
		emptyText: "No runs.",
		pane:      pane,
		emptyView: widgets.NewLabel("", style.ColorMuted),
	}
	r.reloader = &shell.Reloader{RunAsync: env.RunAsync, Prepare: r.prepare, OnDone: onDone}
	r.list = widgets.NewRowList(c, style.DenseRowHeight, (*runRows)(r))
	r.body = container.NewStack(r.list.Content(), container.NewVBox(widgets.Padded(r.emptyView, style.Gap, style.Gap)))
	return r
}

// setQuery clears the list and loads the runs that match q.
func (r *runList) setQuery(q admin.RunQuery) {
	r.query, r.all, r.next, r.wantOlder = q, nil, 0, false
	r.generation++
	r.emptyView.Set("Loading runs…")
	r.list.ScrollToTop()
	r.list.Refresh()
	r.reloader.Reload()
}

func (r *runList) reload() { r.reloader.Reload() }

// prepare returns work that loads the newest page, the visible page and, if requested,
// an older one.
func (r *runList) prepare() func(context.Context) (func(), error) {
	generation, query := r.generation, r.query
	query.Limit = runPageSize
	from := []uint64{0}
	if top := r.top(); top > runPageSize/2 && top < len(r.all) {
		from = append(from, r.all[top].Number+1)
	}
	if r.wantOlder && r.next > 0 {
		from = append(from, r.next)
	}
	r.wantOlder = false
	return func(ctx context.Context) (func(), error) {
		var pages []admin.RunList
		for _, query.Before = range from {
			page, err := r.env.Owner.RuleRuns(ctx, query)
			if err != nil {
				return nil, err
			}
			pages = append(pages, page)
		}
		return func() {
			if generation == r.generation {
				r.applyPages(from, pages)
			}
		}, nil
	}
}

// top returns the index of the first visible row.
func (r *runList) top() int { return int(r.list.GetScrollOffset() / (r.list.Height + 1)) }

// applyPages merges loaded pages and preserves the scroll position.
func (r *runList) applyPages(from []uint64, pages []admin.RunList) {
	before, top := r.all, r.top()
	for i, page := range pages {
		r.all, r.next = mergePage(r.all, r.next, from[i], page)
	}
	r.emptyView.Set("")
	if len(r.all) == 0 {
		r.emptyView.Set(r.emptyText)
	}
	if reflect.DeepEqual(before, r.all) {
		return
	}
	r.list.Refresh()
	if top < len(before) {
		anchor := before[top].Number
		r.list.PreserveScroll(slices.IndexFunc(
			append(r.all, admin.Run{}),
			func(run admin.Run) bool { return run.Number <= anchor },
		) - top)
	}
}

// mergePage replaces the range of all that page covers. Both are sorted newest first,
// and from is the cursor that the page was read with. It returns the list and the cursor
// for older runs.
func mergePage(all []admin.Run, next, from uint64, page admin.RunList) ([]admin.Run, uint64) {
	oldest := uint64(0) // lower bound of the page
	if page.Next > 0 {
		oldest = page.Next
	}
	above := slices.IndexFunc(all, func(r admin.Run) bool { return from == 0 || r.Number < from })
	if above < 0 {
		above = len(all)
	}
	below := slices.IndexFunc(all, func(r admin.Run) bool { return r.Number < oldest })
	if below < 0 || above == 0 && below == 0 { // no older runs, or a possible gap before them
		return slices.Concat(all[:above], page.Runs), page.Next
	}
	return slices.Concat(all[:above], page.Runs, all[below:]), next
}

func (r *runList) refreshTimes() {
	r.list.Refresh()
	r.pane.refreshTimes()
}

// runRows implements widgets.RowModel.
type runRows runList

func (r *runRows) Count() int { return len(r.all) }

func (r *runRows) Row(i int) widgets.RowState {
	if i+widgets.PrefetchRows > len(r.all) && r.next > 0 && !r.wantOlder && len(r.all) < maxRuns {
		r.wantOlder = true
		r.reloader.Reload()
	}
	cells, colors := r.cells(r.all[i])
	return widgets.RowState{Cells: cells, Colors: colors}
}

func (r *runRows) SelectedRow() int {
	return slices.IndexFunc(r.all, func(run admin.Run) bool { return run.RunRef == r.pane.ref })
}

func (r *runRows) SelectRow(i int) { r.pane.open(r.all[i].RunRef) }

var runColumns = widgets.Columns{MinFlexWidth: 108, List: []widgets.Column{
	{Title: "Time", Color: theme.ColorNameForeground},
	{Title: "Scope", Width: 56, Grow: 0.8, Color: theme.ColorNameForeground, HidePriority: 1},
	{Title: "Attempts", Width: 54, Color: theme.ColorNameForeground, HidePriority: 2},
	{Title: "Status", Width: 104, Color: theme.ColorNameForeground},
}}

func runCells(env *shell.Env) func(admin.Run) ([]string, []fyne.ThemeColorName) {
	return func(r admin.Run) ([]string, []fyne.ThemeColorName) {
		state, color := runStatus(r, env.Now())
		return []string{
			format.DateTime(r.CreatedAt),
			scopeName(r), attemptCount(r), state,
		}, []fyne.ThemeColorName{"", "", "", color}
	}
}

// scopeName returns the run's scope, or a dash.
func scopeName(r admin.Run) string {
	if r.Scope == "" {
		return "–"
	}
	return r.Scope
}
