package automations

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// bulkResult is the outcome of retrying or skipping all dead letters.
type bulkResult struct {
	op       console.RunOperation
	done     int
	events   int // failed evaluations, which cannot be retried
	failed   int
	firstErr error
	abortErr error // why the operation ended early, or nil
}

// createFooter creates the count and the "Retry all" and "Skip all" buttons.
func (v *deadLetters) createFooter() {
	retry := widgets.NewButton("Retry all", func() { v.applyToAll(console.RetryRun) })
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
	widgets.Confirm(widgets.WindowOf(v.body), "Skip all dead letters?",
		"Failed runs will not be retried, and failed evaluations will be acknowledged.", "Skip all", func(yes bool) {
			if yes {
				v.applyToAll(console.SkipRun)
			}
		})
}

// applyToAll applies op to all current dead letters, including unlisted ones.
func (v *deadLetters) applyToAll(op console.RunOperation) {
	if len(v.all) == 0 {
		return
	}
	newest := v.all[0].Number
	v.bulk.start(func(ctx context.Context) string {
		return v.resolveAll(ctx, newest, op).summary(v.env.Now())
	})
}

// resolveAll applies op from newest down to the oldest dead letter. A run that fails
// again gets a higher number, so the loop terminates.
func (v *deadLetters) resolveAll(ctx context.Context, newest uint64, op console.RunOperation) bulkResult {
	d := bulkResult{op: op}
	for before := newest + 1; ; {
		list, err := v.env.Console.DeadLetters(ctx, before, maxDeadLetters)
		if err != nil || len(list) == 0 {
			d.abortErr = cmp.Or(ctx.Err(), err)
			return d
		}
		for _, l := range list {
			before = l.Number
			if l.Run == "" && op == console.RetryRun {
				d.events++
				continue
			}
			err := v.resolve(ctx, l, op)
			if err != nil && ctx.Err() != nil {
				d.abortErr = ctx.Err()
				return d
			}
			if err != nil {
				d.failed++
				d.firstErr = cmp.Or(d.firstErr, err)
				continue
			}
			d.done++
			v.bulk.done.Add(1)
		}
	}
}

// resolve applies op to a run, or acknowledges a failed evaluation.
func (v *deadLetters) resolve(ctx context.Context, l console.DeadLetter, op console.RunOperation) error {
	if l.Run == "" {
		return v.env.Console.Acknowledge(ctx, l.StreamRef, l.Number)
	}
	return v.env.Console.OperateRun(ctx, console.RunRef{StreamRef: l.StreamRef, ID: l.Run}, op)
}

// summary describes the outcome. It includes the time because it stays on screen.
func (r bulkResult) summary(now time.Time) string {
	parts := []string{"At " + now.Local().Format(format.ClockLayout) + ","}
	if r.op == console.RetryRun {
		parts = append(parts, format.Plural(r.done, "run was", "runs were"), "queued for retry.")
	} else {
		parts = append(parts, format.Plural(r.done, "dead letter was", "dead letters were"), "skipped.")
	}
	if r.failed > 0 {
		parts = append(parts, "Could not process "+format.Plural(r.failed, "other", "others")+":", format.Sentence(r.firstErr.Error()))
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
		parts = append(parts, "Stopped; older dead letters are unchanged.")
	case r.abortErr != nil:
		parts = append(parts, "Older dead letters are unchanged:", format.Sentence(r.abortErr.Error()))
	}
	return strings.Join(parts, " ")
}
