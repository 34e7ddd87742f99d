package ui

import (
	"context"
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// maxStreamLines limits the per-stream status lines of a rule.
const maxStreamLines = 5

// ruleDetail shows a rule's summary, status and recent runs.
type ruleDetail struct {
	env     *env
	console console.Automations
	rule    console.Rule
	shown   bool

	name, version       *label
	summary             *paragraph
	status              *paragraph
	errorText           *paragraph
	on                  *widget.Check
	updating            bool // suppresses callbacks during programmatic changes
	runs                *runList
	pane                *runPane
	info                *fyne.Container
	detailView, content *fyne.Container
	placeholder         fyne.CanvasObject
}

func newRuleDetail(s *env, a console.Automations, onDone func(error), edit func(console.Rule)) *ruleDetail {
	d := &ruleDetail{
		env: s, console: a, name: bold(""), version: caption(""), summary: newParagraph("", theme.ColorNameForeground),
		status: newMessage(colorMuted), errorText: newMessage(theme.ColorNameError),
	}
	d.name.truncate, d.name.truncateMiddle, d.name.sizeName = true, true, theme.SizeNameSubHeadingText
	d.on = newCheck("Enabled", d.onSwitch)
	change := newIconButton("Edit", theme.DocumentCreateIcon(), func() { edit(d.rule) })
	archive := newButton("Archive…", d.confirmArchive)
	d.info = vBox(0, widget.NewSeparator(), padded(vBox(smallGap,
		d.summary, d.status, d.errorText, hBoxLeft(d.on, change, archive),
	), gap, 10))
	d.pane = newRunPane(s, a, func() { d.detailView.Refresh(); d.runs.list.Refresh() })
	d.runs = newRunList(s, a, &runColumns, runCells(s), d.pane, onDone)
	d.runs.emptyText = "This rule has not fired yet."
	title := newContainer(fixedHeight(32), hBoxGrow(smallGap, 0, d.name, chip(d.version, theme.ColorNameBackground)))
	heading := vBox(0, widget.NewSeparator(), newHeader(&runColumns), widget.NewSeparator())
	d.detailView = newContainer(&detailLayout{minListHeight: minListHeight}, vBox(0, padded(title, gap, 8)), d.info, heading, d.runs.body, d.pane.content)
	d.placeholder = emptyState("No rule selected", newParagraph("Select a rule to see its details and runs.", colorMuted))
	d.content = container.NewStack(d.placeholder)
	return d
}

// show displays a rule. The run list is kept if the rule and version are unchanged.
func (d *ruleDetail) show(r console.Rule) {
	same := d.shown && r.RuleRef == d.rule.RuleRef && r.Version == d.rule.Version
	d.rule, d.shown = r, true
	d.name.set(ruleName(r.RuleRef))
	d.version.set("version " + number(r.Version))
	d.summary.set(r.Told)
	d.updating = true
	d.on.SetChecked(r.On)
	d.updating = false
	d.refreshTimes()
	if !same {
		d.showError("")
		d.pane.close()
		d.runs.setQuery(console.RunQuery{In: console.StreamRef{Space: r.Space}, Rule: r.Name})
	}
	if d.content.Objects[0] != d.detailView {
		d.content.Objects = []fyne.CanvasObject{d.detailView}
	}
	d.content.Refresh()
}

func (d *ruleDetail) clear() {
	if !d.shown {
		return
	}
	d.shown, d.rule = false, console.Rule{}
	d.pane.close()
	d.content.Objects = []fyne.CanvasObject{d.placeholder}
	d.content.Refresh()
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
	d.status.setOrHide(ruleStatus(d.rule, d.env.now()))
	d.runs.refreshTimes()
}

// ruleStatus formats a rule's description, errors and per-stream state.
func ruleStatus(r console.Rule, now time.Time) string {
	var lines []string
	if r.Description != "" {
		lines = append(lines, r.Description)
	}
	for i, s := range r.Streams {
		where := fullName(console.StreamRef{Space: r.Space, Name: s.Stream})
		if s.Trouble != "" {
			lines = append(lines, fmt.Sprintf("Evaluation failed in %s: %s", where, sentence(s.Trouble)))
		}
		if len(r.Streams) > 1 && i < maxStreamLines {
			state, _ := ruleState(console.Rule{On: r.On, Streams: []console.RuleInStream{s}}, now)
			lines = append(lines, fmt.Sprintf("%s: %s, %s behind, last fired %s", where, state, number(s.Behind), ago(s.FiredAt, now)))
		}
	}
	if more := len(r.Streams) - maxStreamLines; more > 0 {
		lines = append(lines, "and "+plural(more, "more stream", "more streams"))
	}
	return strings.Join(lines, "\n")
}

// onSwitch enables or disables the rule.
func (d *ruleDetail) onSwitch(on bool) {
	if d.updating {
		return
	}
	ref := d.rule.RuleRef
	d.apply(func(ctx context.Context) error { return d.console.SwitchRule(ctx, ref, on) })
}

func (d *ruleDetail) confirmArchive() {
	ref := d.rule.RuleRef
	all, _ := ruleTotals(d.rule)
	text := "The rule will stop running. Its past events stay in the streams."
	if n := all.Waiting + all.Running; n > 0 {
		text = "The rule will stop running, and " + plural(n, "unfinished run", "unfinished runs") + " will be cancelled."
	}
	confirm(windowOf(d.content), "Archive rule “"+shortenMiddle(ref.Name, maxTitleLen)+"”?",
		text, "Archive", func(yes bool) {
			if yes {
				d.apply(func(ctx context.Context) error { return d.console.ArchiveRule(ctx, ref) })
			}
		})
}

// apply runs change in the background and shows its error.
func (d *ruleDetail) apply(change func(context.Context) error) {
	ref := d.rule.RuleRef
	d.showError("")
	d.env.runAsync(func(ctx context.Context) (func(), error) {
		return d.env.reload, change(ctx)
	}, func(err error) {
		if ref == d.rule.RuleRef {
			d.show(d.rule) // revert the checkbox
			d.showError(sentence(err.Error()))
		}
	})
}

func (d *ruleDetail) showError(message string) {
	if d.errorText.setOrHide(message) {
		d.detailView.Refresh()
	}
}
