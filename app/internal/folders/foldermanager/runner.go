package foldermanager

import (
	"context"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
)

// Runner runs a folder and its weekly clean-up, for the window and for "hearth sync".
// [Retry] repeats a failed run by the caller's rule.
type Runner struct {
	Options *foldersync.Options // Run sets OnStatus; a clean-up uses the current stream and key
	Weekly  *localrelay.Weekly

	// Open opens the folder with Options. Sync syncs the open folder, and must close it.
	Open func(context.Context) (*foldersync.Folder, error)
	Sync func(context.Context, *foldersync.Folder) error

	// Each status goes to SaveKey, which also updates Options.Key, and then to Report.
	SaveKey func(context.Context, *foldersync.Folder, foldersync.Status)
	Report  func(foldersync.Status)

	// Busy reports whether a clean-up must not start now. It may be nil.
	Busy func() bool
}

// Run opens and syncs the folder. Before it returns, it cancels a running clean-up and waits for it.
func (r *Runner) Run(ctx context.Context) error {
	defer r.Weekly.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var folder *foldersync.Folder
	r.Options.OnStatus = func(s foldersync.Status) {
		r.SaveKey(ctx, folder, s)
		r.Report(s)
		if r.Busy == nil || !r.Busy() {
			r.Weekly.Start(ctx, *r.Options, s)
		}
	}

	folder, err := r.Open(ctx)
	if err != nil {
		return err
	}
	return r.Sync(ctx, folder)
}
