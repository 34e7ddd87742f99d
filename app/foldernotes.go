package main

import (
	"context"
	"fmt"
	"os"

	"hearth/app/internal/config"
	"hearth/app/internal/remote"
	"hearth/app/internal/terminal"
	"hearth/internal/data/datafolder"
)

// noteFolder precedes every command. It warns if the data folder may not hold the data that the user expects.
func noteFolder(ctx context.Context, folder string) {
	if config.HasLink(folder) {
		run, _ := remote.ReadRunFile(folder) // the command reports the error
		if run != nil && !run.Link {
			remote.NoteLeftover(folder)
		}
	}

	if database, original := datafolder.SharedFile(folder, datafolder.DatabaseFile); database != "" {
		terminal.PrintWarning(os.Stderr, fmt.Sprintf("%s is a copy of %s, and both use the database %s", folder, original, database))
	}
	if datafolder.Original(folder) != "" {
		return
	}

	if run := remote.FindUnlocked(ctx, folder); run != nil {
		risk := "If that Hearth does run on this folder, the file system does not share locks"
		if database := datafolder.LinkedDatabase(folder); database != "" {
			risk = "That Hearth may use the same database, " + database
		}
		terminal.PrintWarning(os.Stderr, fmt.Sprintf("this command treats %s as a stopped copy, because the Hearth at %s (process %d) does not hold its lock. "+
			"%s: stop Hearth before you change anything", folder, run.URL, run.PID, risk))
	}
}
