package automations

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/ruleeditor"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// ruleList is the Rules tab.
type ruleList struct {
	env           *shell.Env
	all           []admin.Rule // sorted by space and name
	shown         []*admin.Rule
	loaded        bool
	selected      admin.RuleRef // zero for none
	index         int           // of the selection in shown, or -1
	scrollPending bool          // scroll to the selection once it is listed
	reloader      *shell.Reloader

	filter    *widgets.Entry
	list      *widgets.RowList
	detail    *ruleDetail
	body      *fyne.Container
	listView  *fyne.Container
	emptyView fyne.CanvasObject
}

// ruleColumns always shows the name and the state.
var ruleColumns = widgets.Columns{MinFlexWidth: 170, List: []widgets.Column{
	{Title: "Rule", TruncateMiddle: true, Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground},
	{Title: "Stream", Width: 84, Color: style.ColorMuted, HidePriority: 2},
	{Title: "Last fired", Width: 72, Color: theme.ColorNameForeground, HidePriority: 1},
	{Title: "Behind", Width: 46, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground, HidePriority: 3},
	{Title: "State", Width: 92, Color: theme.ColorNameForeground},
}}

func newRuleList(env *shell.Env, newErrorSink func() func(error), edit func(admin.Rule), welcome fyne.CanvasObject) *ruleList {
	v := &ruleList{env: env, index: -1, emptyView: welcome, filter: widgets.NewEntry()}
	v.reloader = &shell.Reloader{RunAsync: env.RunAsync, Prepare: v.prepare, OnDone: newErrorSink()}
	v.filter.SetPlaceHolder("Filter rules")
	v.filter.OnChanged = widgets.GuardArg(func(string) { v.applyFilter() })
	v.detail = newRuleDetail(env, newErrorSink(), edit, func() { v.listView.Refresh() })
	v.list = widgets.NewRowList(&ruleColumns, style.RowHeight, (*ruleRows)(v))
	v.listView = widgets.NewContainer(
		ruleLayout{v.detail},
		widgets.Card(v.list.WithHeader(widgets.NewHeader(&ruleColumns))),
		widgets.Card(v.detail.content),
	)
	v.body = container.NewStack(widgets.Loading("rules"))
	return v
}

// ruleLayout places the list beside the selected rule. It favors the list, so that names
// stay readable in a small window.
type ruleLayout struct{ detail *ruleDetail }

const ruleDetailShare = 0.46

func (ruleLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return widgets.HBoxLayout{Space: style.Gap}.MinSize(objects)
}

func (l ruleLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	list, detail := objects[0], objects[1].(*widgets.Panel)
	if detail.Hidden = !l.detail.shown; detail.Hidden {
		list.Resize(size)
		return
	}
	width := max(l.detail.info.MinSize().Width, size.Width*ruleDetailShare)
	if l.detail.pane.Content.Visible() { // a run needs more space
		width = max(width, detail.MinSize().Width)
	}
	list.Resize(size.SubtractWidthHeight(width+style.Gap, 0))
	detail.Move(fyne.NewPos(size.Width-width, 0))
	detail.Resize(fyne.NewSize(width, size.Height))
}

// welcomePage explains rules and offers templates.
func welcomePage(create func(*ruleeditor.Template), watchJob func()) fyne.CanvasObject {
	lines := widgets.VBox(4)
	lines.Add(templateLine(jobTitle, "Notifies you when a nightly backup or another job stays silent.", watchJob))
	for _, t := range ruleeditor.Templates {
		lines.Add(templateLine(t.Title, t.Description, func() { create(&t) }))
	}

	empty := widgets.EmptyState(theme.MediaPlayIcon(), "No rules yet",
		"A rule watches a stream for an event or its absence, and then notifies you, calls a webhook or publishes another event.",
		widgets.NewButton("New rule…", func() { create(nil) }),
	)
	templates := widgets.Section("Start from a template", widgets.Padded(lines, -style.SmallGap, 0))
	return widgets.Scrolled(widgets.VBox(style.Gap, widgets.Card(empty), templates))
}

func templateLine(name, description string, start func()) fyne.CanvasObject {
	title := widgets.NewLabel(name, theme.ColorNamePrimary)
	title.Style.Bold = true
	return widgets.NewClickable(widgets.Padded(widgets.VBox(2, title, widgets.SmallPrint(description)), style.SmallGap, 6), start)
}

func (v *ruleList) content() fyne.CanvasObject { return v.body }

func (v *ruleList) reload() {
	v.reloader.Reload()
	v.detail.reload()
}

func (v *ruleList) prepare() func(context.Context) (func(), error) {
	return func(ctx context.Context) (func(), error) {
		all, err := v.env.Owner.Rules(ctx)
		if err != nil {
			return nil, fmt.Errorf("cannot list rules: %w", err)
		}
		schedules, _ := v.env.Owner.Schedules(ctx) // the Schedules tab reports the error
		addScheduleSummaries(all, schedules)
		return func() { v.show(all) }, nil
	}
}

// addScheduleSummaries adds the times to the summary of each rule that runs at a set time.
func addScheduleSummaries(rules []admin.Rule, schedules []admin.Schedule) {
	summaries := make(map[admin.RuleRef]string)
	for _, s := range schedules {
		summaries[format.ScheduleRef(s)] = s.Summary
	}
	for i, r := range rules {
		if summary := summaries[r.RuleRef]; summary != "" && r.Timed {
			rules[i].Summary += "\nSchedule: " + summary
		}
	}
}

func (v *ruleList) show(all []admin.Rule) {
	if v.loaded && reflect.DeepEqual(v.all, all) {
		return
	}
	v.all, v.loaded = all, true
	v.applyFilter()
	var content fyne.CanvasObject = v.listView
	if len(all) == 0 {
		content = v.emptyView
	}
	widgets.Swap(v.body, content)
}

func (v *ruleList) applyFilter() {
	query := strings.ToLower(strings.TrimSpace(v.filter.Text))
	v.shown = nil
	for i := range v.all {
		r := &v.all[i]
		if query == "" || strings.Contains(strings.ToLower(format.RuleName(r.RuleRef)+"\n"+r.Summary+"\n"+r.Description), query) {
			v.shown = append(v.shown, r)
		}
	}
	v.index = slices.IndexFunc(v.shown, func(r *admin.Rule) bool { return r.RuleRef == v.selected })
	if i := slices.IndexFunc(v.all, func(r admin.Rule) bool { return r.RuleRef == v.selected }); i >= 0 {
		v.detail.show(v.all[i])
	} else {
		v.detail.clear()
	}
	v.listView.Refresh()
	v.list.Refresh()
	if v.scrollPending && v.index >= 0 {
		v.list.ScrollTo(v.index)
		v.scrollPending = false
	}
}

// open selects a rule, even one that is not listed yet.
func (v *ruleList) open(ref admin.RuleRef) {
	v.selected, v.scrollPending = ref, true
	v.filter.SetText("")
	v.applyFilter()
}

func (v *ruleList) refreshTimes() {
	v.list.Refresh()
	v.detail.refreshTimes()
}

func (v *ruleList) exists(ref admin.RuleRef) bool {
	return slices.ContainsFunc(v.all, func(r admin.Rule) bool { return r.RuleRef == ref })
}

// ruleRows implements widgets.RowModel.
type ruleRows ruleList

func (r *ruleRows) Count() int { return len(r.shown) }

func (r *ruleRows) Row(i int) widgets.RowState {
	rule, now := r.shown[i], r.env.Now()
	all, names := ruleTotals(*rule)
	state, color := ruleState(*rule, now)
	return widgets.RowState{Colors: []fyne.ThemeColorName{"", "", "", "", color}, Cells: []string{
		format.RuleName(rule.RuleRef), streamsShort(names), lastFired(all, now), format.Number(all.Behind), state,
	}}
}

func (r *ruleRows) SelectedRow() int { return r.index }

func (r *ruleRows) SelectRow(i int) {
	r.index, r.selected, r.scrollPending = i, r.shown[i].RuleRef, false
	r.detail.show(*r.shown[i])
	r.listView.Refresh()
}
