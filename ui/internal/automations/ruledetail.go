package automations

import (
	"context"
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/ruleeditor"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxStreamLines limits the per-stream status lines of a rule.
const maxStreamLines = 5

// ruleDetail shows a rule's summary, status and recent runs.
type ruleDetail struct {
	env   *shell.Env
	rule  admin.Rule
	shown bool

	name, version *widgets.Label
	summary       *widgets.Paragraph
	status        *widgets.Paragraph
	errorText     *widgets.Paragraph
	on            *widgets.Check
	updating      bool // suppresses callbacks during programmatic changes
	runs          *runList
	pane          *runPane
	info          *fyne.Container
	content       *fyne.Container
}

func newRuleDetail(env *shell.Env, onDone func(error), edit func(admin.Rule), onResize func()) *ruleDetail {
	d := &ruleDetail{
		env:       env,
		name:      widgets.Title(""),
		version:   widgets.Caption(""),
		summary:   widgets.NewParagraph("", theme.ColorNameForeground),
		status:    widgets.NewMessage(style.ColorMuted),
		errorText: widgets.NewMessage(theme.ColorNameError),
	}
	d.name.Truncate, d.name.TruncateMiddle = true, true
	d.on = widgets.NewCheck("Enabled", d.onSwitch)
	change := widgets.NewButton("Edit", func() { edit(d.rule) })
	archive := widgets.NewButton("Archive…", d.confirmArchive)
	d.info = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(widgets.VBox(style.SmallGap,
		d.summary, d.status, d.errorText, widgets.HBoxLeft(d.on, change, archive),
	), style.Gap, 10))
	d.pane = newRunPane(env, func() { onResize(); d.content.Refresh(); d.runs.list.Refresh() })
	d.runs = newRunList(env, &runColumns, runCells(env), d.pane, onDone)
	d.runs.emptyText = "This rule has no recent runs."
	title := widgets.NewContainer(
		widgets.FixedHeight(32),
		widgets.HBoxGrow(style.SmallGap, 0, d.name, widgets.Chip(d.version, theme.ColorNameBackground)),
	)
	heading := widgets.VBox(0, widget.NewSeparator(), widgets.NewHeader(&runColumns), widget.NewSeparator())
	d.content = widgets.NewContainer(
		widgets.DetailLayout{},
		widgets.VBox(0, widgets.Padded(title, style.Gap, 8)),
		d.info, heading, d.runs.body, d.pane.Content,
	)
	return d
}

// show displays a rule. The run list is kept if the rule and version are unchanged.
func (d *ruleDetail) show(r admin.Rule) {
	same := d.shown && r.RuleRef == d.rule.RuleRef && r.Version == d.rule.Version
	d.rule, d.shown = r, true
	d.name.Set(format.RuleName(r.RuleRef))
	d.version.Set("version " + format.Number(r.Version))
	d.summary.Set(r.Summary)
	d.updating = true
	d.on.SetChecked(r.On)
	d.updating = false
	d.refreshTimes()
	if !same {
		d.showError("")
		d.pane.close()
		d.runs.setQuery(admin.RunQuery{In: admin.StreamRef{Space: r.Space}, Rule: r.Name})
	}
	d.content.Refresh()
}

func (d *ruleDetail) clear() {
	if !d.shown {
		return
	}
	d.shown, d.rule = false, admin.Rule{}
	d.pane.close()
}

func (d *ruleDetail) reload() {
	if d.shown {
		d.runs.reload()
		d.pane.reload()
	}
}

func (d *ruleDetail) refreshTimes() {
	if !d.shown {
		return
	}
	d.status.SetOrHide(ruleStatus(d.rule, d.env.Now()))
	d.runs.refreshTimes()
}

// ruleStatus formats a rule's description, errors and per-stream state.
func ruleStatus(r admin.Rule, now time.Time) string {
	var lines []string
	if r.Description != "" {
		lines = append(lines, r.Description)
	}
	all, _ := ruleTotals(r)
	if all.Active != "" {
		lines = append(lines, format.ActiveScopes(r))
	}
	if all.Warning != "" {
		lines = append(lines, "Warning: "+all.Warning)
	}
	if all.Unarmed {
		lines = append(lines, "The rule is waiting for the first event and cannot fire until then.")
	}
	if all.Overdue {
		lines = append(lines, "The expected event is overdue. The rule starts counting again when it arrives.")
	}
	if all.Pending {
		lines = append(lines, "A start or end is pending until "+shortTime(all.Due, now)+". A different report cancels it.")
	}
	for i, s := range r.Streams {
		where := format.FullName(admin.StreamRef{Space: r.Space, Name: s.Stream})
		if s.Trouble != "" {
			lines = append(lines, fmt.Sprintf("Evaluation failed in %s: %s", where, wording.Sentence(s.Trouble)))
		}
		if len(r.Streams) > 1 && i < maxStreamLines {
			state, _ := ruleState(admin.Rule{On: r.On, Streams: []admin.RuleInStream{s}}, now)
			line := fmt.Sprintf("%s: %s, %s behind", where, state, format.Number(s.Behind))
			if !s.FiredAt.IsZero() {
				line += ", last fired " + lastFired(s, now)
			}
			lines = append(lines, line)
		}
	}
	if more := len(r.Streams) - maxStreamLines; more > 0 {
		lines = append(lines, "and "+format.Plural(more, "more stream", "more streams"))
	}
	return strings.Join(lines, "\n")
}

// onSwitch enables or disables the rule.
func (d *ruleDetail) onSwitch(on bool) {
	if d.updating {
		return
	}
	ref := d.rule.RuleRef
	change := func() {
		d.apply(func(ctx context.Context) error { return d.env.Owner.SwitchRule(ctx, ref, on) })
	}
	if !on {
		d.confirmDisable(change)
		return
	}

	query := admin.BacklogQuery{RuleRef: ref}
	ruleeditor.ConfirmBacklog(d.env, widgets.WindowOf(d.content), query, change, func(err error) { d.revert(ref, err) })
}

// confirmDisable calls disable, after a confirmation if the rule has active scopes, or waiting
// runs that may switch a device off.
func (d *ruleDetail) confirmDisable(disable func()) {
	ref := d.rule.RuleRef
	text := format.ActiveScopes(d.rule)
	if all, _ := ruleTotals(d.rule); all.Waiting > 0 && d.rule.Action != "notify" {
		text = strings.TrimSpace(text + " " + format.Plural(all.Waiting, "waiting run", "waiting runs") + " will be paused.")
	}
	if text == "" {
		disable()
		return
	}

	if d.rule.Action != "notify" {
		text += " If the rule has switched a device on, the device stays on until you enable the rule."
	}
	title := "Disable rule “" + format.ShortenMiddle(ref.Name, format.MaxTitleLen) + "”?"
	widgets.Confirm(widgets.WindowOf(d.content), title, text, "Disable", func(yes bool) {
		if yes {
			disable()
		} else {
			d.revert(ref, nil)
		}
	})
}

func (d *ruleDetail) confirmArchive() {
	ref := d.rule.RuleRef
	all, _ := ruleTotals(d.rule)
	text := "The rule will stop running. Its past events stay in the streams."
	if n := all.Waiting + all.Running; n > 0 {
		text = "The rule will stop running, and " + format.Plural(n, "unfinished run", "unfinished runs") + " will be cancelled."
	}
	if all.Active != "" {
		text = format.ActiveScopes(d.rule) + " " + text
	}
	if d.rule.Action != "notify" {
		text += " If it has switched a device on, switch the device off yourself."
	}
	shell.Confirm(widgets.WindowOf(d.content), "Archive rule “"+format.ShortenMiddle(ref.Name, format.MaxTitleLen)+"”?",
		text+" If it runs at a set time, its schedule is deleted unless other rules use it.", "Archive", func() {
			d.apply(func(ctx context.Context) error { return ruleeditor.Archive(ctx, d.env.Owner, ref) })
		})
}

// apply runs change in the background and shows its error.
func (d *ruleDetail) apply(change func(context.Context) error) {
	ref := d.rule.RuleRef
	d.showError("")
	d.env.RunAsync(func(ctx context.Context) (func(), error) {
		return d.env.Reload, change(ctx)
	}, func(err error) { d.revert(ref, err) })
}

// revert resets the checkbox after a change of a rule was cancelled, or has failed with err.
func (d *ruleDetail) revert(ref admin.RuleRef, err error) {
	if ref != d.rule.RuleRef {
		return
	}
	d.show(d.rule)
	if err != nil {
		d.showError(format.Error(err))
	}
}

func (d *ruleDetail) showError(message string) {
	if d.errorText.SetOrHide(message) {
		d.content.Refresh()
	}
}
