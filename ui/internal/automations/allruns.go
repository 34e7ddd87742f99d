package automations

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// allRuns is the Runs tab.
type allRuns struct {
	runs   *runList
	pane   *runPane
	failed *deadLetters // replaces list while the filter is failedFilter
	filter *widgets.DropDown
	list   fyne.CanvasObject
	body   *fyne.Container
}

type runFilter struct {
	status []admin.RunStatus
	held   bool
}

// unfinished lists the statuses of queued and running runs.
var unfinished = []admin.RunStatus{admin.RunPending, admin.RunRunning, admin.RunRetrying}

const (
	heldFilter       = "Held after a restore"
	failedFilter     = "Failed"
	unfinishedFilter = "Unfinished"
)

var runFilters = []struct {
	name string
	runFilter
}{
	{"All statuses", runFilter{}},
	{failedFilter, runFilter{}},
	{unfinishedFilter, runFilter{status: unfinished}},
	{"Retrying", runFilter{status: []admin.RunStatus{admin.RunRetrying}}},
	{heldFilter, runFilter{status: unfinished, held: true}},
	{"Succeeded", runFilter{status: []admin.RunStatus{admin.RunSucceeded}}},
	{"Skipped or cancelled", runFilter{status: []admin.RunStatus{admin.RunSkipped, admin.RunCancelled}}},
}

var allRunColumns = widgets.Columns{MinFlexWidth: 110, List: []widgets.Column{
	{Title: "Rule", TruncateMiddle: true, Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground},
	{Title: "Scope", Width: 84, Color: theme.ColorNameForeground, HidePriority: 3},
	{Title: "Attempts", Width: 54, Color: theme.ColorNameForeground, HidePriority: 2},
	{Title: "Status", Width: 104, Color: theme.ColorNameForeground},
	{Title: "Created", Width: 72, Color: style.ColorMuted, HidePriority: 1},
}}

func newAllRuns(env *shell.Env, onDone func(error)) *allRuns {
	v := new(allRuns)
	v.failed = newDeadLetters(env, onDone, func() { v.filter.SetSelectedIndex(0) })
	empty := widgets.EmptyState(theme.MediaPlayIcon(), "No run selected", "Select a run to see its attempts and their results.", nil)
	var detail *fyne.Container
	v.pane = newRunPane(env, func() {
		empty.Hidden = !v.pane.Content.Hidden
		detail.Refresh()
		v.runs.list.Refresh()
	})
	detail = container.NewStack(empty, v.pane.Content)
	v.runs = newRunList(env, &allRunColumns, func(r admin.Run) ([]string, []fyne.ThemeColorName) {
		state, color := runStatus(r, env.Now())
		return []string{
			format.WithSpace(r.Space, r.Rule),
			scopeName(r), attemptCount(r), state,
			format.Ago(r.CreatedAt, env.Now()),
		}, []fyne.ThemeColorName{"", "", "", color, ""}
	}, v.pane, onDone)
	var names []string
	for _, c := range runFilters {
		names = append(names, c.name)
	}
	v.filter = widgets.NewDropDown(names, func(string) { v.applyFilter() })
	v.list = widgets.MasterDetail(
		widgets.DetailShare,
		widgets.Card(widgets.HeaderBody(widgets.VBox(0, widgets.NewHeader(&allRunColumns), widget.NewSeparator()), v.runs.body)),
		widgets.Card(detail),
	)
	v.body = container.NewStack(v.list)
	return v
}

func (v *allRuns) content() fyne.CanvasObject { return v.body }

func (v *allRuns) applyFilter() {
	if v.filter.Selected == failedFilter {
		widgets.Swap(v.body, v.failed.body)
		v.failed.reload()
		return
	}
	widgets.Swap(v.body, v.list)
	c := runFilters[max(0, v.filter.SelectedIndex())]
	v.runs.setQuery(admin.RunQuery{Status: c.status, Held: c.held})
}

func (v *allRuns) reload() {
	switch v.filter.Selected {
	case "":
		v.filter.SetSelectedIndex(0) // triggers the first load
	case failedFilter:
		v.failed.reload()
	default:
		v.runs.reload()
		v.pane.reload()
	}
}

func (v *allRuns) refreshTimes() {
	v.runs.refreshTimes()
	v.failed.refreshTimes()
}
