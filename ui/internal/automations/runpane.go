package automations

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

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// maxAttemptLines is the number of recent attempts listed.
	maxAttemptLines = 10

	// maxMatchedEvents is the number of matched events listed.
	maxMatchedEvents = 12
)

// runPane shows a run, its attempts and the available operations.
type runPane struct {
	*widgets.ItemPane
	env      *shell.Env
	ref      admin.RunRef // zero for none
	run      admin.Run
	reloader *shell.Reloader

	state             *widgets.Label
	retry, skip, stop *widgets.Button
	info              *widgets.Paragraph
	attempts          *fyne.Container
	onToggle          func() // called when the pane opens or closes
}

func newRunPane(env *shell.Env, onToggle func()) *runPane {
	p := &runPane{
		env: env, onToggle: onToggle, state: widgets.NewLabel("", style.ColorMuted),
		info: widgets.NewParagraph("", style.ColorMuted), attempts: widgets.VBox(style.SmallGap),
	}
	p.reloader = &shell.Reloader{RunAsync: env.RunAsync, Prepare: p.prepare, OnDone: func(err error) {
		if err != nil {
			p.ShowError(wording.Sentence("cannot load the run: " + format.ErrorClause(err)))
		}
	}}
	p.retry = widgets.NewIconButton("Retry", theme.ViewRefreshIcon(), func() { p.operate(admin.RetryRun) })
	p.skip = widgets.NewButton("Skip", func() { p.operate(admin.SkipRun) })
	p.stop = widgets.NewButton("Cancel", func() { p.operate(admin.CancelRun) })
	copyID := widgets.NewCopyButton("", func() string { return p.ref.ID })
	open := widgets.NewButton("Open stream", p.openStream)
	open.Importance = widget.LowImportance
	body := container.NewVScroll(widgets.Padded(widgets.VBox(10, p.attempts, p.info), style.Gap, style.SmallGap))
	p.ItemPane = widgets.NewItemPane(
		widgets.HBoxLeft(p.retry, p.skip, p.stop, open),
		body, p.close,
		widgets.Padded(p.state, style.SmallGap, 0),
		copyID.Button,
	)
	p.Name.TruncateMiddle = true
	return p
}

func (p *runPane) open(ref admin.RunRef) {
	if p.ref == ref {
		return
	}
	p.ref, p.run = ref, admin.Run{}
	p.ShowError("")
	p.reloader.Reload()
}

// openStream shows the last event that has caused the run, or else the position at which the rule fired.
func (p *runPane) openStream() {
	position := p.run.FiredAt
	if n := len(p.run.Matched); n > 0 {
		position = p.run.Matched[n-1]
	}
	p.env.Navigate(shell.Link{To: shell.ToStream, Stream: p.ref.StreamRef, Position: position})
}

func (p *runPane) reload() {
	if p.ref != (admin.RunRef{}) {
		p.reloader.Reload()
	}
}

func (p *runPane) prepare() func(context.Context) (func(), error) {
	ref := p.ref
	return func(ctx context.Context) (func(), error) {
		run, err := p.env.Owner.RuleRun(ctx, ref)
		return func() {
			if ref == p.ref && ref != (admin.RunRef{}) && !reflect.DeepEqual(run, p.run) {
				p.show(run)
			}
		}, err
	}
}

func (p *runPane) show(run admin.Run) {
	p.run = run
	p.Name.Set("Run " + run.ID)
	p.updateButton(p.retry, admin.RetryRun)
	p.updateButton(p.skip, admin.SkipRun)
	p.updateButton(p.stop, admin.CancelRun)
	p.refreshTimes()
	if p.Content.Hidden {
		p.Content.Show()
		p.onToggle()
	}
	p.Content.Refresh()
}

// updateButton shows b only if op applies to the run.
func (p *runPane) updateButton(b *widgets.Button, op admin.RunOperation) {
	label := operationName(p.run, op)
	b.SetText(label)
	b.Hidden = label == ""
}

// operationName returns the button label for op, or "" if op does not apply to r.
func operationName(r admin.Run, op admin.RunOperation) string {
	switch op {
	case admin.RetryRun:
		switch {
		case r.Held:
			return "Resume"
		case r.Status == admin.RunRetrying:
			return "Retry now"
		case r.Status != admin.RunSucceeded && r.Status != admin.RunPending:
			return "Retry"
		}
	case admin.SkipRun:
		switch r.Status {
		case admin.RunPending, admin.RunRetrying, admin.RunDeadLettered:
			return "Skip"
		}
	case admin.CancelRun:
		switch r.Status {
		case admin.RunPending, admin.RunRunning, admin.RunRetrying:
			return "Cancel"
		}
	}
	return ""
}

// operate applies op to the shown run. It asks before it retries an outdated run.
func (p *runPane) operate(op admin.RunOperation) {
	ref := p.ref
	if op != admin.RetryRun {
		p.send(ref, op)
		return
	}
	confirmOutdated(p.env, widgets.WindowOf(p.Content), p.run, func() { p.send(ref, op) })
}

// send applies op to a run in the background.
func (p *runPane) send(ref admin.RunRef, op admin.RunOperation) {
	p.ShowError("")
	p.env.RunAsync(func(ctx context.Context) (func(), error) {
		return func() {
			p.reload()
			p.env.Reload() // also update the lists
		}, p.env.Owner.OperateRun(ctx, ref, op)
	}, func(err error) {
		if ref == p.ref {
			p.ShowError(format.Error(err))
			p.reload()
		}
	})
}

func (p *runPane) close() {
	p.ref, p.run = admin.RunRef{}, admin.Run{}
	if !p.Content.Hidden {
		p.Content.Hide()
		p.onToggle()
	}
}

func (p *runPane) refreshTimes() {
	if p.run.ID == "" {
		return
	}
	now := p.env.Now()
	p.state.SetColored(runStatus(p.run, now))
	p.info.Set(runInfo(p.run, now))
	p.showAttempts(now)
}

// showAttempts lists the attempts, newest first.
func (p *runPane) showAttempts(now time.Time) {
	p.attempts.RemoveAll()
	all := p.run.Attempts
	for i := range min(len(all), maxAttemptLines) {
		a := all[len(all)-1-i]
		color, text := theme.ColorNameError, wording.Sentence(a.Error)
		switch {
		case a.Error != "":
		case a.Ended.IsZero():
			color, text = theme.ColorNamePrimary, "Running…"
		default:
			color, text = theme.ColorNameSuccess, "Succeeded."
		}
		p.attempts.Add(widgets.VBox(2, widgets.SmallPrint(attemptTitle(a, now)), widgets.NewParagraph(text, color)))
	}
	if more := len(all) - maxAttemptLines; more > 0 {
		p.attempts.Add(widgets.Caption("and " + format.Plural(more, "earlier attempt", "earlier attempts")))
	}
	if len(all) == 0 {
		p.attempts.Add(widgets.NewParagraph("No attempts yet.", style.ColorMuted))
	}
}

// attemptTitle formats an attempt's number, start, duration and failure reason.
func attemptTitle(a admin.Attempt, now time.Time) string {
	title := fmt.Sprintf("Attempt %s · %s", format.Number(a.Number), format.Timestamp(a.Started, now))
	if took := a.Ended.Sub(a.Started); !a.Ended.IsZero() && took >= 100*time.Millisecond {
		title += fmt.Sprintf(" · %.1f s", took.Seconds())
	}
	if a.Reason != "" {
		title += " · " + strings.ReplaceAll(a.Reason, "_", " ")
	}
	return title
}

// runInfo describes a run's trigger and progress.
func runInfo(r admin.Run, now time.Time) string {
	var lines []string
	if r.Held {
		lines = append(lines, "This run may already have run before a restore, or on another copy of the relay. It is held until you resume or skip it.")
	}
	if r.Reason != "" {
		lines = append(lines, "Reason: "+r.Reason)
	}
	if r.Step != "" {
		lines = append(lines, "Progress: "+wording.Sentence(r.Step))
	}
	if r.Active != nil {
		lines = append(lines, "This run is for the "+format.StartOrEnd(*r.Active)+" of the condition.")
	}
	if r.Scope != "" {
		lines = append(lines, "Scope: "+r.Scope)
	}
	lines = append(lines,
		fmt.Sprintf("Rule %s fired at event %s of %s, %s.",
			r.Rule,
			format.Number(r.FiredAt),
			format.FullName(r.StreamRef),
			format.Timestamp(r.CreatedAt, now),
		),
		"Triggered by "+positions(r.Matched))
	return strings.Join(lines, "\n")
}

// positions formats event positions as in "events #4, #7".
func positions(list []uint64) string {
	if len(list) == 0 {
		return "no event"
	}
	noun := "events "
	if len(list) == 1 {
		noun = "event "
	}
	return noun + wording.ListFunc(list, maxMatchedEvents, func(p uint64) string { return "#" + format.Number(p) })
}
