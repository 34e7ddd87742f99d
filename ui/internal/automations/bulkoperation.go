package automations

import (
	"context"
	"sync/atomic"

	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// bulkOperation runs a stoppable operation on many items. It hides its start buttons
// while running.
type bulkOperation struct {
	env      *shell.Env
	buttons  []*widget.Button
	stop     *widget.Button // visible only while running
	onChange func()
	busy     bool
	done     atomic.Int64 // items processed so far
	result   string       // summary of the last operation; may be empty
	cancel   context.CancelFunc
}

func newBulkOperation(env *shell.Env, onChange func(), buttons ...*widget.Button) *bulkOperation {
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
	}, func(err error) { onDone(format.Sentence(err.Error())) })
}

func (op *bulkOperation) setBusy(busy bool) {
	op.busy = busy
	op.stop.Hidden = !busy
	for _, b := range op.buttons {
		b.Hidden = busy
	}
	op.onChange()
}
