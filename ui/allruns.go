package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// allRuns is the Runs tab.
type allRuns struct {
	runs        *runList
	pane        *runPane
	filter      *widget.Select
	filterFrame fyne.CanvasObject
	body        fyne.CanvasObject
}

type runFilter struct {
	status []console.RunStatus
	held   bool
}

// unfinished lists the statuses of queued and running runs.
var unfinished = []console.RunStatus{console.RunPending, console.RunRunning, console.RunRetrying}

const heldFilter = "Held after a restore"

var runFilters = []struct {
	name string
	runFilter
}{
	{"All statuses", runFilter{}},
	{"Unfinished", runFilter{status: unfinished}},
	{"Retrying", runFilter{status: []console.RunStatus{console.RunRetrying}}},
	{heldFilter, runFilter{status: unfinished, held: true}},
	{"Dead letters", runFilter{status: []console.RunStatus{console.RunDeadLettered}}},
	{"Succeeded", runFilter{status: []console.RunStatus{console.RunSucceeded}}},
	{"Skipped or cancelled", runFilter{status: []console.RunStatus{console.RunSkipped, console.RunCancelled}}},
}

var allRunColumns = columns{minFlexWidth: 110, list: []column{
	{title: "Rule", truncateMiddle: true, style: fyne.TextStyle{Bold: true}, color: theme.ColorNameForeground},
	{title: "Scope", width: 84, color: theme.ColorNameForeground, hidePriority: 3},
	{title: "Attempts", width: 54, color: theme.ColorNameForeground, hidePriority: 2},
	{title: "Status", width: 104, color: theme.ColorNameForeground},
	{title: "Created", width: 72, color: colorMuted, hidePriority: 1},
}}

func newAllRuns(s *env, a console.Automations, onDone func(error)) *allRuns {
	v := &allRuns{}
	empty := emptyState("No run selected", newParagraph("Select a run to see its attempts and their results.", colorMuted))
	var detail *fyne.Container
	v.pane = newRunPane(s, a, func() {
		empty.Hidden = !v.pane.content.Hidden
		detail.Refresh()
		v.runs.list.Refresh()
	})
	detail = container.NewStack(empty, v.pane.content)
	v.runs = newRunList(s, a, &allRunColumns, func(r console.Run) ([]string, []fyne.ThemeColorName) {
		state, color := runState(r, s.now())
		return []string{withSpace(r.Space, r.Rule), scopeName(r), attemptCount(r), state, ago(r.CreatedAt, s.now())}, []fyne.ThemeColorName{"", "", "", color, ""}
	}, v.pane, onDone)
	var names []string
	for _, c := range runFilters {
		names = append(names, c.name)
	}
	v.filter = newSelect(names, func(string) { v.applyFilter() })
	v.filterFrame = outlined(v.filter)
	v.body = newContainer(masterDetail{}, card(headerBody(vBox(0, newHeader(&allRunColumns), widget.NewSeparator()), v.runs.body)), card(detail))
	return v
}

func (v *allRuns) content() fyne.CanvasObject { return v.body }

func (v *allRuns) applyFilter() {
	c := runFilters[max(0, v.filter.SelectedIndex())]
	v.runs.setQuery(console.RunQuery{Status: c.status, Held: c.held})
}

func (v *allRuns) reload() {
	if v.filter.Selected == "" {
		v.filter.SetSelectedIndex(0) // triggers the first load
		return
	}
	v.runs.reload()
	v.pane.reload()
}

func (v *allRuns) refreshTimes() { v.runs.refreshTimes() }
