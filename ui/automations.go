package ui

import (
	"context"
	"errors"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// Tab indexes.
const (
	tabRules = iota
	tabRuns
	tabDeadLetters
	tabSchedules
)

// automationsScreen shows rules, runs, dead letters and schedules.
type automationsScreen struct {
	env     *env
	console console.Automations

	rules       *ruleList
	runs        *allRuns
	deadLetters *deadLetters
	schedules   *scheduleList
	views       []tabView // indexed by tab
	current     int

	rule        *ruleEditor
	schedule    *scheduleEditor
	tabs        []*tab
	badge       *badge
	add         *widget.Button
	errorText   *paragraph
	failures    []string // the current error of each error sink, or ""
	onEditError func(error)
	held        *heldBanner
	slot        *fyne.Container
	tabsView    fyne.CanvasObject // shown unless an editor is open
	body        *fyne.Container
}

// tabView is the content of a tab.
type tabView interface {
	content() fyne.CanvasObject
	reload()
	refreshTimes()
}

func newAutomations(s *env, a console.Automations) *automationsScreen {
	v := &automationsScreen{env: s, console: a, badge: newBadge(), errorText: newMessage(theme.ColorNameError)}
	v.onEditError = v.newErrorSink()
	v.rule = newRuleEditor(s, a, callbacks{
		exists: func(ref console.RuleRef) bool { return v.rules.exists(ref) },
		onSaved: func(ref console.RuleRef) {
			v.selectTab(tabRules)
			v.rules.open(ref)
		},
		onClose: v.closeEditor,
	})
	v.schedule = newScheduleEditor(s, a, callbacks{
		exists:  func(ref console.RuleRef) bool { return v.schedules.exists(ref) },
		onSaved: func(ref console.RuleRef) { v.schedules.showDetail(ref) },
		onClose: v.closeEditor,
	})
	v.rules = newRuleList(s, a, v.newErrorSink, v.edit, func(t *ruleTemplate) { v.rule.create(t); v.setBody(v.rule.content) })
	v.runs = newAllRuns(s, a, v.newErrorSink())
	v.deadLetters = newDeadLetters(s, a, v.newErrorSink())
	v.schedules = newScheduleList(s, a, v.newErrorSink(), func(s console.Schedule) { v.schedule.edit(s); v.setBody(v.schedule.content) }, v.create)
	v.views = []tabView{tabRules: v.rules, tabRuns: v.runs, tabDeadLetters: v.deadLetters, tabSchedules: v.schedules}
	line := hBox(2)
	for i, title := range []string{tabRules: "Rules", tabRuns: "Runs", tabDeadLetters: "Dead letters", tabSchedules: "Schedules"} {
		var more []fyne.CanvasObject
		if i == tabDeadLetters {
			more = append(more, v.badge.panel)
		}
		t := newTab(title, func() { v.selectTab(i) }, more...)
		v.tabs = append(v.tabs, t)
		line.Add(t.clickable)
	}
	v.add = newButton("", v.create)
	v.held = newHeldBanner(s, a, v.showHeldRuns)
	v.slot = container.NewStack()
	filters := container.NewStack(fixedWidth(selectWidth, v.rules.filter), fixedWidth(selectWidth+gap, v.runs.filterFrame))
	v.tabsView = headerBody(vBox(smallGap, v.held.content, v.errorText, container.NewBorder(nil, nil, line, hBox(smallGap, filters, v.add))),
		newContainer(topMargin(12), v.slot))
	v.body = container.NewStack(v.tabsView)
	v.showTab(tabRules)
	return v
}

func (v *automationsScreen) title() string              { return "Automations" }
func (v *automationsScreen) content() fyne.CanvasObject { return v.body }
func (v *automationsScreen) needsPolling() bool         { return false }
func (v *automationsScreen) refreshTimes()              { v.views[v.current].refreshTimes() }

// filterField switches to the Rules tab and returns its filter.
func (v *automationsScreen) filterField() fyne.Focusable {
	v.selectTab(tabRules)
	return v.rules.filter
}

// load defers to the current tab, whose query depends on state owned by the UI thread.
func (v *automationsScreen) load(context.Context) (func(), error) {
	return func() { v.views[v.current].reload() }, nil
}

// setCounts displays the numbers of dead letters and held runs.
func (v *automationsScreen) setCounts(deadLetters, held int) {
	v.badge.set(deadLetters)
	v.tabs[tabDeadLetters].Refresh()
	v.held.show(held)
}

// showDeadLetters switches to the Dead letters tab.
func (v *automationsScreen) showDeadLetters() { v.selectTab(tabDeadLetters) }

// showHeldRuns lists the runs that are held after a restore.
func (v *automationsScreen) showHeldRuns() {
	v.selectTab(tabRuns)
	v.runs.filter.SetSelected(heldFilter)
}

// selectTab shows a tab and reloads it.
func (v *automationsScreen) selectTab(i int) {
	v.showTab(i)
	v.views[i].refreshTimes()
	v.views[i].reload()
}

// showTab shows a tab without reloading it.
func (v *automationsScreen) showTab(i int) {
	v.current = i
	for j, t := range v.tabs {
		t.setSelected(i == j)
	}
	v.rules.filter.Hidden = i != tabRules
	v.runs.filterFrame.(*panel).Hidden = i != tabRuns
	if i == tabSchedules {
		v.add.SetText("New schedule…")
	} else {
		v.add.SetText("New rule…")
	}
	clear(v.failures) // they belong to the previous tab
	v.showErrors()
	v.slot.Objects = []fyne.CanvasObject{v.views[i].content()}
	v.setBody(v.tabsView)
}

// create opens the editor for a new rule or schedule, depending on the tab.
func (v *automationsScreen) create() {
	if v.current == tabSchedules {
		v.schedule.create()
		v.setBody(v.schedule.content)
		return
	}
	v.rule.create(nil)
	v.setBody(v.rule.content)
}

func (v *automationsScreen) edit(r console.Rule) {
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		rule, err := v.console.Rule(ctx, r.RuleRef)
		return func() {
			v.rule.edit(rule)
			v.setBody(v.rule.content)
		}, err
	}, v.onEditError)
}

func (v *automationsScreen) closeEditor() { v.setBody(v.tabsView) }

func (v *automationsScreen) setBody(o fyne.CanvasObject) {
	v.body.Objects = []fyne.CanvasObject{o}
	v.body.Refresh()
}

// newErrorSink returns a function that shows one loader's error, or clears it when called with nil.
func (v *automationsScreen) newErrorSink() func(error) {
	i := len(v.failures)
	v.failures = append(v.failures, "")
	return func(err error) {
		if errors.Is(err, context.Canceled) {
			return
		}
		v.failures[i] = ""
		if err != nil {
			v.failures[i] = sentence(err.Error())
		}
		v.showErrors()
	}
}

// showErrors displays the first current error.
func (v *automationsScreen) showErrors() {
	text := ""
	if i := slices.IndexFunc(v.failures, func(s string) bool { return s != "" }); i >= 0 {
		text = v.failures[i]
	}
	if v.errorText.setOrHide(text) {
		v.body.Refresh()
	}
}
