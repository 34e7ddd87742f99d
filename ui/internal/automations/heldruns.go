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
	resume := widgets.NewButton("Resume all", func() { h.applyToAll(admin.RetryRun) })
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
