package automations

import (
	"cmp"
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// heldBanner offers to resume or skip the runs that are held after a restore.
type heldBanner struct {
	count int // at most format.MaxCount+1
	bulk  *bulkOperation

	message *widgets.Paragraph
	content *fyne.Container
}

func newHeldBanner(env *shell.Env, openList func()) *heldBanner {
	h := &heldBanner{message: widgets.NewParagraph("", theme.ColorNameForeground)}
	resume := widgets.NewButton("Resume all", func() { h.resumeAll(env) })
	skip := widgets.NewButton("Skip all", func() { h.applyToAll(admin.SkipRun) })
	h.bulk = newBulkOperation(env, h.render, resume, skip)
	view := widgets.NewButton("View runs", openList)
	view.Importance = widget.LowImportance
	h.content = widgets.VBox(0, widgets.NewPanel(
		style.ColorTint, style.ColorNone, style.CornerRadius,
		widgets.Padded(widgets.HBoxGrow(style.SmallGap, 0,
			widgets.NewContainer(widgets.MaxWidth(style.ReadableWidth), h.message),
			view, h.bulk.stop, skip, resume,
		), style.Gap, style.SmallGap),
	))
	h.content.Hide()
	return h
}

func (h *heldBanner) show(n int) {
	h.count = n
	h.render()
}

func (h *heldBanner) render() {
	switch {
	case h.bulk.busy:
		h.message.Set("Working…")
	case h.count > 0:
		h.message.Set(strings.TrimSpace(problem.DescribeHeld(h.count) + " " + h.bulk.result))
	}
	h.content.Hidden = h.count == 0
	h.content.Refresh()
}

// resumeAll retries the held runs. It asks first if the relay is on hold, and so may be a test.
func (h *heldBanner) resumeAll(env *shell.Env) {
	const text = "This relay is on hold, because it may be a test restore or a copy. The runs call your real devices, " +
		"and later runs are held again. Overview says how to end the hold."
	resume := func() { h.applyToAll(admin.RetryRun) }
	window := widgets.WindowOf(h.content)

	env.RunAsync(func(ctx context.Context) (func(), error) {
		overview, err := env.Owner.Overview(ctx)
		if !problem.List(overview.Problems).Has(problem.OnHold, problem.CopyOnHold) {
			return resume, err
		}
		return func() { shell.Confirm(window, "Resume the held runs?", text, "Resume all", resume) }, err
	}, func(err error) { widgets.ShowError(window, "Cannot resume the runs", err) })
}

func (h *heldBanner) applyToAll(op admin.RunOperation) {
	h.bulk.start(func(ctx context.Context) string {
		result := h.bulk.operateRuns(ctx, problem.HeldQuery(runPageSize), op)
		if ctx.Err() != nil { // the remaining count is feedback enough
			return ""
		}

		text := format.Error(cmp.Or(result.abortErr, result.firstErr))
		if result.outdated > 0 {
			text = strings.TrimSpace(describeOutdated(result.outdated) + " " + text)
		}
		return text
	})
}
