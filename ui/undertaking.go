package ui

import (
	"context"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/widget"
)

// progressInterval limits progress updates to a rate that is smooth but cheap.
const progressInterval = 200 * time.Millisecond

// progressTask is slow work with a start button, a progress bar and a Cancel button.
type progressTask struct {
	onProgress func(done, total uint64)
	onFailure  func(err error) // receives context.Canceled after Cancel
	onResize   func()          // called when the bar appears or disappears

	button      *widget.Button
	progressRow *fyne.Container // the bar and the Cancel button

	env *env
	job *job
	bar *widget.ProgressBar
}

// newProgressTask returns a task whose button calls start. The caller must set the
// three callbacks.
func newProgressTask(s *env, label string, start func()) *progressTask {
	t := &progressTask{env: s, button: newButton(label, start), bar: widget.NewProgressBar()}
	t.bar.TextFormatter = func() string { return "" } // the caller shows byte counts
	t.progressRow = newContainer(layout.NewCustomPaddedLayout(2, 6, 0, 0),
		hBoxGrow(gap, 0, newContainer(fixedHeight(progressBarHeight), t.bar), newButton("Cancel", t.abort)))
	t.progressRow.Hide()
	return t
}

// start runs work in the background unless the task is already running. Work returns
// a function that displays its result.
func (t *progressTask) start(work func(ctx context.Context, progress func(done, total uint64)) (show func(), err error)) {
	if t.job.running() {
		return
	}
	j := new(job)
	t.job = j
	t.bar.SetValue(0)
	t.setRunning(true)

	var last time.Time
	progress := func(done, total uint64) {
		now := t.env.now()
		if now.Sub(last) < progressInterval {
			return
		}
		last = now
		t.env.runAsync(func(context.Context) (func(), error) {
			return func() { t.setProgress(j, done, total) }, nil
		}, func(error) {}) // a lost update is harmless
	}
	j.start(t.env, func(ctx context.Context) (func(), error) {
		return work(ctx, progress)
	}, t.onFailure, func() { t.setRunning(false) })
}

func (t *progressTask) setRunning(running bool) {
	if running {
		t.button.Disable()
		t.progressRow.Show()
	} else {
		t.button.Enable()
		t.progressRow.Hide()
	}
	t.onResize()
}

func (t *progressTask) setProgress(j *job, done, total uint64) {
	if !j.running() {
		return
	}
	if total > 0 {
		t.bar.SetValue(float64(done) / float64(total))
	}
	t.onProgress(done, total)
}

func (t *progressTask) abort() {
	if t.job.cancel() {
		t.onFailure(context.Canceled)
	}
}
