package ui

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

// ruleList is the Rules tab.
type ruleList struct {
	env           *env
	console       console.Automations
	all           []console.Rule // sorted by space and name
	shown         []*console.Rule
	loaded        bool
	selected      console.RuleRef // zero for none
	index         int             // of the selection in shown, or -1
	scrollPending bool            // scroll to the selection once it is listed
	reloader      *reloader

	filter    *entry
	list      *rowList
	detail    *ruleDetail
	body      *fyne.Container
	listView  fyne.CanvasObject
	emptyView fyne.CanvasObject
}

// ruleColumns always shows the name and the state.
var ruleColumns = columns{minFlexWidth: 120, list: []column{
	{title: "Rule", truncateMiddle: true, style: fyne.TextStyle{Bold: true}, color: theme.ColorNameForeground},
	{title: "Stream", width: 84, color: colorMuted, hidePriority: 2},
	{title: "Last fired", width: 72, color: theme.ColorNameForeground, hidePriority: 1},
	{title: "Behind", width: 46, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground, hidePriority: 3},
	{title: "State", width: 92, color: theme.ColorNameForeground},
}}

func newRuleList(s *env, a console.Automations, newErrorSink func() func(error), edit func(console.Rule), create func(*ruleTemplate)) *ruleList {
	v := &ruleList{env: s, console: a, index: -1, filter: newEntry()}
	v.reloader = &reloader{runAsync: s.runAsync, prepare: v.prepare, onDone: newErrorSink()}
	v.filter.SetPlaceHolder("Filter rules")
	v.filter.OnChanged = guardArg(func(string) { v.applyFilter() })
	v.detail = newRuleDetail(s, a, newErrorSink(), edit)
	v.list = newRowList(&ruleColumns, rowHeight, (*ruleRows)(v))
	v.listView = newContainer(masterDetail{}, card(v.list.withHeader(newHeader(&ruleColumns))), card(v.detail.content))
	v.emptyView = welcomePage(create)
	v.body = container.NewStack(container.NewVBox(newLabel("Loading rules…", colorMuted)))
	return v
}

// welcomePage explains rules and offers templates.
func welcomePage(create func(*ruleTemplate)) fyne.CanvasObject {
	lines := vBox(4)
	for i := range ruleTemplates {
		lines.Add(templateLine(&ruleTemplates[i], create))
	}
	return scrolled(container.NewVBox(card(emptyState("No rules yet",
		newContainer(maxWidth(readableWidth), newParagraph("A rule watches a stream. When an event occurs, repeats or fails to arrive in time, the rule notifies you, calls a webhook or publishes another event.", colorMuted)),
		newParagraph("Start from a template:", theme.ColorNameForeground),
		padded(lines, -smallGap, 0),
	))))
}

func templateLine(t *ruleTemplate, create func(*ruleTemplate)) fyne.CanvasObject {
	title := newLabel(t.title, theme.ColorNamePrimary)
	title.style.Bold = true
	return newClickable(padded(vBox(2, title, smallPrint(t.description)), smallGap, 6), func() { create(t) })
}

func (v *ruleList) content() fyne.CanvasObject { return v.body }

func (v *ruleList) reload() {
	v.reloader.reload()
	v.detail.reload()
}

func (v *ruleList) prepare() func(context.Context) (func(), error) {
	return func(ctx context.Context) (func(), error) {
		all, err := v.console.Rules(ctx)
		if err != nil {
			return nil, fmt.Errorf("cannot list rules: %w", err)
		}
		return func() { v.show(all) }, nil
	}
}

func (v *ruleList) show(all []console.Rule) {
	if v.loaded && reflect.DeepEqual(v.all, all) {
		return
	}
	v.all, v.loaded = all, true
	v.applyFilter()
	content := v.listView
	if len(all) == 0 {
		content = v.emptyView
	}
	swap(v.body, content)
}

func (v *ruleList) applyFilter() {
	query := strings.ToLower(strings.TrimSpace(v.filter.Text))
	v.shown = nil
	for i := range v.all {
		r := &v.all[i]
		if query == "" || strings.Contains(strings.ToLower(ruleName(r.RuleRef)+"\n"+r.Told+"\n"+r.Description), query) {
			v.shown = append(v.shown, r)
		}
	}
	v.index = slices.IndexFunc(v.shown, func(r *console.Rule) bool { return r.RuleRef == v.selected })
	if i := slices.IndexFunc(v.all, func(r console.Rule) bool { return r.RuleRef == v.selected }); i >= 0 {
		v.detail.show(v.all[i])
	} else {
		v.detail.clear()
	}
	v.list.Refresh()
	if v.scrollPending && v.index >= 0 {
		v.list.ScrollTo(v.index)
		v.scrollPending = false
	}
}

// open selects a rule, even one that is not listed yet.
func (v *ruleList) open(ref console.RuleRef) {
	v.selected, v.scrollPending = ref, true
	v.filter.SetText("")
	v.applyFilter()
}

func (v *ruleList) refreshTimes() {
	v.list.Refresh()
	v.detail.refreshTimes()
}

func (v *ruleList) exists(ref console.RuleRef) bool {
	return slices.ContainsFunc(v.all, func(r console.Rule) bool { return r.RuleRef == ref })
}

// ruleRows implements widgets.RowModel.
type ruleRows ruleList

func (r *ruleRows) count() int { return len(r.shown) }

func (r *ruleRows) row(i int) rowState {
	rule, now := r.shown[i], r.env.now()
	all, names := ruleTotals(*rule)
	state, color := ruleState(*rule, now)
	return rowState{colors: []fyne.ThemeColorName{"", "", "", "", color}, cells: []string{
		ruleName(rule.RuleRef), streamsShort(names), ago(all.FiredAt, now), number(all.Behind), state,
	}}
}

func (r *ruleRows) selectedRow() int { return r.index }

func (r *ruleRows) selectRow(i int) {
	r.index, r.selected, r.scrollPending = i, r.shown[i].RuleRef, false
	r.detail.show(*r.shown[i])
}
