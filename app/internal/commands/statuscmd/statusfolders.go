package statuscmd

import (
	"context"
	"fmt"
	"io"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/terminal"
	"hearth/relay/admin/problem"
)

// hasOnlyFolders reports whether a data folder has synced folders or phones, and no trace of a relay
// or link. A relay that has lost its database must not look healthy.
func hasOnlyFolders(folder string) bool {
	if config.HasLink(folder) || config.HasDatabase(folder) || config.HasRunRelay(folder) {
		return false
	}
	return foldermanager.HasFoldersOrPhones(folder)
}

// printFolders prints the status of a data folder whose folders use a relay elsewhere.
func (c Status) printFolders(out io.Writer, folder string, list problem.List) error {
	if c.JSON {
		return terminal.PrintJSON(out, struct {
			Running bool   `json:"running"` // false: no relay runs on the folder
			Folder  string `json:"folder"`
			problemsJSON
		}{Folder: folder, problemsJSON: newProblemsJSON(list)})
	}

	t := terminal.NewTable(out)
	fmt.Fprintf(t, "relay\tnone in this data folder; %s\n", c.NoRelayHint("only its folders and phones are checked"))
	if len(list) == 0 {
		fmt.Fprintln(t, "folders\tno problems")
	}
	list.Print(t)
	fmt.Fprintf(t, "data\t%s\n", terminal.Printable(folder))
	return t.Flush()
}

// dismissStopped stops expecting the syncs that no longer run: the data folder's own, and those that
// have reported to its relay.
func dismissStopped(ctx context.Context, folder string) error {
	stopReports := foldermanager.StartReports(ctx, folder)
	defer stopReports()

	if err := foldermanager.DismissAbandoned(folder); err != nil {
		return err
	}
	if !config.HasDatabase(folder) || attach.FindLink(ctx, folder) != nil {
		return nil
	}
	return localrelay.DismissReports(ctx, folder)
}
