package ui

import (
	"context"
	"sync/atomic"

	"fyne.io/fyne/v2/widget"
)

// bulkOperation runs a stoppable operation on many items. It hides its start buttons while running.
type bulkOperation struct {
	env      *env
	buttons  []*widget.Button
	stop     *widget.Button // visible only while running
	onChange func()
	busy     bool
	done     atomic.Int64 // items processed so far
	result   string       // summary of the last operation; may be empty
	cancel   context.CancelFunc
}

func newBulkOperation(s *env, onChange func(), buttons ...*widget.Button) *bulkOperation {
	v := &bulkOperation{env: s, onChange: onChange, buttons: buttons}
	v.stop = newButton("Stop", func() { v.cancel() })
	v.stop.Importance = widget.LowImportance
	v.stop.Hide()
	return v
}

// start runs work in the background. Work returns a summary and must stop when its context is
// done.
func (s *bulkOperation) start(work func(ctx context.Context) (summary string)) {
	if s.busy {
		return
	}
	s.result = ""
	s.done.Store(0)
	s.setBusy(true)
	onDone := func(summary string) {
		s.result = summary
		s.setBusy(false)
		s.env.reload()
	}
	s.cancel = s.env.runCancellable(func(ctx context.Context) (func(), error) {
		summary := work(ctx)
		return func() { onDone(summary) }, nil
	}, func(err error) { onDone(sentence(err.Error())) })
}

func (s *bulkOperation) setBusy(busy bool) {
	s.busy = busy
	s.stop.Hidden = !busy
	for _, b := range s.buttons {
		b.Hidden = busy
	}
	s.onChange()
}
