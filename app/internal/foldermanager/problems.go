package foldermanager

import (
	"context"
	"time"

	"hearth/app/internal/folderrelay"
	"hearth/app/internal/foldersync"
	"hearth/app/internal/phones"
	"hearth/internal/admin"
	"hearth/internal/problem"
)

// Problems returns the problems of a data folder's synced folders and phones, whichever process runs them.
func Problems(data string) (list problem.List) {
	synced, err := foldersync.List(data)
	if err != nil { // every command reports a data folder that it cannot read
		return nil
	}

	for _, f := range synced {
		list = append(list, savedProblems(f.StateDir())...)
	}
	return append(list, problem.OfPhones(phones.NewStore(data), folderrelay.Away(data))...)
}

// ReportProblems passes [Problems] to [folderrelay.ReportProblems] until ctx is canceled.
func ReportProblems(ctx context.Context, data string) {
	for {
		folderrelay.ReportProblems(ctx, data, Problems(data))

		select {
		case <-ctx.Done():
			return
		case <-time.After(admin.ProblemsInterval):
		}
	}
}
