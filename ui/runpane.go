package ui

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

const (
	// maxAttemptLines is the number of recent attempts listed.
	maxAttemptLines = 10

	// maxMatchedEvents is the number of matched events listed.
	maxMatchedEvents = 12
)

// runPane shows a run, its attempts and the available operations.
type runPane struct {
	*itemPane
	env      *env
	console  console.Automations
	ref      console.RunRef // zero for none
	run      console.Run
	reloader *reloader

	state             *label
	retry, skip, stop *widget.Button
	info              *paragraph
	attempts          *fyne.Container
	onToggle          func() // called when the pane opens or closes
}

func newRunPane(s *env, a console.Automations, onToggle func()) *runPane {
	p := &runPane{
		env: s, console: a, onToggle: onToggle, state: newLabel("", colorMuted),
		info: newParagraph("", colorMuted), attempts: vBox(smallGap),
	}
	p.reloader = &reloader{runAsync: s.runAsync, prepare: p.prepare, onDone: func(err error) {
		if err != nil {
			p.showError(sentence("cannot load the run: " + err.Error()))
		}
	}}
	p.retry = newIconButton("Retry", theme.ViewRefreshIcon(), func() { p.operate(console.RetryRun) })
	p.skip = newButton("Skip", func() { p.operate(console.SkipRun) })
	p.stop = newButton("Cancel", func() { p.operate(console.CancelRun) })
	copyID := newCopyButton("", func() string { return p.ref.ID })
	open := newButton("Open stream", func() { p.env.openStream(p.ref.StreamRef) })
	open.Importance = widget.LowImportance
	body := container.NewVScroll(padded(vBox(10, p.attempts, p.info), gap, smallGap))
	p.itemPane = newItemPane(hBoxLeft(p.retry, p.skip, p.stop, open), body, p.close, padded(p.state, smallGap, 0), copyID.Button)
	p.name.truncateMiddle = true
	return p
}

func (p *runPane) open(ref console.RunRef) {
	if p.ref == ref {
		return
	}
	p.ref, p.run = ref, console.Run{}
	p.showError("")
	p.reloader.reload()
}

func (p *runPane) reload() {
	if p.ref != (console.RunRef{}) {
		p.reloader.reload()
	}
}

func (p *runPane) prepare() func(context.Context) (func(), error) {
	ref := p.ref
	return func(ctx context.Context) (func(), error) {
		run, err := p.console.RuleRun(ctx, ref)
		return func() {
			if ref == p.ref && ref != (console.RunRef{}) && !reflect.DeepEqual(run, p.run) {
				p.show(run)
			}
		}, err
	}
}

func (p *runPane) show(run console.Run) {
	p.run = run
	p.name.set("Run " + run.ID)
	p.updateButton(p.retry, console.RetryRun)
	p.updateButton(p.skip, console.SkipRun)
	p.updateButton(p.stop, console.CancelRun)
	p.refreshTimes()
	if p.content.Hidden {
		p.content.Show()
		p.onToggle()
	}
	p.content.Refresh()
}

// updateButton shows b only if op applies to the run.
func (p *runPane) updateButton(b *widget.Button, op console.RunOperation) {
	label := operationName(p.run, op)
	b.SetText(label)
	b.Hidden = label == ""
}

// operationName returns the button label for op, or "" if op does not apply to r.
func operationName(r console.Run, op console.RunOperation) string {
	switch op {
	case console.RetryRun:
		switch {
		case r.Held:
			return "Resume"
		case r.Status == console.RunRetrying:
			return "Retry now"
		case r.Status != console.RunSucceeded && r.Status != console.RunPending:
			return "Retry"
		}
	case console.SkipRun:
		switch r.Status {
		case console.RunPending, console.RunRetrying, console.RunDeadLettered:
			return "Skip"
		}
	case console.CancelRun:
		switch r.Status {
		case console.RunPending, console.RunRunning, console.RunRetrying:
			return "Cancel"
		}
	}
	return ""
}

// operate applies op to the run in the background.
func (p *runPane) operate(op console.RunOperation) {
	ref := p.ref
	p.showError("")
	p.env.runAsync(func(ctx context.Context) (func(), error) {
		return func() {
			p.reload()
			p.env.reload() // also update the lists
		}, p.console.OperateRun(ctx, ref, op)
	}, func(err error) {
		if ref == p.ref {
			p.showError(sentence(err.Error()))
			p.reload()
		}
	})
}

func (p *runPane) close() {
	p.ref, p.run = console.RunRef{}, console.Run{}
	if !p.content.Hidden {
		p.content.Hide()
		p.onToggle()
	}
}

func (p *runPane) refreshTimes() {
	if p.run.ID == "" {
		return
	}
	now := p.env.now()
	p.state.setColored(runState(p.run, now))
	p.info.set(runInfo(p.run, now))
	p.showAttempts(now)
}

// showAttempts lists the attempts, newest first.
func (p *runPane) showAttempts(now time.Time) {
	p.attempts.RemoveAll()
	all := p.run.Attempts
	for i := range min(len(all), maxAttemptLines) {
		a := all[len(all)-1-i]
		color, text := theme.ColorNameError, sentence(a.Error)
		switch {
		case a.Error != "":
		case a.Ended.IsZero():
			color, text = theme.ColorNamePrimary, "Running…"
		default:
			color, text = theme.ColorNameSuccess, "Succeeded."
		}
		p.attempts.Add(vBox(2, caption(attemptTitle(a, now)), newParagraph(text, color)))
	}
	if more := len(all) - maxAttemptLines; more > 0 {
		p.attempts.Add(caption("and " + plural(more, "earlier attempt", "earlier attempts")))
	}
	if len(all) == 0 {
		p.attempts.Add(newParagraph("No attempts yet.", colorMuted))
	}
}

// attemptTitle formats an attempt's number, start, duration and failure reason.
func attemptTitle(a console.Attempt, now time.Time) string {
	title := fmt.Sprintf("Attempt %s · %s", number(a.Number), timestamp(a.Started, now))
	if took := a.Ended.Sub(a.Started); !a.Ended.IsZero() && took >= 100*time.Millisecond {
		title += fmt.Sprintf(" · %.1f s", took.Seconds())
	}
	if a.Reason != "" {
		title += " · " + strings.ReplaceAll(a.Reason, "_", " ")
	}
	return title
}

// runInfo describes a run's trigger and progress.
func runInfo(r console.Run, now time.Time) string {
	var lines []string
	if r.Held {
		lines = append(lines, "This run was restored from a backup and may already have run. It is held until you resume or skip it.")
	}
	if r.Step != "" {
		lines = append(lines, "Progress: "+sentence(r.Step))
	}
	if r.Scope != "" {
		lines = append(lines, "Scope: "+r.Scope)
	}
	lines = append(lines,
		fmt.Sprintf("Rule %s fired at event %s of %s, %s.", r.Rule, number(r.FiredAt), fullName(r.StreamRef), timestamp(r.CreatedAt, now)),
		"Triggered by "+positions(r.Matched))
	return strings.Join(lines, "\n")
}

// positions formats event positions as in "events #4, #7".
func positions(list []uint64) string {
	if len(list) == 0 {
		return "no event"
	}
	var parts []string
	for _, p := range list[:min(len(list), maxMatchedEvents)] {
		parts = append(parts, "#"+number(p))
	}
	noun := "events "
	if len(list) == 1 {
		noun = "event "
	}
	text := noun + strings.Join(parts, ", ")
	if more := len(list) - len(parts); more > 0 {
		text += " and " + number(more) + " more"
	}
	return text
}
