package main

import (
	"context"
	"fmt"
	"os"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/datafolder"
)

// noteFolder precedes every command. It warns if the data folder may not hold the data that the user expects.
func noteFolder(folder string) {
	if config.HasLink(folder) {
		run, _ := attach.ReadRunFile(folder) // the command reports the error
		if run != nil && !run.Link {
			attach.NoteLeftover(folder)
		}
	}

	if database, original := datafolder.SharedFile(folder, datafolder.DatabaseFile); database != "" {
		terminal.PrintWarning(os.Stderr, fmt.Sprintf("%s is a copy of %s, and both use the database %s", folder, original, database))
	}
}

// checkUnlocked precedes every command. It fails if the Hearth in the folder's run file accepts that
// file's token, but does not hold the folder's lock. The file system may then not share locks, and
// the command would be a second writer. The folder may also be a copy, so the command must not use
// that Hearth either. TestEveryCommandOnCopy runs every command on a copy, so add a new one to its trials.
func checkUnlocked(ctx context.Context, folder string) error {
	if datafolder.Original(folder) != "" {
		return nil
	}
	run := attach.FindUnlocked(ctx, folder)
	if run == nil {
		return nil
	}

	if datafolder.HasRecordedPath(folder) {
		return cause.WithHint(
			fmt.Errorf("the Hearth at %s (process %d) seems to run on %s, through a file system that does not share locks", run.URL, run.PID, folder),
			"run the command where that Hearth runs and with its path, or stop it first; if this folder is only a copy, delete its run.json",
		)
	}

	// Without a recorded path, every copy looks like this.
	risk := "If that Hearth does run on this folder, the file system does not share locks"
	if database := datafolder.LinkedDatabase(folder); database != "" {
		risk = "That Hearth may use the same database, " + database
	}
	terminal.PrintWarning(os.Stderr, fmt.Sprintf("this command treats %s as a stopped copy, because the Hearth at %s (process %d) does not hold its lock. "+
		"%s: stop Hearth before you change anything", folder, run.URL, run.PID, risk))
	return nil
}
