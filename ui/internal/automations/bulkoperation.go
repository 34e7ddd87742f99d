package automations

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/admin/outdated"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// bulkOperation runs a stoppable operation on many items. It hides its start buttons
// while running.
type bulkOperation struct {
	env      *shell.Env
	buttons  []*widgets.Button
	stop     *widgets.Button // visible only while running
	onChange func()
	busy     bool
	done     atomic.Int64 // items processed so far
	result   string       // summary of the last operation; may be empty
	cancel   context.CancelFunc
}

func newBulkOperation(env *shell.Env, onChange func(), buttons ...*widgets.Button) *bulkOperation {
	v := &bulkOperation{env: env, onChange: onChange, buttons: buttons}
	v.stop = widgets.NewButton("Stop", func() { v.cancel() })
	v.stop.Importance = widget.LowImportance
	v.stop.Hide()
	return v
}

// start runs work in the background. Work returns a summary and must stop when its
// context is done.
func (op *bulkOperation) start(work func(ctx context.Context) (summary string)) {
	if op.busy {
		return
	}
	op.result = ""
	op.done.Store(0)
	op.setBusy(true)
	onDone := func(summary string) {
		op.result = summary
		op.setBusy(false)
		op.env.Reload()
	}
	op.cancel = op.env.RunCancellable(func(ctx context.Context) (func(), error) {
		summary := work(ctx)
		return func() { onDone(summary) }, nil
	}, func(err error) { onDone(format.Error(err)) })
}

func (op *bulkOperation) setBusy(busy bool) {
	op.busy = busy
	op.stop.Hidden = !busy
	for _, b := range op.buttons {
		b.Hidden = busy
	}
	op.onChange()
}

// bulkResult is the outcome of a bulk operation.
type bulkResult struct {
	done     int
	outdated int // runs that a retry has left out
	failed   int
	firstErr error
	abortErr error // why the operation ended early, or nil
}

// operateRuns applies do to all runs that match q. It retries the oldest run first, so that
// ordered runs keep their order. It skips the newest first, so that no blocked run starts.
// A retry leaves out the runs that are outdated.
func (op *bulkOperation) operateRuns(ctx context.Context, q admin.RunQuery, do admin.RunOperation) (result bulkResult) {
	var runs []admin.Run
	for {
		page, err := op.env.Owner.RuleRuns(ctx, q)
		if err != nil {
			return bulkResult{abortErr: err}
		}
		runs = append(runs, page.Runs...)
		if page.Next == 0 {
			break
		}
		q.Before = page.Next
	}

	var leftOut map[int]outdated.Tick
	if do == admin.RetryRun {
		slices.Reverse(runs)
		leftOut, result.abortErr = findOutdated(ctx, op.env.Owner, runs)
		if result.abortErr != nil {
			return result
		}
	}

	for i, run := range runs {
		if _, isOutdated := leftOut[i]; isOutdated {
			result.outdated++
			continue
		}
		err := op.env.Owner.OperateRun(ctx, run.RunRef, do)
		op.record(ctx, &result, err)
		if result.abortErr != nil {
			break
		}
	}
	return result
}

// record counts the outcome of one item. Only the end of ctx aborts the operation.
func (op *bulkOperation) record(ctx context.Context, result *bulkResult, err error) {
	result.abortErr = ctx.Err()
	switch {
	case err == nil:
		result.done++
		op.done.Add(1)
	case result.abortErr == nil:
		result.failed++
		result.firstErr = cmp.Or(result.firstErr, err)
	}
}
