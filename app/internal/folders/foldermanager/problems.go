package foldermanager

import (
	"context"
	"os"
	"slices"
	"sync"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/folders/phones"
	"hearth/internal/base/wake"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// firstReportDelay lets the folders open. It doubles up to [admin.ProblemsInterval].
const firstReportDelay = 500 * time.Millisecond

// Problems returns the problems of a data folder's synced folders and phones, whichever process runs them.
func Problems(data string) (list problem.List) {
	folders, err := watchedFolders(data)
	if err != nil {
		if _, err := os.ReadDir(data); err != nil { // every command reports that itself
			return nil
		}
		return problem.List{problem.OfUnreadableFolders(err)}
	}

	// Neither the window nor "sync --all" starts with a damaged list.
	_, err = appstate.ReadRequired(data, listFile, new([]savedFolder))
	if err != nil {
		list = append(list, problem.OfUnreadableFolders(err))
	}

	for _, f := range folders {
		saved := savedProblems(f.StateDir())
		list = append(list, saved...)
		if isAbandoned(f.StateDir()) && !saved.Has(problem.FolderStopped) {
			list = append(list, problem.OfAbandonedFolder(f.Dir))
		}
	}
	if len(folders) > 0 && foldersync.IsFullOrReadOnly(folders[0].StateDir()) {
		list = append(list, problem.OfUnwritableData(data))
	}
	return append(list, problem.OfPhones(phones.NewStore(data), localrelay.Away(data))...)
}

// watchedFolders omits the paused folders, unless a command syncs them now. Unlike [Paused], it
// touches no synced folder, which may be on a share that hangs.
func watchedFolders(data string) ([]foldersync.Remembered, error) {
	folders, err := foldersync.List(data)
	listed := appstate.ReadOptional[[]savedFolder](data, listFile, nil) // a damaged list hides no problem
	return slices.DeleteFunc(folders, func(f foldersync.Remembered) bool {
		paused := slices.ContainsFunc(listed, func(s savedFolder) bool { return s.Paused && s.Dir == f.Dir })
		return paused && !foldersync.IsSyncing(f.StateDir())
	}), err
}

// HasFoldersOrPhones reports whether a data folder has anything that [Problems] checks. A forgotten
// folder counts, so that forgetting the last folder ends its problem.
func HasFoldersOrPhones(data string) bool { return foldersync.HasStates(data) || hasPhones(data) }

// hasPhones is also true if the list of phones is damaged.
func hasPhones(data string) bool {
	list, err := phones.NewStore(data).Phones()
	return err != nil || len(list) > 0
}

// StartReports keeps sending [Problems] through a [localrelay.Reporter]. stop sends a last report,
// even if ctx is canceled. A command that may begin or end a problem runs between the two calls.
func StartReports(ctx context.Context, data string) (stop func()) {
	reporter := localrelay.NewReporter(data, func() problem.ComputerReport { return newReport(data) })
	ctx = context.WithoutCancel(ctx) // a canceled request could arrive after the last report
	running, cancel := context.WithCancel(ctx)

	var loop sync.WaitGroup
	loop.Go(func() {
		backoff := wake.Backoff{Min: firstReportDelay, Max: admin.ProblemsInterval}
		for wake.Sleep(running, backoff.Next()) {
			reporter.Send(ctx)
		}
	})
	return sync.OnceFunc(func() {
		cancel()
		loop.Wait()
		reporter.Send(ctx)
	})
}

// newReport returns the current problems, and the problems that remain or begin if all processes end.
func newReport(data string) problem.ComputerReport {
	list := Problems(data)
	report := problem.ComputerReport{MassChanges: list.MassChanges()}
	for _, p := range list.Summaries() {
		report.Codes = append(report.Codes, p.Code)
		if p.Code != problem.MassChange { // no process would report its expiry
			report.IfSilent = append(report.IfSilent, p.Code)
		}
	}

	folders, _ := watchedFolders(data) // list has the error
	if slices.ContainsFunc(folders, func(f foldersync.Remembered) bool { return isExpected(f.StateDir()) }) {
		report.IfSilent = append(report.IfSilent, problem.FolderStopped)
	}
	if hasPhones(data) {
		report.IfSilent = append(report.IfSilent, problem.PhoneUnserved)
	}
	return report
}
