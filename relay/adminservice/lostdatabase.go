package adminservice

import (
	"context"
	"time"

	"hearth/relay/admin/problem"
	"hearth/relay/datafolder"
	"hearth/relay/store/sqlite"
)

// LossProblems reports that the database in dir has replaced a missing one. A restore ends that,
// and so does putting the former database back.
func LossProblems(ctx context.Context, dir string, db *sqlite.Reader) problem.List {
	loss, found := datafolder.ReadLoss(dir)
	if !found {
		return nil
	}

	if loss.Timeline == "" {
		title := "The relay once started without its database, and the record of that is damaged."
		advice := "If data is still missing, stop the relay, and put " + datafolder.DatabaseFile + " back or restore a backup. " +
			"To end this warning, delete " + datafolder.LossFile + " in the data folder."
		return problem.List{problem.New(problem.DatabaseLost, title, advice)}
	}

	lineage, err := db.Lineage(ctx)
	if err == nil && lineage[0].ID != loss.Timeline {
		return nil
	}

	title := "The database was missing on " + loss.Time.Local().Format(time.DateOnly) + ", so the relay started empty."
	advice := "Stop the relay, and put " + datafolder.DatabaseFile + " back or restore a backup. The earlier backups are being kept. " +
		"If you meant to start empty, delete " + datafolder.LossFile + " in the data folder."
	return problem.List{problem.New(problem.DatabaseLost, title, advice)}
}
