package automations

import (
	"context"
	"errors"
	"strings"
	"time"

	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// deadLetterResult is the outcome of retrying or skipping all dead letters.
type deadLetterResult struct {
	bulkResult
	op     admin.RunOperation
	events int // failed evaluations, which cannot be retried
}

// createFooter creates the count and the "Retry all" and "Skip all" buttons.
func (v *deadLetters) createFooter() {
	retry := widgets.NewButton("Retry all", func() { v.applyToAll(admin.RetryRun) })
	skip := widgets.NewButton("Skip all…", v.confirmSkipAll)
	retry.Importance, skip.Importance = widget.LowImportance, widget.LowImportance
	v.bulk = newBulkOperation(v.env, v.updateSummary, retry, skip)

	v.summary.Truncate = true
	v.footer = widgets.VBox(0,
		widget.NewSeparator(),
		widgets.Padded(widgets.HBoxGrow(style.SmallGap, 0, v.summary, v.bulk.stop, retry, skip), style.Gap, 0),
	)
}

// updateSummary shows the count, and the progress or result of a bulk operation.
func (v *deadLetters) updateSummary() {
	text := format.Plural(len(v.all), "dead letter", "dead letters")
	if len(v.all) >= maxDeadLetters {
		text = "newest " + text
	}
	if v.bulk.busy {
		text = "Working…"
		if done := v.bulk.done.Load(); done > 0 {
			text += " " + format.Number(uint64(done)) + " so far"
		}
	}
	v.summary.Set(text)
	v.footer.Refresh()
	v.message.Set(v.bulk.result)
	if empty := v.bulk.result == ""; v.outcome.Hidden != empty {
		v.outcome.Hidden = empty
		v.body.Refresh()
	}
}

func (v *deadLetters) confirmSkipAll() {
	shell.Confirm(widgets.WindowOf(v.body), "Skip all dead letters?",
		"Failed runs will not be retried, and failed evaluations will be acknowledged.", "Skip all", func() { v.applyToAll(admin.SkipRun) })
}

// applyToAll applies op to all current dead letters, including unlisted ones.
func (v *deadLetters) applyToAll(op admin.RunOperation) {
	if len(v.all) == 0 {
		return
	}
	newest := v.all[0].Number
	v.bulk.start(func(ctx context.Context) string {
		return v.resolveAll(ctx, newest, op).summary(v.env.Now())
	})
}

// resolveAll applies op to the dead-lettered runs. A skip also acknowledges the failed
// evaluations up to the number newest.
func (v *deadLetters) resolveAll(ctx context.Context, newest uint64, op admin.RunOperation) deadLetterResult {
	q := admin.RunQuery{Status: []admin.RunStatus{admin.RunDeadLettered}, Limit: maxDeadLetters}
	result := deadLetterResult{bulkResult: v.bulk.operateRuns(ctx, q, op), op: op}

	for before := newest + 1; result.abortErr == nil; {
		list, err := v.env.Owner.DeadLetters(ctx, before, maxDeadLetters)
		if err != nil || len(list) == 0 {
			result.abortErr = err
			break
		}
		before = list[len(list)-1].Number

		for _, l := range list {
			switch {
			case l.Run != "" || result.abortErr != nil:
			case op == admin.RetryRun:
				result.events++
			default:
				err := v.env.Owner.Acknowledge(ctx, l.StreamRef, l.Number)
				v.bulk.record(ctx, &result.bulkResult, err)
			}
		}
	}
	return result
}

// summary describes the outcome. It includes the time because it stays on screen.
func (r deadLetterResult) summary(now time.Time) string {
	parts := []string{"At " + now.Local().Format(format.ClockLayout) + ","}
	if r.op == admin.RetryRun {
		parts = append(parts, format.Plural(r.done, "run was", "runs were"), "queued for retry.")
	} else {
		parts = append(parts, format.Plural(r.done, "dead letter was", "dead letters were"), "skipped.")
	}
	if r.failed > 0 {
		parts = append(parts, "Could not process "+format.Plural(r.failed, "other", "others")+":", format.Error(r.firstErr))
	}
	if r.outdated > 0 {
		parts = append(parts, describeOutdated(r.outdated))
	}
	if r.events > 0 {
		parts = append(
			parts,
			format.Plural(r.events, "failed evaluation remains", "failed evaluations remain")+":",
			"these can only be acknowledged.",
		)
	}
	switch {
	case errors.Is(r.abortErr, context.Canceled):
		parts = append(parts, "Stopped; the other dead letters are unchanged.")
	case r.abortErr != nil:
		parts = append(parts, "The other dead letters are unchanged:", format.Error(r.abortErr))
	}
	return strings.Join(parts, " ")
}
