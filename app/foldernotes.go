package main

import (
	"context"
	"fmt"
	"os"

	"hearth/app/internal/config"
	"hearth/app/internal/remote"
	"hearth/app/internal/terminal"
	"hearth/internal/datafolder"
)

// noteFolder precedes every command. It warns if the data folder may not hold the data that the user expects.
func noteFolder(ctx context.Context, folder string) {
	if config.HasLink(folder) {
		run, _ := remote.ReadRunFile(folder) // the command reports the error
		if run != nil && !run.Link {
			remote.NoteLeftover(folder)
		}
	}

	if original := datafolder.Original(folder); original != "" {
		database := datafolder.LinkedDatabase(folder)
		if database != "" && database == datafolder.LinkedDatabase(original) {
			terminal.PrintWarning(os.Stderr, fmt.Sprintf("%s is a copy of %s, and both use the database %s", folder, original, database))
		}
		return
	}

	if run := remote.FindUnlocked(ctx, folder); run != nil {
		terminal.PrintWarning(os.Stderr, fmt.Sprintf("this command treats %s as a stopped copy, because the Hearth at %s (process %d) does not hold its lock. "+
			"If that Hearth does run on this folder, the file system does not share locks: stop Hearth before you change anything", folder, run.URL, run.PID))
	}
}
