package ui

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// heldBanner offers to resume or skip the runs that are held after a restore.
type heldBanner struct {
	env     *env
	console console.Automations
	count   int // at most format.MaxCount+1
	bulk    *bulkOperation

	message *paragraph
	content *fyne.Container
}

func newHeldBanner(s *env, a console.Automations, openList func()) *heldBanner {
	h := &heldBanner{env: s, console: a, message: newParagraph("", theme.ColorNameForeground)}
	resume := newButton("Resume all", func() { h.applyToAll(console.RetryRun) })
	skip := newButton("Skip all", func() { h.applyToAll(console.SkipRun) })
	h.bulk = newBulkOperation(s, h.render, resume, skip)
	view := newButton("View runs", openList)
	view.Importance = widget.LowImportance
	h.content = vBox(0, newPanel(colorTint, colorNone, cornerRadius, padded(hBoxGrow(smallGap, 0, newContainer(maxWidth(readableWidth), h.message), view, h.bulk.stop, skip, resume), gap, smallGap)))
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
		h.message.set("Working…")
	case h.count > 0:
		h.message.set(strings.TrimSpace(heldSummary(h.count) + " " + h.bulk.result))
	}
	h.content.Hidden = h.count == 0
	h.content.Refresh()
}

func heldSummary(n int) string {
	if n == 1 {
		return "1 restored run is held because it may already have run."
	}
	return cappedCount(n) + " restored runs are held because they may already have run."
}

func (h *heldBanner) applyToAll(op console.RunOperation) {
	h.bulk.start(func(ctx context.Context) string {
		err := h.each(ctx, func(r console.Run) error { return h.console.OperateRun(ctx, r.RunRef, op) })
		if err == nil || ctx.Err() != nil { // the remaining count is feedback enough
			return ""
		}
		return sentence(err.Error())
	})
}

// each calls do for every held run, even after an error, and returns the first error.
func (h *heldBanner) each(ctx context.Context, do func(console.Run) error) (first error) {
	q := heldQuery(runPageSize)
	for {
		list, err := h.console.RuleRuns(ctx, q)
		if err != nil {
			return err
		}
		for _, r := range list.Runs {
			if ctx.Err() != nil {
				return first
			}
			if err := do(r); err != nil && first == nil {
				first = err
			}
		}
		if list.Next == 0 {
			return first
		}
		q.Before = list.Next
	}
}

func heldQuery(limit int) console.RunQuery {
	return console.RunQuery{Status: unfinished, Held: true, Limit: limit}
}
