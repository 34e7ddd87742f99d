// Package automations implements the Automations screen: rules, runs, schedules and hooks.
package automations

import (
	"context"
	"errors"
	"slices"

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

// Tab indexes.
const (
	tabRules = iota
	tabRuns
	tabSchedules
	tabHooks
)

// Screen shows rules, runs, schedules and hooks.
type Screen struct {
	env *shell.Env

	rules     *ruleList
	runs      *allRuns
	schedules *scheduleList
	hooks     *hookList
	views     []tabView // indexed by tab
	current   int

	rule        *ruleeditor.Rule
	schedule    *ruleeditor.Schedule
	tabs        []*widgets.Tab
	badge       *widgets.Badge
	newRule     *widgets.Button
	add         *widgets.Button // creates a job alert, schedule or hook, depending on the tab
	errorText   *widgets.Paragraph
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

// New returns the Automations screen.
func New(env *shell.Env) *Screen {
	v := &Screen{env: env, badge: widgets.NewBadge(), errorText: widgets.NewMessage(theme.ColorNameError)}
	v.onEditError = v.newErrorSink()
	v.rule = ruleeditor.NewRule(env, ruleeditor.Callbacks{
		Exists:  func(ref admin.RuleRef) bool { return v.rules.exists(ref) },
		OnSaved: v.ShowRule,
		OnClose: v.closeEditor,
	})
	v.schedule = ruleeditor.NewSchedule(env, ruleeditor.Callbacks{
		Exists:  func(ref admin.RuleRef) bool { return v.schedules.exists(ref) },
		OnSaved: func(ref admin.RuleRef) { v.schedules.showDetail(ref) },
		OnClose: v.closeEditor,
	})
	v.rule.PrependTemplate(jobTitle, v.watchJob)
	v.rules = newRuleList(env, v.newErrorSink, v.edit, welcomePage(v.createRule, v.watchJob))
	v.runs = newAllRuns(env, v.newErrorSink())
	v.schedules = newScheduleList(
		env, v.newErrorSink(),
		func(schedule admin.Schedule) { v.schedule.Edit(schedule); v.setBody(v.schedule.Content) },
		v.create,
	)
	v.hooks = newHookList(env, v.newErrorSink(), v.CreateRuleFor)
	v.views = []tabView{tabRules: v.rules, tabRuns: v.runs, tabSchedules: v.schedules, tabHooks: v.hooks}
	titles := []string{tabRules: "Rules", tabRuns: "Runs", tabSchedules: "Schedules", tabHooks: "Hooks"}
	line := widgets.HBox(2)
	for i, title := range titles {
		var more []fyne.CanvasObject
		if i == tabRuns {
			more = append(more, v.badge.Panel)
		}
		t := widgets.NewTab(title, func() { v.selectTab(i) }, more...)
		v.tabs = append(v.tabs, t)
		line.Add(t.Clickable)
	}
	v.newRule = widgets.PrimaryButton("New rule…", func() { v.createRule(nil) })
	v.add = widgets.NewButton("", v.create)
	v.held = newHeldBanner(env, v.ShowHeldRuns)
	v.slot = container.NewStack()
	filters := widgets.FixedWidth(style.SelectWidth, container.NewStack(v.rules.filter, v.runs.filter))
	v.tabsView = widgets.HeaderBody(widgets.VBox(style.SmallGap,
		v.held.content, v.errorText,
		widgets.HBoxGrow(style.SmallGap, 0, line, filters, v.add),
	),
		widgets.NewContainer(widgets.TopMargin(12), v.slot))
	v.body = container.NewStack(v.tabsView)
	v.showTab(tabRules)
	return v
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Automations" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.body }

// MainAction implements shell.MainActioner.
func (v *Screen) MainAction() fyne.CanvasObject { return v.newRule }

// NeedsPolling reports whether the hooks are shown. A duplicate delivery sends no change
// signal.
func (v *Screen) NeedsPolling() bool { return v.current == tabHooks && v.body.Objects[0] == v.tabsView }

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() { v.views[v.current].refreshTimes() }

// FilterField switches to the Rules tab and returns its filter.
func (v *Screen) FilterField() fyne.Focusable {
	v.selectTab(tabRules)
	return v.rules.filter
}

// Load defers to the current tab, whose query depends on state owned by the UI thread.
func (v *Screen) Load(context.Context) (func(), error) {
	return func() {
		v.views[v.current].reload()
		if v.body.Objects[0] == v.rule.Content {
			v.rule.Reload()
		}
	}, nil
}

// SetCounts displays the numbers of dead letters and held runs.
func (v *Screen) SetCounts(deadLetters, held int) {
	v.badge.Set(deadLetters)
	v.tabs[tabRuns].Refresh()
	v.held.show(held)
}

// ShowRule selects a rule in the Rules tab.
func (v *Screen) ShowRule(ref admin.RuleRef) {
	v.selectTab(tabRules)
	v.rules.open(ref)
}

// ShowDeadLetters lists the failed runs and evaluations.
func (v *Screen) ShowDeadLetters() {
	v.showTab(tabRuns)
	v.runs.filter.SetSelected(failedFilter)
}

// ShowHeldRuns lists the runs that are held after a restore.
func (v *Screen) ShowHeldRuns() {
	v.selectTab(tabRuns)
	v.runs.filter.SetSelected(heldFilter)
}

// ShowUnfinishedRuns lists the runs that wait, run or are retried.
func (v *Screen) ShowUnfinishedRuns() {
	v.selectTab(tabRuns)
	v.runs.filter.SetSelected(unfinishedFilter)
}

// ShowHooks lists the hooks, including those of watched jobs.
func (v *Screen) ShowHooks() { v.selectTab(tabHooks) }

// selectTab shows a tab and reloads it.
func (v *Screen) selectTab(i int) {
	v.showTab(i)
	v.views[i].refreshTimes()
	v.views[i].reload()
}

// showTab shows a tab without reloading it.
func (v *Screen) showTab(i int) {
	v.current = i
	for j, t := range v.tabs {
		t.SetSelected(i == j)
	}
	v.rules.filter.Hidden = i != tabRules
	v.runs.filter.Hidden = i != tabRuns
	switch i {
	case tabSchedules:
		v.add.SetText("New schedule…")
	case tabHooks:
		v.add.SetText("New hook…")
	default:
		v.add.SetText(jobTitle + "…")
	}
	clear(v.failures) // they belong to the previous tab
	v.showErrors()
	v.slot.Objects = []fyne.CanvasObject{v.views[i].content()}
	v.setBody(v.tabsView)
}

// create opens the form for a new job alert, schedule or hook, depending on the tab.
func (v *Screen) create() {
	switch v.current {
	case tabSchedules:
		v.schedule.Create()
		v.setBody(v.schedule.Content)
	case tabHooks:
		v.hooks.create()
	default:
		v.watchJob()
	}
}

func (v *Screen) watchJob() { openJobDialog(v.env, widgets.WindowOf(v.body), v.ShowRule) }

func (v *Screen) createRule(t *ruleeditor.Template) {
	v.rule.Create(t)
	v.setBody(v.rule.Content)
}

// CreateRuleFor opens the editor with a new rule for one type of event in a stream.
func (v *Screen) CreateRuleFor(stream admin.StreamRef, eventType string) {
	v.rule.CreateFor(stream, eventType)
	v.setBody(v.rule.Content)
}

func (v *Screen) edit(r admin.Rule) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		rule, err := ruleeditor.Load(ctx, v.env.Owner, r.RuleRef)
		return func() {
			v.rule.Edit(rule)
			v.setBody(v.rule.Content)
		}, err
	}, v.onEditError)
}

func (v *Screen) closeEditor() { v.setBody(v.tabsView) }

func (v *Screen) setBody(o fyne.CanvasObject) {
	v.newRule.Hidden = o != v.tabsView // it would discard the editor's draft
	v.newRule.Refresh()
	v.body.Objects = []fyne.CanvasObject{o}
	v.body.Refresh()
}

// newErrorSink returns a function that shows one loader's error, or clears it when
// called with nil.
func (v *Screen) newErrorSink() func(error) {
	i := len(v.failures)
	v.failures = append(v.failures, "")
	return func(err error) {
		if errors.Is(err, context.Canceled) {
			return
		}
		v.failures[i] = ""
		if err != nil {
			v.failures[i] = format.Error(err)
		}
		v.showErrors()
	}
}

// showErrors displays the first current error.
func (v *Screen) showErrors() {
	text := ""
	if i := slices.IndexFunc(v.failures, func(s string) bool { return s != "" }); i >= 0 {
		text = v.failures[i]
	}
	if v.errorText.SetOrHide(text) {
		v.body.Refresh()
	}
}
